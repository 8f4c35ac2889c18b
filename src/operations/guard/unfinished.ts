/** Before all its questions, the guard asks: has another operation been left half done? And the records by which the next command knows. */

import { clusterFile } from '../../components/cluster-file/cluster-file.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { fastFailover } from '../../components/node-failover/node-failover.ts';
import { cordon, keepNodes } from '../../components/nodes/leaving-nodes.ts';
import { forgetOperation, type OperationRecord, reachableNames, recordOperation } from '../../components/records/operation-record.ts';
import { type UnderWay, type Unfinished, underWay } from '../../components/records/unfinished.ts';
import { controlPlaneSettings } from '../../components/settings/phases.ts';
import { strandedPods } from '../../health/stranded-pods.ts';
import { unfinishedProblems } from '../../health/unfinished.ts';
import { type Cluster, type LeavingHost, masters, movesEndpoint, reachableHosts, rejoins, upgradesFrom } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import type { Site } from '../decision.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { changesSettings } from './can-finish.ts';

/** Without the hosts that are cleaned before they join again. */
export function readUnderWay(cluster: Cluster, read: ReadFact): Promise<UnderWay> {
  return underWay(
    reachableHosts(cluster, cluster.hosts).filter((host) => !rejoins(cluster, host)),
    read,
  );
}

export interface Intent {
  /** The name of the operation; undefined: it changes no host, or was refused. */
  readonly name: string | undefined;
  readonly cluster: Cluster;
  /** The kinds of operations during which it may run. */
  readonly during: readonly Unfinished['kind'][];
}

/** Throws as readRecord(), or PREFLIGHT for what the operation must wait for, and warns of the rest, unless it finishes that itself. */
export function refuseUnfinished({ emit, locked }: Site, { operations, operator }: UnderWay, intent: Intent): void {
  // Under the lock, the operator is this run.
  const problems = (one: Unfinished) => unfinishedProblems(one, locked ? undefined : operator, Date.now());
  const blocking = operations.filter((one) => blocks(one, intent));
  const [first] = blocking;
  if (first?.kind === 'unreadable') throw first.failure;
  const summary = blocking.every(({ kind }) => kind === 'maintenance') ? 'hosts are out of service' : 'another operation is unfinished';
  refuse(
    blocking.flatMap(problems).map((problem) => ({ ...problem, severity: 'error' })),
    summary,
  );
  if (locked || intent.name === 'reset') return;
  const others = operations.filter((one) =>
    one.kind === 'operation'
      ? !`${one.record.command} `.startsWith(`trivet ${intent.name} `)
      : ['restore', 'upgrade'].includes(one.kind) && !intent.name?.startsWith(one.kind),
  );
  for (const { message, remedy } of others.flatMap(problems)) emit({ kind: 'warning', message: `${message}; ${remedy}` });
}

function blocks(one: Unfinished, { name, cluster, during }: Intent): boolean {
  // A reset ends everything, and access must end at any time.
  if (name === 'reset' || (name === 'access revoke' && one.kind !== 'maintenance') || during.includes(one.kind)) return false;
  switch (one.kind) {
    case 'unreadable':
    case 'maintenance':
      return true;
    case 'restore':
      // Once no host can start with the former data, it may need the same repairs as an upgrade.
      return one.waiting.length > 0 || !during.includes('upgrade');
    case 'upgrade':
      return upgradesFrom(cluster) === undefined;
    case 'move':
      return !movesEndpoint(cluster);
    case 'operation':
      // These apply no setting, and issue no certificate.
      if (one.record.kind === 'authorities')
        return !/^(certs rotate|restore|fence|etcd|reboot|maintenance|stop|start|doctor)/.test(name ?? '');
      return one.record.kind === 'reset';
  }
}

export interface Recording {
  readonly cluster: Cluster;
  readonly operation: Operation;
  readonly leavingNext: readonly LeavingHost[];
  /** Continues the removal of a host. */
  readonly command: string | undefined;
}

/** Returns the operation with stages that record what it begins, and delete the records of what it has finished. */
export async function withRecords(recording: Recording, { operations }: UnderWay, read: ReadFact): Promise<Operation> {
  const { cluster, operation } = recording;
  const begun = (await beginnings(recording, read)).filter(({ stage }) => stage >= 0);
  const earlier = operations.flatMap((one) => (one.kind === 'operation' ? [one] : []));
  const ended = [
    ...earlier.flatMap(({ record, ended }) => ((ended && operation.name === 'up') || finishes(recording, record) ? [record] : [])),
    ...begun.map(({ record }) => record).filter((record) => finishes(recording, record)),
  ];
  const stages = operation.stages.flatMap((stage, index) => {
    const records = begun.filter((one) => one.stage === index).map(({ record }) => record);
    return records.length === 0 ? [stage] : [parallel(recordOperation(records)), stage];
  });
  const on = reachableNames(cluster, masters(cluster));
  const kept = ended.flatMap(({ host }) => (host === undefined || cluster.leaving?.some((one) => one.host.name === host) ? [] : [host]));
  const last = [...(kept.length === 0 ? [] : [keepNodes(kept)]), parallel(forgetOperation(ended.map((one) => ({ ...one, on }))))];
  const afterRestore = ended.some(({ kind }) => kind === 'restored') && { finally: [strandedPods] };
  return { ...operation, ...afterRestore, stages: ended.length === 0 ? stages : [...stages, ...last] };
}

/** Each record with the index of the first stage that can leave it half done; -1: the operation has none. */
async function beginnings(
  { cluster, operation, leavingNext, command }: Recording,
  read: ReadFact,
): Promise<readonly { readonly stage: number; readonly record: OperationRecord }[]> {
  const on = reachableNames(
    cluster,
    masters(cluster).filter((host) => !rejoins(cluster, host)),
  );
  const at = (phase: string) => stageOf(operation, phase);
  if (operation.name === 'secrets rotate') return [{ stage: 0, record: { kind: 'rotation', command: 'trivet secrets rotate', on } }];
  if (operation.name === 'reset') {
    // Each host loses its record with its receipt.
    const hosts = reachableHosts(cluster, cluster.hosts);
    const traces = await Promise.all(hosts.map((host) => unlessUnreadable(read(host, clusterTraces))));
    return hosts
      .filter((_, index) => traces[index]?.hasReceipt)
      .map(({ name }) => ({ stage: at('undo'), record: { kind: 'reset', command: 'trivet reset', on: [name] } }));
  }
  const removal = ({ host: { name } }: LeavingHost) =>
    ({
      kind: 'removal',
      host: name,
      command: command ?? (operation.name === 'remove' ? `trivet remove ${name}` : 'trivet up'),
      on,
    }) as const;
  const hasOwnRecord = cluster.transition !== undefined;
  const changes = !hasOwnRecord && at(controlPlaneSettings.name) >= 0 && (await changesSettings(cluster, read));
  return [
    ...leavingNext.map((one) => ({ stage: 0, record: removal(one) })),
    ...(cluster.leaving ?? []).map((one) => ({ stage: at(cordon.name), record: removal(one) })),
    ...(changes ? [{ stage: at(fastFailover.name), record: { kind: 'settings', command: 'trivet up', on } as const }] : []),
    { stage: at('new-key'), record: { kind: 'rotation', command: 'trivet up', on } },
  ];
}

function finishes({ cluster, operation, leavingNext }: Recording, { kind, host }: OperationRecord): boolean {
  const appliesFile = [controlPlaneSettings, clusterFile].every(({ name }) => stageOf(operation, name) >= 0) && !cluster.skipped?.length;
  const has = (leaving: readonly LeavingHost[] = []) => leaving.some((one) => one.host.name === host);
  switch (kind) {
    case 'settings':
    case 'restored':
      return appliesFile;
    case 'rotation':
      return operation.name === 'secrets rotate' || (appliesFile && operation.name !== 'remove');
    case 'removal':
      return has(cluster.leaving) || (appliesFile && operation.name === 'up' && !has(leavingNext));
    case 'authorities':
    case 'reset':
      return false;
  }
}

function stageOf({ stages }: Operation, phase: string): number {
  return stages.findIndex(({ phases }) => phases.some(({ name }) => name === phase));
}
