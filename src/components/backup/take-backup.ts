/** Phase: makes a backup now, on one control-plane node. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { lastLine } from '../../model/text.ts';
import { clusterTraces } from '../host/cluster-traces.ts';
import { backupDirectory, backupSuffix, snapshotDirectory, timeStamp } from './backup-paths.ts';
import { backupArgv, backupSeconds } from './backup-program.ts';
import { storedBackups } from './stored-backups.ts';

export interface BackupRequest {
  /** For its name. */
  readonly at: Date;
  /** For lists: `before removing m3`. Letters, digits, spaces and -. */
  readonly reason: string;
  /** Hosts that are about to leave: another one keeps the backup, if possible. */
  readonly except?: readonly Host[];
  /** True: a recent backup is no substitute if no host has space. */
  readonly fresh?: true;
}

const recentHours = 6;

/** Does nothing for an etcd that the user manages. Throws BACKUP if no member of etcd answers, or no host has space. */
export function takeBackup(request: BackupRequest): Phase {
  return {
    name: 'backup',
    summary: 'back up etcd and the keys of the cluster',
    usualSeconds: 5,
    hosts: (cluster) => (cluster.etcd.name === 'foreign' ? [] : masters(cluster)),
    adopted: true,
    plan: async ({ cluster, host, read }) => {
      const leaves = (one: Host) => Number(request.except?.some(({ address }) => address === one.address) ?? false);
      const control = reachableHosts(cluster, masters(cluster)).toSorted((one, other) => leaves(one) - leaves(other));
      const all = await Promise.all(control.map((one) => read(one, readiness(cluster, one))));
      const chosen = chooseHost(all);
      if (chosen !== undefined) return chosen.host === host ? [takeStep(cluster, chosen, request)] : [];
      const isSilent = all.every(({ member }) => member === undefined);
      const recent = isSilent || request.fresh ? undefined : await recentStep(control, request.at, read);
      if (recent === undefined && host === control[0]) throw noBackup(all, request);
      return recent?.host === host.name ? [recent] : [];
    },
  };
}

/** The first host that can make a backup of the newest state, at once if possible. A member that lost its data may have created an empty cluster of its own. */
export function chooseHost(all: readonly Readiness[]): Readiness | undefined {
  const [newest] = all.flatMap(({ member }) => member ?? []).toSorted((one, other) => other.revision - one.revision);
  const able = all.filter(
    ({ member, problem }) =>
      problem === undefined && (member?.revision === newest?.revision || (member?.leader && member.leader === newest?.leader)),
  );
  return able.find(({ locks }) => locks.length === 0) ?? able[0];
}

interface Readiness {
  readonly host: Host;
  /** undefined: none answers. `leader`: its id. */
  readonly member: { readonly revision: number; readonly bytes: number; readonly leader: string | undefined } | undefined;
  /** undefined: the host can make a backup. */
  readonly problem: string | undefined;
  /** The paths of those that others hold. */
  readonly locks: readonly string[];
}

export function readiness(cluster: Cluster, host: Host): Fact<Readiness> {
  return {
    name: 'backup-readiness',
    argv: backupArgv(cluster, host, 'check'),
    timeoutSeconds: 60,
    parse: ({ code, stdout, stderr }) => {
      const [, revision, bytes, leader] = /^member (\d+) (\d+) (\d+)?$/m.exec(stdout) ?? [];
      const member = revision === undefined ? undefined : { revision: Number(revision), bytes: Number(bytes), leader };
      const locks = stdout.match(/(?<=^busy ).*/gm) ?? [];
      return { host, member, locks, problem: code === 0 && member !== undefined ? undefined : lastLine(stderr) };
    },
  };
}

function takeStep(cluster: Cluster, { host, member, locks }: Readiness, { at, reason }: BackupRequest): Step {
  const name = `${timeStamp(at)}-${host.name}`;
  return {
    id: 'backup/take',
    host: host.name,
    title: `make the backup ${name}`,
    ...(locks.includes(`${backupDirectory}/lock`) && { warning: `waiting for the backup that ${host.name} is making` }),
    action: {
      kind: 'command',
      argv: backupArgv(cluster, host, 'take', name, reason),
      check: ['test', '-s', `${snapshotDirectory}/${name}${backupSuffix}`],
      timeoutSeconds: backupSeconds(member?.bytes ?? 0),
      hint: `the last lines above show the reason; trivet backup list shows earlier backups`,
    },
  };
}

/** Verifies the newest backup of this cluster, if it is recent. */
async function recentStep(hosts: readonly Host[], at: Date, read: ReadFact): Promise<Step | undefined> {
  const found = await Promise.all(
    hosts.map(async (host) => {
      const [backups, { caSha256 }] = await Promise.all([read(host, storedBackups), read(host, clusterTraces)]);
      return backups.flatMap(({ name, manifest }) =>
        manifest !== undefined && manifest.caSha256 === caSha256
          ? [{ host, name, minutes: Math.round((at.getTime() - Date.parse(manifest.at)) / 60_000) }]
          : [],
      );
    }),
  );
  const recent = found.flat().filter(({ minutes }) => minutes > -5 && minutes <= recentHours * 60);
  const [newest] = recent.toSorted((one, other) => one.minutes - other.minutes);
  if (newest === undefined) return undefined;
  const { host, name, minutes } = newest;
  const marker = `/run/trivet/backup-checked-${timeStamp(at)}`;
  return {
    id: 'backup/recent',
    host: host.name,
    title: `no host has space for a backup: rely on ${name}, ${minutes} min old`,
    action: {
      kind: 'command',
      argv: ['sh', '-c', 'gzip -t -- "$1" && touch "$2"', 'recent-backup', `${snapshotDirectory}/${name}${backupSuffix}`, marker],
      check: ['test', '-e', marker],
      timeoutSeconds: backupSeconds(0),
      hint: `that backup is damaged: free some space in ${backupDirectory} on a control-plane node`,
    },
  };
}

function noBackup(all: readonly Readiness[], { fresh }: BackupRequest): Failure {
  const names = all.map(({ host }) => host.name).join(', ');
  const findings = all.map(({ host, problem }) => problem || `etcd on ${host.name} lacks the newest changes`);
  if (all.every(({ member }) => member === undefined)) {
    return new Failure('BACKUP', `no backup can be made: etcd does not answer on ${names}`, {
      findings,
      remedy: 'trivet status shows the members; trivet restore rebuilds them from the newest state that is left',
    });
  }
  return new Failure('BACKUP', `no backup can be made on ${names}${fresh ? '' : `, and there is none of the last ${recentHours} hours`}`, {
    findings,
    remedy: `free some space on one of them, or mount another disk at ${backupDirectory}; or lower spec.backup.keep`,
  });
}
