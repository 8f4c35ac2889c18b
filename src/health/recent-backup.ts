/** Checks: the cluster has a recent backup, and there is room for one if it has none. */

import { backupDirectory } from '../components/backup/backup-paths.ts';
import { type BackupState, backupState, isRecent, timedHosts, timedReadiness } from '../components/backup/recent-backup.ts';
import { capacityWith } from '../components/host/capacity.ts';
import { clusterTraces } from '../components/host/cluster-traces.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { type Cluster, masters } from '../model/cluster.ts';
import { namesFullDisk } from '../model/disk-full.ts';
import type { ReadFact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { evictionBytes } from './preflight/checks/capacity.ts';

/** For status and doctor. It is no gate: an operation that needs a backup makes one. */
export const backedUp: Check = {
  name: 'backups',
  run: async (input) => {
    const { cluster } = input;
    const states = await statesOf(input);
    // A host that does not answer may have the newest one, and has its own error.
    if (states.length < masters(cluster).length || !states.some(({ isInstalled }) => isInstalled)) return [];
    const timed = states.filter(({ host, isInstalled }) => isInstalled && timedHosts(cluster).includes(host));
    const stopped = timed.filter(({ timerRuns }) => !timerRuns);
    const timers = stopped.map(
      ({ host }): Problem => ({
        severity: stopped.length === timed.length ? 'error' : 'warning',
        check: 'backups',
        host: host.name,
        message: 'no backups are made here: trivet-backup.timer is not running',
        remedy: 'trivet up',
      }),
    );
    const [age] = states.flatMap(({ ageSeconds }) => ageSeconds ?? []).toSorted((one, other) => one - other);
    if (isRecent(cluster, age)) return timers;
    const lack = age === undefined ? 'there is no backup of this cluster' : `the newest backup is ${Math.floor(age / 3600)} hours old`;
    const [severity, message, remedy] =
      timed.length > 0
        ? (['error', lack, 'trivet backup now; if a timed backup has failed: journalctl -u trivet-backup'] as const)
        : (['warning', `${lack}, and adopted hosts make none by themselves`, adoptedRemedy] as const);
    return [...timers, { severity, check: 'backups', message, remedy }];
  },
};

const adoptedRemedy = 'trivet backup now makes one; spec.backup.copies.url adds timed ones; if you have your own: spec.backup.every: never';

/** Preflight: the backup with which `up` ends fits on a control-plane node. */
export const backupRoom: Check = {
  name: 'backup-room',
  run: async (input) => {
    const { cluster, read } = input;
    const states = await statesOf(input);
    const timed = states.filter(({ host }) => timedHosts(cluster).includes(host));
    if (timed.length === 0 || states.some(({ ageSeconds }) => isRecent(cluster, ageSeconds))) return [];
    const running = timed.some(({ isInstalled }) => isInstalled) ? await timedReadiness(cluster, read) : [];
    const shortages = await Promise.all(
      timed.map(async (state) => {
        if (!state.isInstalled) return shortageWhenInstalled(input, state);
        const problem = running.find(({ host }) => host === state.host)?.problem;
        return problem !== undefined && namesFullDisk(problem) ? problem.replace(/^[^:]*: /, '') : undefined;
      }),
    );
    if (shortages.includes(undefined)) return [];
    const remedy = `free space on one of them, or mount another disk at ${backupDirectory}; or turn backups off: spec.backup.every: never`;
    const message = `no control-plane node has room for a backup: ${shortages.join('; ')}`;
    return [{ severity: 'error', check: 'disk', code: 'DISK_FULL', message, remedy }];
  },
};

type HostState = BackupState & { readonly host: Host };

/** Of the control-plane nodes that answer. Empty if backups are not trivet's job. */
async function statesOf({ cluster, hosts, read }: CheckInput): Promise<readonly HostState[]> {
  if (cluster.backup.everyHours === undefined || cluster.etcd.name === 'foreign') return [];
  const asked = masters(cluster).filter((host) => hosts.includes(host));
  const states = await Promise.all(asked.map((host) => unlessUnreadable(read(host, backupState))));
  return asked.flatMap((host, index) => (states[index] === undefined ? [] : [{ ...states[index], host }]));
}

const MB = 2 ** 20;
/** As in backup-space.sh, for a new etcd. */
const [backupBytes, reserveBytes] = [150 * MB, 512 * MB];
/** What a new control-plane node gets, by directory. */
const installed = { '/opt': 500 * MB, '/var/lib/containerd': 700 * MB, '/var/lib/etcd': 150 * MB };

/** The backup program cannot tell yet: the host has neither its images nor the kubelet's thresholds. */
async function shortageWhenInstalled({ cluster, read }: CheckInput, state: HostState): Promise<string | undefined> {
  const { host, mount, freeBytes = 0 } = state;
  const lacking = backupBytes - (await spareBytes(cluster, host, state, read));
  const shown = (bytes: number) => `${Math.round(bytes / MB)} MB`;
  return lacking <= 0 ? undefined : `${mount} on ${host.name} has ${shown(freeBytes)} free, and needs ${shown(freeBytes + lacking)}`;
}

/** What backups may take of the host's disk, once it is installed. Infinite if that is unknown. */
export async function spareBytes(cluster: Cluster, host: Host, { mount, freeBytes }: BackupState, read: ReadFact): Promise<number> {
  if (freeBytes === undefined) return Number.POSITIVE_INFINITY;
  const [{ disks }, { hasReceipt }] = await Promise.all([read(host, capacityWith(cluster.directories)), read(host, clusterTraces)]);
  const disk = disks.find((one) => one.mount === mount);
  if (disk === undefined) return freeBytes;
  const isThere = (path: string) => disk.paths.includes(disks.some(({ paths }) => paths.includes(path)) ? path : '/var/lib');
  const coming = Object.entries(hasReceipt || host.adopted ? {} : installed).filter(([path]) => isThere(path));
  return freeBytes - coming.reduce((sum, [, bytes]) => sum + bytes, reserveBytes + evictionBytes(cluster, disk, disks));
}
