/** Refuses backups that cannot be restored onto the hosts, before anything changes. */

import { backupDirectory } from '../../components/backup/backup-paths.ts';
import { hashesOf, isSameCluster } from '../../components/host/cluster-traces.ts';
import { certificatesIn } from '../../components/pem.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { listed } from '../../model/text.ts';
import { isOlderMinor, minorOf } from '../../versions/versions.ts';
import { authorityPath } from './latest-authority.ts';
import { type RestoreRequest, refused } from './restore-request.ts';
import type { HostFacts } from './survey-restore.ts';

export function refuseOtherCluster({ survey: { cluster, hosts }, backup }: RestoreRequest): void {
  const all = [...hosts.values()].map((facts) => facts?.traces);
  const votes = (one: (typeof all)[number]): number =>
    all.filter((other) => other && hashesOf(other).at(-1) === hashesOf(one).at(-1)).length;
  // One with the commonest CA. A few candidates are enough among thousands of hosts.
  const [reference] = all
    .filter((traces) => hashesOf(traces).includes(backup.caSha256))
    .slice(0, 9)
    .toSorted((one, other) => votes(other) - votes(one));
  const others = [...hosts].filter(
    ([, facts]) => facts?.traces.caSha256 !== undefined && !isSameCluster(facts.traces, reference) && !isUnpackedByHalf(facts),
  );
  if (others.length === 0 && backup.cluster === cluster.name) return;
  throw new Failure('BACKUP', `${backup.name} is a backup of another cluster`, {
    findings: [
      `the backup: cluster ${backup.cluster}, CA sha256:${backup.caSha256.slice(0, 12)}`,
      ...others.map(([host, facts]) => `${host.name}: cluster ${cluster.name}, CA sha256:${facts?.traces.caSha256?.slice(0, 12)}`),
    ],
    remedy: 'trivet backup list shows the backups of this cluster; for another one, use its cluster file',
  });
}

/** An earlier run was interrupted while it unpacked a backup on this new host. The next one replaces what it has left. */
export function isUnpackedByHalf({ kubernetes, restore: { record, restored } }: HostFacts): boolean {
  const hasRunKubeadm = kubernetes.completed || kubernetes.hasAdminKubeconfig || kubernetes.hasApiserverManifest;
  return record !== undefined && restored !== record.id && !hasRunKubeadm;
}

/** On new hosts, kubeadm continues from the keys and the data of the backup. */
export function refuseUnfitBackup({
  survey: { cluster, hosts },
  backup,
  content: { files, authority },
  keptAuthority,
}: RestoreRequest): void {
  const [own] = certificatesIn(authority);
  const witnesses = [...hosts].map(([{ name }, facts]) => ({ name, text: facts?.traces.caText }));
  const knowing = [...witnesses, { name: 'this computer', text: keptAuthority }].flatMap(({ name, text }) => {
    const trusted = certificatesIn(text);
    const [present] = trusted;
    return own && present && present.validFromDate > own.validFromDate && !trusted.some(({ publicKey }) => publicKey.equals(own.publicKey))
      ? name
      : [];
  });
  if (knowing.length > 0) {
    throw refused(
      `the keys of this backup were replaced since, as ${listed(knowing, 3)} knows, and new hosts would trust them again`,
      `first restore a backup from after trivet certs rotate, and then this one with --discard-changes. Without any: reinstall the workers too, ${keptAuthority ? `delete ${authorityPath(backup.caSha256)}, ` : ''}restore this one, and run trivet certs rotate`,
    );
  }
  const missing = missingKeys(files);
  if (missing.length > 0) {
    throw refused(
      `the backup lacks ${missing.join(', ')}, without which kubeadm cannot create certificates on new hosts`,
      'use a backup from when the key was still on the control-plane nodes (trivet backup list), or add the key: docs/backup.md, "A backup lacks the key of a CA"',
    );
  }
  if (minorOf(backup.kubernetesVersion) !== minorOf(cluster.kubernetes.version)) {
    throw refused(
      `the backup is of Kubernetes ${backup.kubernetesVersion}, and the cluster file asks for ${cluster.kubernetes.version}`,
      `set spec.kubernetes.version to ${backup.kubernetesVersion}, and upgrade afterwards`,
    );
  }
}

/** Neither etcd nor an apiserver reads data of a later minor version. Half-way through an upgrade, the hosts differ. */
export function refuseNewerVersion({ survey: { hosts }, backup }: RestoreRequest): void {
  const versions = [...hosts.values()].flatMap((facts) => facts?.kubernetesVersion ?? []);
  const newest = versions.find((one) => !versions.some((other) => isOlderMinor(one, other)));
  if (newest === undefined || !isOlderMinor(newest, backup.kubernetesVersion)) return;
  throw refused(
    `the backup is of Kubernetes ${backup.kubernetesVersion}, and the hosts have ${newest}, which cannot read its data`,
    `choose an earlier backup (trivet backup list), or upgrade the hosts first: trivet upgrade`,
  );
}

/** Of the CA, and of the others that the backup has a certificate for. kubeadm creates pairs that are missing entirely. */
function missingKeys(files: readonly string[]): readonly string[] {
  const has = (name: string) => files.includes(`etc/kubernetes/pki/${name}`);
  const pairs = [
    ['ca.crt', 'ca.key'],
    ['etcd/ca.crt', 'etcd/ca.key'],
    ['front-proxy-ca.crt', 'front-proxy-ca.key'],
    ['sa.pub', 'sa.key'],
  ] as const;
  return pairs.flatMap(([shown, key]) => ((shown === 'ca.crt' || has(shown)) && !has(key) ? [key] : []));
}

/**
 * As restore.sh needs it: the unpacked backup, the restored data beside the present ones, and a reserve for etcd. Returns warnings for
 * disks that would be nearly full, which must not prevent a restore.
 */
export function refuseFullDisks({ survey, backup, content }: RestoreRequest, changed: readonly Host[]): readonly string[] {
  const warnings = new Set<string>();
  for (const host of changed) {
    const { disks = [], restore } = survey.hosts.get(host) ?? {};
    const needs = disks.map((disk) => ({
      ...disk,
      bytes: backup.bytes + (disk.directory === backupDirectory ? content.bytes : etcdReserve),
    }));
    for (const { mountPoint, freeBytes, reserveBytes = 0 } of needs) {
      const bytes = needs.filter((one) => one.mountPoint === mountPoint).reduce((sum, one) => sum + one.bytes, 0);
      const mb = (value: number) => Math.ceil(value / 1e6);
      const found = `${host.name} has ${mb(freeBytes)} MB free on ${mountPoint}, and the restore needs ${mb(bytes)} MB`;
      const remedy =
        restore !== undefined && restore.kept.length > 0
          ? 'delete the data that earlier restores have kept: trivet restore --delete-old-data'
          : `free some space on ${host.name}: du -xh ${mountPoint} | sort -h | tail`;
      if (freeBytes < bytes) throw refused(found, remedy);
      if (freeBytes - bytes < reserveBytes)
        warnings.add(
          `${found}. With less than ${mb(reserveBytes)} MB left, etcd may run out of space, or a kubelet may evict pods and delete images. First ${remedy}`,
        );
    }
  }
  return [...warnings];
}

const etcdReserve = 268_435_456;
