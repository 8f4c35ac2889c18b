/** Phase: makes a backup if the cluster has no recent one, as when it is new or has been off. */

import type { Cluster } from '../../model/cluster.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { readSections, sections } from '../host/sections.ts';
import { shellFunctions } from '../shell-program.ts';
import { backupDirectory, snapshotDirectory } from './backup-paths.ts';
import { backupArgv, backupSeconds } from './backup-program.ts';
import { backupTimerName } from './backup-units.ts';
import { backupHosts } from './backups.ts';
import { chooseHost, readiness } from './take-backup.ts';

export const recentBackup: Phase = {
  name: 'recent-backup',
  summary: 'back up etcd and the keys, unless there is a recent backup',
  usualSeconds: 3,
  hosts: timedHosts,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const states = await Promise.all(reachableHosts(cluster, masters(cluster)).map((one) => read(one, backupState)));
    if (states.some(({ ageSeconds }) => isRecent(cluster, ageSeconds))) return [];
    const all = await timedReadiness(cluster, read);
    // A plan finds no etcd in a new cluster. In a run, the program reports what is wrong.
    const chosen = chooseHost(all) ?? all[0];
    if (chosen?.host !== host) return [];
    const check = `${newestAge} | { read -r age && [ "$age" -le ${overdueSeconds(cluster)} ]; }`;
    const action = {
      kind: 'command',
      argv: backupArgv(cluster, host, 'now', 'no recent backup'),
      check: ['sh', '-c', check, 'has-backup'],
      timeoutSeconds: backupSeconds(chosen.member?.bytes ?? 0),
      hint: 'fix the reason in the last lines above, and run the same command again; or turn backups off: spec.backup.every: never',
    } as const;
    return [{ id: 'recent-backup/take', host: host.name, title: 'make a backup, and rehearse it', action }];
  },
};

/** In `up`, the backup waits for the add-ons that the run installs, so that it has their objects and claims. */
export function backupOfUp(afterAddons: boolean): Phase {
  const hosts: Phase['hosts'] = (cluster) => (Boolean(cluster.addonSteps?.install?.length) === afterAddons ? timedHosts(cluster) : []);
  return { ...recentBackup, name: afterAddons ? 'complete-backup' : recentBackup.name, hosts };
}

/** The hosts whose timers make backups. */
export function timedHosts(cluster: Cluster): readonly Host[] {
  return cluster.backup.everyHours === undefined ? [] : backupHosts(cluster);
}

/** The last host first: the first one runs the commands of other phases meanwhile, one at a time. */
export function timedReadiness(cluster: Cluster, read: ReadFact) {
  const hosts = reachableHosts(cluster, timedHosts(cluster)).toReversed();
  return Promise.all(hosts.map((host) => read(host, readiness(cluster, host))));
}

export function isRecent(cluster: Cluster, ageSeconds: number | undefined): boolean {
  return ageSeconds !== undefined && ageSeconds <= overdueSeconds(cluster);
}

/** Every host has missed its turn, and an hour of retries. */
function overdueSeconds({ backup }: Cluster): number {
  return ((backup.everyHours ?? Number.POSITIVE_INFINITY) + 1) * 3600;
}

export interface BackupState {
  /** The host has the cluster's CA. */
  readonly isInstalled: boolean;
  /** Of this cluster's newest backup there, by the host's clock. undefined: it has none. */
  readonly ageSeconds: number | undefined;
  readonly timerRuns: boolean;
  /** The mount point of the disk for backups. */
  readonly mount: string;
  readonly freeBytes: number | undefined;
}

const newestAge = `${shellFunctions('backup/backup-files.sh')}newest_age ${snapshotDirectory}`;

export const backupState: Fact<BackupState> = {
  name: 'backup-state',
  argv: sections({
    age: newestAge,
    id: 'echo "$id"',
    timer: `systemctl is-active ${backupTimerName}`,
    disk: `df -B1 --output=avail,target ${backupDirectory} /var/lib`,
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const [, free, mount = ''] = /^ *(\d+) +(\/.*)$/m.exec(section('disk')) ?? [];
    return {
      isInstalled: section('id') !== '',
      ageSeconds: section('age') === '' ? undefined : Number(section('age')),
      timerRuns: section('timer') === 'active',
      mount,
      freeBytes: free === undefined ? undefined : Number(free),
    };
  },
};
