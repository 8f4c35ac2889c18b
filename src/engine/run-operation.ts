/** Runs an operation, stage by stage. */

import pLimit from 'p-limit';
import type { Check } from '../model/check.ts';
import { type Cluster, reachableHosts } from '../model/cluster.ts';
import type { Connect } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Operation, Stage } from '../model/operation.ts';
import type { Step } from '../model/step.ts';
import { onlyWaits } from '../model/step.ts';
import { type Clock, realClock, secondsSince } from './clock.ts';
import { asFailure, combineFailures } from './failures.ts';
import { passesNow, settle } from './gate.ts';
import { planAhead } from './plan-ahead.ts';
import { type Receipt, receiptOf } from './record.ts';
import type { Run } from './run.ts';
import { reportStage, runStage } from './run-phase.ts';

export interface RunOperationInput {
  readonly operation: Operation;
  readonly cluster: Cluster;
  readonly connect: Connect;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** plan: facts are read and steps checked; nothing is executed. */
  readonly mode: 'plan' | 'apply';
  /** Start with the stage of this phase. */
  readonly from?: string | undefined;
  /** Only these phases. */
  readonly only?: readonly string[] | undefined;
  /** Plans all stages at once before the first one: saves time if the first ones, or all, have nothing to change. */
  readonly ahead?: boolean | undefined;
  /** Runs beside planning ahead. If it throws, nothing is changed. */
  readonly verify?: (() => Promise<void>) | undefined;
  /** Maximum number of hosts to change in parallel. Default 16. */
  readonly limit?: number;
  /** As in PlanInput. */
  readonly workloadSeconds?: number | undefined;
  /** user@host, for the logs on the hosts. */
  readonly operator: string;
  readonly clock?: Clock;
}

export interface RunOperationResult {
  /** Steps that changed something. */
  readonly changed: number;
  /** In plan mode: what apply mode would execute. */
  readonly planned: readonly Step[];
  readonly seconds: number;
  /** Names of the unreachable hosts that were skipped. */
  readonly skipped: readonly string[];
  /** All changes are made, but clients are not served as they should be. The command must fail with it. */
  readonly unsettled?: Error;
}

/**
 * If a host fails, the others finish the stage and no further stage starts. Then throws the first Failure, with the others among its
 * findings. Throws USAGE for a phase that the operation does not have.
 */
export async function runOperation(input: RunOperationInput): Promise<RunOperationResult> {
  const { operation, cluster, emit } = input;
  const clock = input.clock ?? realClock;
  const stages = chooseStages(operation, input.from, input.only);
  const run: Run = {
    ...input,
    clock,
    limit: pLimit(input.limit ?? 16),
    heavy: pLimit(1),
    toReload: new Set(),
    receipt: receipts(input.connect, input.signal),
    shared: { results: undefined },
    restarted: new Set(),
  };
  const skipped = (cluster.skipped ?? []).map((host) => host.name);
  const common = { kind: 'run', sequence: operation.name, cluster: cluster.name, ...(skipped.length === 0 ? {} : { skipped }) } as const;
  const start = clock.now();
  const planned: Step[] = [];
  const leftOut = new Set<string | undefined>();
  let changed = 0;
  emit({ ...common, state: 'started' });
  const stopAt = (failure: Error | undefined) => {
    if (failure === undefined) return;
    emit({ ...common, state: 'failed', changed, seconds: secondsSince(clock, start), message: failure.message });
    throw failure;
  };
  stopAt(await unreachable(input));
  const proof = input.mode === 'apply' ? operation.proof : undefined;
  const [ahead, isProved] = await Promise.all([
    input.ahead ? planAhead(run, stages) : [],
    input.ahead && proof && passesNow(run, proof),
    input.verify?.(),
  ]);
  for (const [index, stage] of stages.entries()) {
    const plans = input.signal.aborted ? undefined : ahead[index];
    const { hosts, failures } = plans === undefined ? await runStage(run, stage) : reportStage(run, stage, plans);
    for (const host of hosts) {
      changed += host.changed;
      planned.push(...host.planned);
      if (host.restarted !== undefined) run.restarted.add(host.restarted);
      for (const { host: name, warning } of host.leavesOut) {
        leftOut.add(name);
        emit({ kind: 'warning', host: name, message: warning });
      }
    }
    stopAt(combineFailures(failures));
  }
  // Only a warning of systemctl depends on it.
  await Promise.allSettled([...run.toReload].map((host) => host.run(['systemctl', 'daemon-reload'], { signal: input.signal })));
  const checks = operation.settled?.filter((check) => changed > 0 || (check === proof && !isProved)) ?? [];
  const gate = input.only === undefined ? checks.map((check) => without(leftOut, check)) : [];
  const unsettled = await settle(run, gate, input.mode === 'apply' && input.only === undefined ? operation.finally : []).catch(
    (error: unknown) => void stopAt(asFailure(error, input.signal)),
  );
  const seconds = secondsSince(clock, start);
  emit({ ...common, state: 'finished', changed, seconds });
  // Waiting alone is no change: a node or an apiserver may only have answered late.
  const changes = planned.every(({ action }) => onlyWaits(action)) ? [] : planned;
  return { changed, planned: changes, seconds, skipped, ...(unsettled && { unsettled }) };
}

function without(hosts: ReadonlySet<string | undefined>, check: Check): Check {
  return { ...check, run: async (input) => (await check.run(input)).filter(({ host }) => !hosts.has(host)) };
}

/** An operation that needs every host must not start while one of them is unreachable. */
async function unreachable({ operation, cluster, connect, signal }: RunOperationInput): Promise<Error | undefined> {
  if (operation.needs !== 'every-host') return undefined;
  const hosts = reachableHosts(cluster, cluster.hosts);
  const failures = await Promise.all(
    hosts.map((host) =>
      connect(host, signal).then(
        () => [],
        (error: unknown) => [asFailure(error, signal, host.name)],
      ),
    ),
  );
  return combineFailures(failures.flat());
}

export function phaseNames({ stages }: Operation): readonly string[] {
  return stages.flatMap((stage) => stage.phases.map((phase) => phase.name));
}

/** Throws USAGE, with the list of phases. */
export function refuseUnknownPhases(operation: Operation, given: readonly (string | undefined)[]): void {
  const names = phaseNames(operation);
  const unknown = given.find((phase) => phase !== undefined && !names.includes(phase));
  if (unknown !== undefined) {
    throw new Failure('USAGE', `${operation.name} has no phase ${unknown}`, {
      remedy: `Its phases are: ${[...new Set(names)].join(', ')}.`,
    });
  }
}

/** Returns the stages selected by --from and --only. */
function chooseStages(operation: Operation, from: string | undefined, only: readonly string[] | undefined): readonly Stage[] {
  refuseUnknownPhases(operation, [from, ...(only ?? [])]);
  const { stages } = operation;
  const begin = from === undefined ? 0 : stages.findIndex((stage) => stage.phases.some((phase) => phase.name === from));
  return stages
    .slice(begin)
    .map((stage) => ({ ...stage, phases: stage.phases.filter((phase) => only === undefined || only.includes(phase.name)) }))
    .filter((stage) => stage.phases.length > 0);
}

/** Opens the receipt of each host once per run. */
function receipts(connect: Connect, signal: AbortSignal): (host: Host) => Promise<Receipt> {
  const known = new Map<string, Promise<Receipt>>();
  return (host) => {
    const key = `${host.name} ${host.address}`;
    const receipt = known.get(key) ?? connect(host, signal).then((connection) => receiptOf(connection, signal));
    known.set(key, receipt);
    return receipt;
  };
}
