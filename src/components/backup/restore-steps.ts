/** The steps that restores onto existing and new control-plane nodes have in common. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { quote } from '../../model/quote.ts';
import type { Step } from '../../model/step.ts';
import { recordText } from '../../model/stored-format.ts';
import { machineId, recordsOf, removalRecord } from '../host/removal-record.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';
import { fileStep, type MakeStep, stepOf } from '../steps.ts';
import { backupSuffix, restoreDirectory, restoredMarker, snapshotDirectory, timeOf } from './backup-paths.ts';
import { limitSeconds } from './backup-program.ts';
import { keepFenced, type Removals } from './keep-fenced.ts';
import type { LostObjects } from './lost-objects.ts';
import type { LocalBackup } from './read-backup.ts';
import { dataDirectory, restoreArgv, type StaticMembers } from './restore-program.ts';
import { type RestoreRecord, restoreRecordPath } from './restore-record.ts';

export interface Restore {
  /** Time stamp of its start; the same when it continues. */
  readonly id: string;
  readonly backup: LocalBackup;
  /** As in RestoreRecord. */
  readonly source?: string | undefined;
  /** The hosts that have the backup already. */
  readonly stored: readonly Host[];
  /** The hosts of the rebuilt etcd. */
  readonly members: readonly Host[];
  readonly staticMembers?: StaticMembers;
  /** All hosts that are changed: the members and the control-plane nodes. */
  readonly hosts: readonly Host[];
  /** Names of hosts that are new or lost. Their old Node objects are deleted: kubeadm would refuse to join a node that is there. */
  readonly forgotten: readonly string[];
  /** What the restore loses: once it has begun, no member of etcd knows them. */
  readonly objects: LostObjects;
  /** The hosts that were removed before the restore; undefined: no member of etcd answered. */
  readonly removals: Removals | undefined;
  /** The operator has not accepted the loss of changes that a member has. */
  readonly lossless?: boolean | undefined;
}

/** Runs a verb of the restore program, unless `marker` has the id of this restore. */
export function restoreStep(cluster: Cluster, host: Host, restore: Restore, what: RestoreVerb): Step {
  const { phase, verb, title, marker } = what;
  return stepOf(host, phase)(verb, title, {
    kind: 'command',
    argv: restoreArgv(cluster, host, restore, verb, fileOn(restore, host)),
    check: doneIf(restore.id, marker, verb === 'prepare' || verb === 'stop'),
    timeoutSeconds: limitSeconds(600, restore.backup.manifest.bytes),
    hint: 'fix the cause above, then run the same command again: it continues from here. trivet status shows whether it can be abandoned',
  });
}

export interface RestoreVerb {
  readonly phase: string;
  readonly verb: 'prepare' | 'stop' | 'switch' | 'disarm' | 'found';
  readonly title: string;
  readonly marker: string;
}

/** The marker contains the restore's id, or the verb precedes a switch that is done. */
function doneIf(id: string, marker: string, precedesSwitch: boolean): readonly string[] {
  const has = (path: string) => `test "$(cat ${path})" = ${id}`;
  return ['sh', '-c', precedesSwitch ? `${has(restoredMarker)} || ${has(marker)}` : has(marker)];
}

function fileOn({ backup, stored }: Restore, host: Host): string {
  return stored.includes(host)
    ? `${snapshotDirectory}/${backup.manifest.name}${backupSuffix}`
    : `${restoreDirectory}/backup${backupSuffix}`;
}

export function bringBackup(restore: Restore, host: Host, phase: string): readonly Step[] {
  const step = stepOf(host, phase);
  const { id, backup, members, stored, objects, removals, lossless } = restore;
  const names = members.map(({ name }) => name);
  const record: RestoreRecord = { id, backup: backup.manifest.name, source: restore.source, members: names, objects, removals, lossless };
  const { path: source, sha256, bytes } = backup;
  return [
    fileStep(host, `${phase}/record`, restoreRecordPath, recordText(record), { title: 'record the restore', mode: 0o600 }),
    ...(stored.includes(host)
      ? []
      : [
          step('upload', `upload the backup (${Math.ceil(bytes / 1e6)} MB)`, {
            kind: 'upload',
            source,
            path: fileOn(restore, host),
            sha256,
            bytes,
            mode: 0o600,
          }),
        ]),
  ];
}

export const webhookHint =
  'the data are restored. If a webhook of the backup refuses this, wait for its pods, or set its failurePolicy to Ignore: kubectl edit validatingwebhookconfigurations,mutatingwebhookconfigurations. Then run the same command again';

/**
 * Deletes old Node objects: kubeadm would refuse to join a node that is there. Control-plane nodes also get the record of their removal. With it, a
 * host that was given up takes itself out of service if it starts again; otherwise several of them would bring back the former cluster.
 */
export function deleteNodes(cluster: Cluster, host: Host, step: MakeStep, { forgotten }: Restore): readonly Step[] {
  return forgotten.map((name) => {
    const isMaster = masters(cluster).some((one) => one.name === name);
    const program = shellProgram('components/nodes/delete-node.sh', {
      node: name,
      server: `https://${host.internalAddress}:6443`,
      record: isMaster ? removalRecord(name) : '',
    });
    const action = verbCommand(program, 'delete', { timeoutSeconds: 60, hint: webhookHint });
    return step(`node-${name}`, `delete the old Node object of ${name}`, action);
  });
}

/** For the hosts that the cluster file no longer lists, and for those that were removed since the backup. */
export async function keepRemovedHosts({ cluster, host, read }: PlanInput, step: MakeStep, restore: Restore): Promise<Step> {
  const { id, removals, forgotten } = restore;
  const program = await keepFenced(cluster, host, read, { removals, lost: forgotten, at: timeOf(id) ?? 0 });
  const action = verbCommand(program, 'run', { timeoutSeconds: 120, hint: webhookHint });
  return step('removed-hosts', 'keep removed hosts out of service', action);
}

/**
 * The names of the records of the present control-plane nodes. By machine id: a removed host may have had the name of a present one, and must
 * stay out of service. One that cannot be reached is not a member of the restored etcd; `up` deletes its record when it joins.
 */
export async function recordsOfMembers(cluster: Cluster, read: ReadFact): Promise<readonly string[]> {
  const hosts = reachableHosts(cluster, masters(cluster));
  const machines = await Promise.all(hosts.map((host) => read(host, machineId)));
  return hosts.flatMap(({ name }, index) => recordsOf(name, machines[index] ?? ''));
}

/** A command that deletes the restored records of hosts that were removed when the backup was made, but are members now. */
export function readmitMembers(host: Host, records: readonly string[]): string {
  if (records.length === 0) return 'true';
  return `${kubectlAt(host)} -n kube-system delete configmap --ignore-not-found ${quote(records)}`;
}

/** A shell command that succeeds if there are no such records. */
export function areReadmitted(host: Host, records: readonly string[]): string {
  if (records.length === 0) return 'true';
  return `left=$(${kubectlAt(host)} -n kube-system get configmap --ignore-not-found -o name ${quote(records)}) && test -z "$left"`;
}

export function clean(cluster: Cluster, host: Host, step: MakeStep, staticMembers?: StaticMembers): readonly Step[] {
  const data = dataDirectory(cluster, host, staticMembers);
  const leftover =
    data === undefined
      ? []
      : [step('clean-data', 'remove what the restore needed beside the data', { kind: 'remove', path: `${data}/trivet-restore` })];
  return [...leftover, step('clean', 'remove the unpacked backup', { kind: 'remove', path: restoreDirectory })];
}
