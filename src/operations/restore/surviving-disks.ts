/** Finds the newest state of etcd on the disks of members that are not part of a quorum. */

import { type DiskState, type MemberDisk, readDisk } from '../../components/backup/disk-state.ts';
import { etcdRevision } from '../../components/backup/etcd-revision.ts';
import { dataDirectory, readEtcdManifest } from '../../components/backup/restore-program.ts';
import { memberAt } from '../../components/etcd/etcd-members.ts';
import { membersSeenBy } from '../../components/etcd/members-seen-by.ts';
import { type Cluster, reachableHosts } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { quorumOf } from '../../model/quorum.ts';
import { readEach } from '../read-each.ts';

export type ReadableDisk = MemberDisk & { readonly state: DiskState };

export interface Survivors {
  readonly disks: readonly MemberDisk[];
  /** The highest revision of a member that answers; 0 if none does. */
  readonly answering: number;
}

/**
 * A member of a quorum has nothing that the quorum lacks. Any other one may, even if it answers: its log ends with writes that it has not
 * applied. Leaves out hosts that cannot be reached, and warns of disks that cannot be read.
 */
export async function survivingDisks(cluster: Cluster, read: ReadFact, emit: Emit): Promise<Survivors> {
  const hosts = reachableHosts(cluster, cluster.hosts).filter((host) => dataDirectory(cluster, host) !== undefined);
  const { found } = await readEach(hosts, (host) => read(host, etcdRevision(cluster.etcd.access(cluster, host), undefined)));
  const states = Array.from(found, ([host, { answers, revision = 0 }]) => ({ host, answers, revision }));
  const answering = states.filter(({ answers }) => answers).toSorted((one, other) => other.revision - one.revision);
  const members = await membersSeenBy(
    cluster,
    answering.map(({ host }) => host),
    read,
  );
  const isMember = (host: Host) => memberAt(members, host.internalAddress) !== undefined || members.some(({ name }) => name === host.name);
  const outside = states.map(({ host }) => host).filter((host) => !quorumOf(members).holds || !isMember(host));
  if (outside.length > 0) {
    const message = `reading the data of etcd on the disk of ${outside.map(({ name }) => name).join(', ')}`;
    emit({ kind: 'progress', task: 'disks', message, usualSeconds: 5 });
  }
  const disks = (await Promise.all(outside.map((host) => diskOf(cluster, host, read)))).flatMap((disk) => disk ?? []);
  for (const { host, data, state, problem } of disks.filter((disk) => disk.problem !== undefined)) {
    const what = state === undefined ? `the data of etcd in ${data}` : `the log of etcd in ${data}, which has its last writes,`;
    emit({ kind: 'warning', message: `${what} on ${host.name} cannot be read: ${problem}` });
  }
  return { disks, answering: answering[0]?.revision ?? 0 };
}

/** The disk that a new backup must be made from: it is newer than `backup`, and no member that answers is ahead of it. */
export function diskToSave({ disks, answering }: Survivors, backup: State | undefined): ReadableDisk | undefined {
  const disk = newestDisk(disks, backup);
  return disk !== undefined && disk.state.revision >= answering ? disk : undefined;
}

/** A disk that may have any state, and that another try may read. */
export function unreadDisk(disks: readonly MemberDisk[]): MemberDisk | undefined {
  return disks.find(({ state, damaged }) => state === undefined && !damaged);
}

type State = Pick<DiskState, 'revision' | 'disk'>;

/** The disk with the newest state, unless `backup` is as new. */
export function newestDisk(disks: readonly MemberDisk[], backup?: State): ReadableDisk | undefined {
  const readable = disks.flatMap((disk) => (disk.state === undefined ? [] : [{ ...disk, state: disk.state }]));
  const current = readable.filter(({ state }) => !readable.some((other) => (compareLogs(other.state, state) ?? 0) > 0));
  const [newest] = current.toSorted((one, other) => other.state.revision - one.state.revision);
  if (newest === undefined || backup === undefined) return newest;
  return compareStates(newest.state, backup) > 0 ? newest : undefined;
}

/** The host of the newest disk, if `backup` was made from that state. */
export function sameDisk(disks: readonly MemberDisk[], backup: State): string | undefined {
  const newest = newestDisk(disks);
  if (newest === undefined || backup.disk === undefined) return undefined;
  return compareStates(newest.state, backup) === 0 ? newest.host.name : undefined;
}

/** Positive if `one` is newer. */
export function compareStates(one: State, other: State): number {
  return compareLogs(one, other) ?? one.revision - other.revision;
}

/**
 * As Raft compares the logs of one etcd; undefined for others. A leader that was cut off may have more entries, and so a higher revision,
 * but lack what its successor has acknowledged.
 */
function compareLogs(one: State, other: State): number | undefined {
  const [first, second] = [one.disk?.log, other.disk?.log];
  return first === undefined || first.members !== second?.members ? undefined : first.term - second.term || first.index - second.index;
}

async function diskOf(cluster: Cluster, host: Host, read: ReadFact): Promise<MemberDisk | undefined> {
  const manifest = await readEtcdManifest(cluster, host, read);
  const data = manifest?.kind === 'member' ? manifest.member.data : dataDirectory(cluster, host);
  return data === undefined ? undefined : readDisk(cluster, host, data, read);
}
