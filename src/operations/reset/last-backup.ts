/** The backup with which `trivet reset` begins. A cluster that no longer works can be reset too, so nothing depends on it. */

import { backupSuffix, snapshotDirectory, timeStamp } from '../../components/backup/backup-paths.ts';
import { backupProgram, backupSeconds } from '../../components/backup/backup-program.ts';
import { backupState } from '../../components/backup/recent-backup.ts';
import { chooseHost, readiness } from '../../components/backup/take-backup.ts';
import { hostPhase } from '../../components/maintenance/maintenance-program.ts';
import { keptKeys } from '../../components/security/kept-keys.ts';
import { isAdopted, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { parallel, type Stage } from '../../model/operation.ts';
import type { Site } from '../decision.ts';
import { diskToSave, survivingDisks } from '../restore/surviving-disks.ts';

interface LastBackup {
  readonly stages: readonly Stage[];
  /** Names what no backup will have. */
  readonly destroys: readonly string[];
}

/** From etcd; from a member's disk if that holds the newest state. An adopted cluster outlives a reset. */
export async function lastBackup({ cluster, emit }: Site, read: ReadFact): Promise<LastBackup> {
  const none = { stages: [], destroys: [] };
  if (cluster.etcd.name === 'foreign') return { ...none, stages: [parallel(keptKeys)] };
  if (cluster.backup.everyHours === undefined || isAdopted(cluster)) return none;
  const states = await Promise.all(masters(cluster).map((host) => unlessUnreadable(read(host, backupState))));
  const hosts = masters(cluster).filter((_, index) => states[index]?.isInstalled);
  if (hosts.length === 0) return none;
  const at = timeStamp(new Date());
  const backUp = (host: Host, bytes: number, script: string, ...words: readonly string[]): LastBackup => {
    const name = `${at}-${host.name}`;
    const action = {
      kind: 'command',
      argv: ['sh', '-c', script, 'last-backup', backupProgram(cluster, host), name, 'before the reset', ...words],
      check: ['test', '-s', `${snapshotDirectory}/${name}${backupSuffix}`],
      timeoutSeconds: backupSeconds(bytes),
      optional: 'the reset goes on, and keeps the earlier backups',
    } as const;
    const step = { id: 'take', host: host.name, title: `make the backup ${name}`, action };
    return {
      stages: [parallel(hostPhase('backup', 'back up etcd and the keys of the cluster', 5, [host], async () => [step]))],
      destroys: [],
    };
  };
  const all = (await Promise.all(hosts.map((host) => unlessUnreadable(read(host, readiness(cluster, host)))))).flatMap((one) => one ?? []);
  const chosen = chooseHost(all);
  const survivors = chosen?.member?.leader ? undefined : await unlessUnreadable(survivingDisks(cluster, read, emit));
  const disk = survivors && diskToSave({ ...survivors, disks: survivors.disks.filter(({ host }) => hosts.includes(host)) }, undefined);
  if (disk !== undefined) {
    const script = 'sh -c "$1" backup recover "$4" && sh -c "$1" backup pack "$2" "$3" "$5"';
    return backUp(disk.host, disk.bytes, script, disk.data, JSON.stringify(disk.state.disk));
  }
  if (chosen !== undefined) return backUp(chosen.host, chosen.member?.bytes ?? 0, 'sh -c "$1" backup take "$2" "$3"');
  const ages = states.flatMap((state) => state?.ageSeconds ?? []);
  const lost = ages.length === 0 ? 'all data of etcd' : `the changes of the last ${Math.ceil(Math.min(...ages) / 60)} min`;
  return { stages: [], destroys: [`${lost}, as no backup can be made: ${all.find(({ problem }) => problem)?.problem ?? 'no answer'}`] };
}
