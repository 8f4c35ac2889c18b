/** Decides from which version to which ones an upgrade leads, by what runs on the hosts. */

import { apiserverVersion, etcdImage } from '../../components/kubeadm/running-version.ts';
import { type UpgradeRecord, upgradeRecord } from '../../components/kubeadm/upgrade-record.ts';
import { etcdClusterVersion } from '../../components/upgrade/etcd-cluster-version.ts';
import { installedBy } from '../../components/upgrade/installed-by.ts';
import { managesEtcdVersion } from '../../components/upgrade/upgraded-files.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { isOlder, type RunningVersions, upgradePath } from '../../versions/upgrade-path.ts';
import { isOlderMinor, minorOf, versionsOfMinor } from '../../versions/versions.ts';
import { refuseJoining, refuseUnreachable } from './refuse-absent.ts';

export interface PlannedUpgrade {
  /** With the leading v. */
  readonly from: string;
  /** The versions to pass through, the wanted one last; empty: the cluster has it. */
  readonly path: readonly string[];
  /** An interrupted upgrade to the first one continues. */
  readonly continues: boolean;
}

/**
 * `wanted`: a minor or a complete version; undefined: that of the cluster file, if it is newer than the running one, or else the next minor. If the file has an older one, an upgrade was
 * complete, and only the file was not updated any more: the same command must not go further.
 * `statesVersion`: false if neither the file nor a flag names a version; trivet's default is then ignored.
 * Throws a Failure with the way out if trivet cannot upgrade this cluster.
 */
export async function planUpgrade(
  cluster: Cluster,
  wanted: string | undefined,
  read: ReadFact,
  { statesVersion = true } = {},
): Promise<PlannedUpgrade> {
  refuseAdopted(cluster);
  const states = await refuseUnreachable(cluster, read);
  const control = masters(cluster);
  const [records, versions, etcd, origins] = await Promise.all([
    Promise.all(control.map((host) => read(host, upgradeRecord))),
    Promise.all(control.map((host) => read(host, apiserverVersion))),
    Promise.all(control.map((host) => read(host, etcdImage))),
    Promise.all(nodes(cluster).map(async (host) => ({ host, ours: await read(host, installedBy) }))),
  ]);
  const running = versions.filter((version) => version !== undefined).toSorted(oldestFirst);
  const [oldest] = running;
  if (oldest === undefined) {
    throw new Failure('USAGE', `${cluster.name} has no running control plane`, {
      remedy: 'trivet up creates it; trivet status shows its hosts',
    });
  }
  const inFile = statesVersion ? cluster.kubernetes.version : oldest;
  const record = records.find((found) => found !== undefined);
  if (record !== undefined) {
    refuseJoining(cluster, states);
    return continued(record, wanted ?? (isOlder(record.to, inFile) ? inFile : undefined));
  }
  refuseMixed(running);
  const foreign = origins.find(({ ours }) => ours === 'other');
  if (foreign !== undefined) throw notOurs(foreign.host.name);
  const known: RunningVersions = { kubernetes: oldest, etcd: managesEtcdVersion(cluster) ? oldestMember(etcd) : undefined };
  if (wanted === undefined && isOlder(inFile, oldest)) return { from: oldest, path: [], continues: false };
  const path = upgradePath(known, wanted ?? (isOlder(oldest, inFile) ? inFile : undefined));
  return { from: oldest, path: path.map(({ kubernetes }) => kubernetes), continues: false };
}

function oldestMember(images: readonly (string | undefined)[]): string | undefined {
  return images.flatMap((image) => /etcd:v?(\d+\.\d+\.\d+)/.exec(image ?? '')?.[1] ?? []).toSorted(oldestFirst)[0];
}

function oldestFirst(one: string, other: string): number {
  return isOlder(one, other) ? -1 : isOlder(other, one) ? 1 : 0;
}

/** The step that was begun is completed first. */
function continued({ from, to }: UpgradeRecord, wanted: string | undefined): PlannedUpgrade {
  if (wanted === undefined) return { from, path: [to], continues: true };
  if (wanted.replace(/^v?/, 'v') === from) {
    throw new Failure('USAGE', `the upgrade from ${from} to ${to} is under way`, {
      remedy: `trivet upgrade --rollback goes back to ${from}`,
    });
  }
  const later = upgradePath({ kubernetes: to }, wanted);
  return { from, path: [to, ...later.map(({ kubernetes }) => kubernetes)], continues: true };
}

function refuseAdopted({ hosts }: Cluster): void {
  const adopted = hosts.filter((host) => host.adopted).map(({ name }) => name);
  if (adopted.length === 0) return;
  throw new Failure('USAGE', `trivet does not manage the software of adopted hosts: ${adopted.join(', ')}`, {
    remedy: `upgrade them with kubeadm and your package manager, then set spec.kubernetes.version to the new version; or let trivet set up one host after another: trivet replace ${adopted[0]}`,
  });
}

function refuseMixed(running: readonly string[]): void {
  const versions = [...new Set(running)];
  if (versions.length < 2) return;
  throw new Failure('USAGE', `the apiservers have different versions: ${versions.join(' and ')}, and trivet has not begun this upgrade`, {
    remedy: 'finish it with the tool that started it, for example with kubeadm upgrade node',
  });
}

function notOurs(host: string): Failure {
  return new Failure('USAGE', 'trivet has not installed the Kubernetes programs on this host, so it cannot replace them', {
    host,
    remedy:
      'hosts get them from a bundle: trivet bundle create, set spec.bundle, and run trivet up with the running version. Or upgrade with kubeadm and your package manager',
  });
}

/** The upgrade that is under way, for the way back. Throws a Failure if there is none, or etcd cannot go back any more. */
export async function planRollback(cluster: Cluster, read: ReadFact): Promise<UpgradeRecord> {
  refuseAdopted(cluster);
  const states = await refuseUnreachable(cluster, read);
  const control = masters(cluster);
  const record = (await Promise.all(control.map((host) => read(host, upgradeRecord)))).find((found) => found !== undefined);
  if (record === undefined) {
    throw new Failure('USAGE', 'no upgrade is under way: a complete one cannot be taken back', {
      remedy: 'trivet status shows the version; trivet backup list shows the backups from before',
    });
  }
  refuseJoining(cluster, states);
  if (!managesEtcdVersion(cluster)) return record;
  const versions = await Promise.all(control.map((host) => read(host, etcdClusterVersion(cluster.etcd.access(cluster, host)))));
  // The last member may be restarting right now.
  const soon = oldestMember(await Promise.all(control.map((host) => read(host, etcdImage))));
  const [newest] = [...versions, soon].filter((version) => version !== undefined).toSorted((one, other) => oldestFirst(other, one));
  const former = versionsOfMinor(record.from)?.etcd;
  if (newest === undefined || former === undefined || !isOlderMinor(former, newest)) return record;
  throw new Failure(
    'USAGE',
    `all members of etcd have gone to ${minorOf(newest)}, and ${record.from} belongs to etcd ${former}: there is no way back`,
    {
      remedy:
        'complete the upgrade: trivet upgrade. If a component refuses a setting, first correct its file on each host, such as in /etc/kubernetes/manifests',
    },
  );
}
