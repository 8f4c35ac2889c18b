/** trivet backup now: backs up etcd and the keys of the cluster on one control-plane node. */

import { join } from 'node:path';
import type { BackupManifest } from '../components/backup/backup-manifest.ts';
import { backupSuffix, snapshotDirectory, timeStamp } from '../components/backup/backup-paths.ts';
import { type StoredBackup, storedBackups } from '../components/backup/stored-backups.ts';
import { type BackupRequest, takeBackup } from '../components/backup/take-backup.ts';
import { clusterTraces } from '../components/host/cluster-traces.ts';
import { factReader } from '../engine/fact-reader.ts';
import { runOperation } from '../engine/run-operation.ts';
import { masters } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { type Operation, parallel, type Stage } from '../model/operation.ts';
import type { Site } from './decision.ts';
import { refuseOtherCluster } from './guard/file-fits.ts';
import { fromControlPlane } from './restore/reachable.ts';
import { saveDisk } from './restore/save-disk.ts';
import { compareStates, diskToSave, type ReadableDisk, survivingDisks } from './restore/surviving-disks.ts';

export interface NewBackup extends StoredBackup {
  readonly host: Host;
  readonly manifest: BackupManifest;
}

/** From etcd; from a member's disk if that holds the newest state, as after the loss of the quorum. */
export async function backUpNow(site: Site, operator: string): Promise<NewBackup> {
  const { connect, emit, signal } = site;
  const at = new Date();
  refuseUserEtcd(site.cluster.etcd.name);
  const before = await fromControlPlane(site, storedBackups);
  const cluster = { ...site.cluster, skipped: masters(site.cluster).filter((host) => !before.has(host)) };
  const read = factReader({ connect, signal, mode: 'apply' });
  await refuseOtherCluster({ ...cluster, hosts: [...before.keys()] }, read);
  const disk = diskToSave(await survivingDisks(cluster, read, emit), undefined);
  const keeper = disk && (await keeperOf(disk.host, [...before.keys()], read));
  if (disk === undefined || keeper === undefined) {
    const stages = [backupFirst({ at, reason: 'manual', fresh: true })];
    const operation: Operation = { name: 'backup', summary: 'back up etcd and the keys of the cluster', needs: 'quorum', stages };
    await runOperation({ operation, cluster, connect, emit, signal, mode: 'apply', operator });
  } else {
    refuseLostData(disk, [...before.values()].flat(), keeper.caSha256);
    await saveDisk(site, disk, keeper.host, `${timeStamp(at)}-${keeper.host.name}`);
  }
  for (const host of before.keys()) {
    const made = (await read(host, storedBackups)).find(({ name }) => name === `${timeStamp(at)}-${host.name}`);
    if (made?.manifest !== undefined) return { ...made, host, manifest: made.manifest };
  }
  throw new Failure('BACKUP', 'the new backup cannot be read', { remedy: 'trivet backup list' });
}

/** A control-plane node with the cluster's keys; the host of the disk, if possible. */
async function keeperOf(holder: Host, hosts: readonly Host[], read: ReadFact) {
  const found = await Promise.all(hosts.map(async (host) => ({ host, caSha256: (await read(host, clusterTraces)).caSha256 })));
  const installed = found.filter(({ caSha256 }) => caSha256 !== undefined);
  return installed.find(({ host }) => host === holder) ?? installed[0];
}

/** As in backup.sh: backups of an etcd that has lost its data would displace the good ones. */
function refuseLostData(disk: ReadableDisk, backups: readonly StoredBackup[], caSha256: string | undefined): void {
  const newer = backups.findLast(({ manifest }) => manifest && manifest.caSha256 === caSha256 && compareStates(manifest, disk.state) > 0);
  if (newer === undefined) return;
  throw new Failure('BACKUP', `no backup was made: the disk of ${disk.host.name} holds an older state than the backup ${newer.name}`, {
    remedy: 'trivet restore returns to the newest backup',
  });
}

/** The first stage of every operation that could lose data: `stages: [backupFirst({ at, reason: 'before removing m3' }), …]`. */
export function backupFirst(request: BackupRequest): Stage {
  return parallel(takeBackup(request));
}

export function refuseUserEtcd(etcd: string): void {
  if (etcd !== 'foreign') return;
  throw new Failure('USAGE', 'this cluster uses an etcd that you manage, and trivet does not back it up', {
    remedy: 'use the backups of your etcd; docs/backup.md lists the keys that belong to them',
  });
}

/** Returns the path of the copy. */
export async function downloadBackup({ connect, signal }: Site, { name, host }: NewBackup, directory: string): Promise<string> {
  const path = join(directory, `${name}${backupSuffix}`);
  await (await connect(host, signal)).download(`${snapshotDirectory}/${name}${backupSuffix}`, path, { signal });
  return path;
}
