/** Reads what a restore loses from the member of etcd, or the disk, with the newest data. */

import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { diskEtcdctl, type MemberDisk, onDisk } from '../../components/backup/disk-state.ts';
import { knownRemovals, type Removals } from '../../components/backup/keep-fenced.ts';
import { type LostObjects, lostObjects, noObjects } from '../../components/backup/lost-objects.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import { etcdctl } from '../../components/etcd/etcd-members.ts';
import { masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { RestoreSurvey } from './survey-restore.ts';
import { newestDisk } from './surviving-disks.ts';

interface Loss {
  /** Created or changed after the backup. */
  readonly objects: LostObjects;
  /** The removed hosts; undefined: no member answers that is newer than the backup. */
  readonly removals: Removals | undefined;
}

/**
 * An interrupted run has recorded it before it stopped the members: those that answer since may have the restored data. `unfinished`: the run
 * that continues.
 */
export async function lossSince(
  backup: Pick<BackupManifest, 'name' | 'revision' | 'disk'>,
  unfinished: RestoreRecord | undefined,
  { cluster, hosts }: RestoreSurvey,
  disks: readonly MemberDisk[],
  read: ReadFact,
): Promise<Loss> {
  if (unfinished !== undefined) return recorded(unfinished);
  const [newest] = [...hosts]
    .flatMap(([host, facts]) => (facts?.etcd.answers === true ? [{ host, revision: facts.etcd.revision ?? 0 }] : []))
    .toSorted((one, other) => other.revision - one.revision);
  const reinstalled = masters(cluster).flatMap((host) => (hosts.get(host)?.kubernetes.begun === false ? [host.name] : []));
  const disk = newestDisk(disks, backup);
  if (disk !== undefined && disk.state.revision > (newest?.revision ?? 0)) {
    // One after the other: each starts a scratch etcd.
    const objects = await read(disk.host, onDisk(cluster, disk, lostObjects(diskEtcdctl, backup.revision)));
    return { objects, removals: await read(disk.host, onDisk(cluster, disk, knownRemovals(diskEtcdctl, reinstalled))) };
  }
  if (newest === undefined) {
    const records = [...hosts.values()].flatMap((facts) => facts?.restore.record ?? []);
    return recorded(records.find((record) => record.backup === backup.name));
  }
  // It may have lost its data.
  if (newest.revision <= backup.revision) return recorded(undefined);
  const command = etcdctl(cluster.etcd.access(cluster, newest.host));
  const [objects, removals] = await Promise.all([
    read(newest.host, lostObjects(command, backup.revision)),
    read(newest.host, knownRemovals(command, reinstalled)),
  ]);
  return { objects, removals };
}

function recorded(record: RestoreRecord | undefined): Loss {
  return { objects: record?.objects ?? noObjects, removals: record?.removals };
}
