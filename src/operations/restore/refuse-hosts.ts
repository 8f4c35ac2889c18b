/** Refuses a restore that the state of the hosts does not allow, or that would lose more than the operator knows. */

import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import type { PastRestore } from '../../components/backup/restore-record.ts';
import { masters, nodes } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { majority } from '../../model/quorum.ts';
import { isUnpackedByHalf } from './refuse-backup.ts';
import { list, type RestoreRequest, refused } from './restore-request.ts';
import { type HostFacts, historyOf } from './survey-restore.ts';
import { newestDisk, unreadDisk } from './surviving-disks.ts';

export function refuseUnknownLosses({ survey: { cluster, hosts, unlistedMajority = [] }, lost }: RestoreRequest): void {
  for (const name of lost.filter((one) => !unlistedMajority.includes(one))) {
    const control = cluster.hosts.filter((one) => one.roles.includes('master') || dataDirectory(cluster, one) !== undefined);
    const host = control.find((one) => one.name === name);
    if (host === undefined) {
      const what = control.length > masters(cluster).length ? 'control-plane node or etcd host' : 'control-plane node';
      throw new Failure('USAGE', `--lost ${name}: there is no ${what} ${name} in the cluster file`, {
        remedy: `these are ${list(control)}`,
      });
    }
    if (hosts.get(host) !== undefined) {
      throw refused(`--lost ${name}: the host can be reached`, `leave out --lost ${name}: the restore rebuilds its etcd member too`);
    }
  }
}

/** After the restore, only the control-plane nodes of the cluster file stay in service. */
export function refuseUnlisted({ survey: { unlisted, unlistedMajority = [] }, unfinished, lost }: RestoreRequest): void {
  if (unfinished !== undefined) return;
  const forgotten = unlistedMajority.filter((name) => !lost.includes(name));
  if (forgotten.length > 0) {
    throw refused(
      `the cluster file lacks the etcd members ${forgotten.join(', ')}: their disks may have newer data, and they would start the old cluster again`,
      `add their lines, with their roles, to the cluster file; or, if they are gone for good, run the same command with ${lostFlags(forgotten).join(' ')}`,
    );
  }
  if (unlisted.length === 0) return;
  const [are, lines] = unlisted.length === 1 ? ['is a control-plane node', 'its line'] : ['are control-plane nodes', 'their lines'];
  throw refused(
    `${unlisted.join(', ')} ${are} of this cluster, but not in the cluster file: the restore would take them out of service`,
    `to keep them, add ${lines} to the cluster file; otherwise: trivet remove ${unlisted.map((one) => one.replace(/ .*/, '')).join(' ')}`,
  );
}

/** Hosts that are off could form the old cluster when they start again: two clusters would answer under one address. */
export function refuseOldQuorum({ survey: { cluster, hosts }, lost }: RestoreRequest, unreachable: readonly Host[]): void {
  const all = cluster.hosts.filter((host) => dataDirectory(cluster, host) !== undefined && hosts.get(host)?.kubernetes.begun !== false);
  const absent = all.filter((host) => unreachable.includes(host) && !lost.includes(host.name));
  const hosted = cluster.etcd.name === 'hosted';
  if (absent.length === 0 || (!hosted && absent.length < majority(all.length))) return;
  const control = masters(cluster).filter((host) => hosts.get(host) !== undefined);
  throw refused(
    `${list(absent)} cannot be reached: with their present disks they would start the old cluster again, beside the restored one`,
    control.length === 0
      ? `start ${list(absent)}`
      : `start them; or, if they are gone for good, run the same command with ${lostFlags(absent.map(({ name }) => name)).join(' ')}`,
  );
}

function lostFlags(names: readonly string[]): readonly string[] {
  return names.map((name) => `--lost ${name}`);
}

export function refuseHalfInstalled({ survey: { cluster, hosts }, unfinished }: RestoreRequest): void {
  if (unfinished !== undefined) return;
  const half = masters(cluster).filter((host) => isHalfInstalled(hosts.get(host)));
  if (half.length > 0) {
    const hasData = half.some((host) => hosts.get(host)?.kubernetes.hasEtcdData);
    const save = hasData ? 'first run trivet backup now, because the next step deletes data of etcd; then ' : '';
    throw refused(
      `the installation of ${list(half)} is incomplete, so a restore cannot tell what belongs to the cluster`,
      `${save}on ${half.length === 1 ? 'that host' : 'those hosts'}: kubeadm reset -f && rm -rf /etc/kubernetes; then run the same command again`,
    );
  }
}

function isHalfInstalled(facts: HostFacts | undefined): boolean {
  return facts !== undefined && !facts.kubernetes.completed && facts.kubernetes.begun && !isUnpackedByHalf(facts);
}

/** `up` needs every host to create a control plane. */
export function refuseUnreachable(unreachable: readonly Host[]): void {
  if (unreachable.length > 0)
    throw refused(
      `new control-plane nodes need every host, and ${list(unreachable)} cannot be reached`,
      `start ${list(unreachable)}, or remove it from the cluster file`,
    );
}

export function refuseWithoutMember({ survey: { cluster, hosts } }: RestoreRequest): void {
  const members = cluster.hosts.filter((host) => dataDirectory(cluster, host) !== undefined);
  if (cluster.etcd.name !== 'hosted' || members.some((host) => hosts.get(host)?.hasMemberConfig === true)) return;
  throw refused(
    `etcd is not installed on ${list(members)}: a restore needs one installed member`,
    'docs/backup.md, "All hosts of a cluster with an external etcd are gone"',
  );
}

/** New control-plane nodes find the cluster in the external etcd, if that works. */
export function refuseLostEtcd(
  { survey: { cluster, hosts, hasQuorum }, backup }: RestoreRequest,
  newestRevision: number | undefined,
): void {
  if (hasQuorum && (newestRevision ?? 0) >= backup.revision) return;
  const members = cluster.hosts.filter((host) => dataDirectory(cluster, host) !== undefined);
  const installed = members.filter((host) => hosts.get(host)?.hasMemberConfig === true);
  throw refused(
    `all control-plane nodes are new, and the external etcd on ${list(members)} ${hasQuorum ? 'has lost its data' : 'does not work'}`,
    installed.length > 0
      ? `start its members: journalctl -u trivet-etcd on ${list(installed)}`
      : 'docs/backup.md, "All hosts of a cluster with an external etcd are gone"',
  );
}

export function refuseLoss({ survey, backup, disks, lost, discardChanges }: RestoreRequest, newestRevision: number | undefined): void {
  if (discardChanges) return;
  const discard = 'run the same command with --discard-changes';
  const unread = unreadDisk(disks);
  if (unread !== undefined) {
    throw refused(
      `the disk of ${unread.host.name} may have the newest state, and cannot be read: ${unread.problem}`,
      `fix that, and run the same command again. To do without it: trivet backup now, which saves what other disks have; then ${discard}`,
    );
  }
  const newer = newestDisk(disks, backup);
  if (newer !== undefined && newer.state.revision === newestRevision) {
    throw refused(
      `${backup.name} lacks ${changesSince(backup, newer.state.revision, historyOf(survey))} since ${backup.at}, which the disk of ${newer.host.name} still has`,
      `to keep them: ${['trivet restore', ...lostFlags(lost)].join(' ')}. To lose them, ${discard}`,
    );
  }
  if (newestRevision === undefined || newestRevision <= backup.revision) return;
  const loss = `a restore of ${backup.name} would lose ${changesSince(backup, newestRevision, historyOf(survey))} since ${backup.at}`;
  if (!survey.hasQuorum) {
    const holders = [...survey.hosts].flatMap(([host, facts]) => (facts?.etcd.revision === newestRevision ? [host] : []));
    throw refused(`${loss}, which ${list(holders)} reports`, `try to save them: trivet backup now. To lose them, ${discard}`);
  }
  // An earlier restore onto new hosts may have been interrupted after the first one was complete.
  const incomplete = nodes(survey.cluster).some((host) => survey.hosts.get(host)?.kubernetes.completed === false);
  const complete = incomplete ? 'trivet up joins the hosts that are not nodes yet; ' : '';
  throw refused(`etcd works, and ${loss}`, `${complete}to lose the changes, ${discard}`);
}

/** `654 changes`, without the revisions that earlier restores have skipped. `history`: the latest first. */
export function changesSince(
  { revision }: Pick<BackupManifest, 'revision'>,
  newestRevision: number,
  history: readonly PastRestore[] = [],
): string {
  let [count, end] = [0, newestRevision];
  for (const { from, to } of history) {
    if (to > end || to <= revision) continue;
    if (from === undefined) return 'all changes';
    [count, end] = [count + end - to, from];
  }
  count += Math.max(0, end - revision);
  return count > 1e9 || count < 1 ? 'all changes' : `${count} ${count === 1 ? 'change' : 'changes'}`;
}
