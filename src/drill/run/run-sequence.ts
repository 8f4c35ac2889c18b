/** The sequence of a drill: record the healthy cluster, inject the fault, hold it, recover, wait until the cluster is healthy. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import { Failure } from '../../model/failure.ts';
import type { Application } from '../application/exercise.ts';
import type { DrillContext } from './context.ts';
import type { DrillFaults } from './drill-faults.ts';
import { type DrillPlan, exerciseSeconds, servedWithinSeconds, writesAgainSeconds } from './plan-drill.ts';
import { notServed, type Running } from './running.ts';

const quietMs = 3500;
/** Minimum time to observe a fault that recovers by itself, such as a killed process. */
const watchedMs = 6000;
const afterMs = 3000;
const healthyWithinSeconds = 300;
const pollMs = 2000;
const stalledMs = 4000;
const asideMs = 60_000;

export interface SequenceInput {
  readonly plan: DrillPlan;
  readonly run: Running;
  readonly faults: DrillFaults;
  readonly application: Application | undefined;
  readonly readStatus: DrillContext['readStatus'];
}

/** Undoes the fault in any case, or throws DRILL_HEAL. */
export async function runSequence(input: SequenceInput): Promise<void> {
  const end = new AbortController();
  const watching = watchReplicas(input, end.signal);
  await sequence(input).finally(() => {
    end.abort();
    input.run.restWhen(() => undefined);
    return watching;
  });
}

async function watchReplicas({ application, run }: SequenceInput, signal: AbortSignal): Promise<void> {
  let last: object | undefined;
  while (application?.replicas !== undefined && !signal.aborted) {
    const now = await application.replicas(AbortSignal.any([signal, AbortSignal.timeout(3000)])).catch(() => undefined);
    if (now !== undefined && JSON.stringify(now) !== JSON.stringify(last))
      run.record({ kind: 'replicas', atMs: run.clock.nowMs(), ...now });
    last = now ?? last;
    await run.clock.pause(500, signal).catch(() => undefined);
  }
}

async function sequence(input: SequenceInput): Promise<void> {
  const { plan, run, faults } = input;
  run.record({ kind: 'health', atMs: run.clock.nowMs(), healthy: plan.status.healthy, problems: plan.status.problems });
  run.report('recording before the fault', quietMs / 1000);
  const quietSinceMs = run.clock.nowMs();
  await run.pause(quietMs);
  // Otherwise the effects of the fault could not be distinguished, and the cluster may not survive it.
  const unserved = await run.until(() => run.served.notSince(quietSinceMs, run.clock.nowMs()), servedWithinSeconds * 1000);
  if (unserved.length > 0) throw notServed(unserved, run.overload(quietSinceMs));
  let trouble: unknown;
  try {
    const faultMs = run.clock.nowMs();
    await duringFault(input);
    restIfStalled(run, faultMs);
  } catch (error) {
    trouble = error;
    if (plan.fault !== undefined) run.report('undoing the fault first; Ctrl-C cannot skip this');
  }
  try {
    await faults.recover();
  } catch (error) {
    // A fault that is left on a host is more important than the reason for stopping.
    throw trouble === undefined || (error instanceof Failure && error.code === 'DRILL_HEAL') ? error : trouble;
  }
  if (trouble !== undefined) throw trouble;
  await untilHealthy(input);
  const healedMs = run.clock.nowMs();
  await run.pause(afterMs);
  if (run.resting()) return;
  await run.until(() => run.served.notSince(healedMs - afterMs, run.clock.nowMs()), 30_000);
}

/** Injects the fault and returns when it should be undone. */
async function duringFault({ plan, run, faults, application }: SequenceInput): Promise<void> {
  const names = plan.victims.map(({ name }) => name).join(' and ');
  if (plan.fault !== undefined) {
    run.report(`injecting ${plan.fault.name} on ${names}`, 3);
    await faults.inject();
    run.signal.throwIfAborted();
  }
  const faultMs = run.clock.nowMs();
  if (plan.drill.act.kind === 'exercise') {
    if (application === undefined) throw new Failure('INTERNAL', 'an exercise without its application');
    if (plan.fault !== undefined) await servedAgain(run, faultMs);
    await exercise(plan.drill.act.exercise, application, run);
    return;
  }
  const holdMs = plan.holdSeconds === 0 ? watchedMs : plan.holdSeconds * 1000;
  if (plan.fault?.effects.includes('repair')) {
    run.report(`injected; waiting for ${names} to repair it`, 60);
    await faults.awaitRepair(holdMs);
  } else {
    run.report(plan.holdSeconds === 0 ? 'injected; it recovers by itself' : `injected, for ${plan.holdSeconds} s`, holdMs / 1000);
    await run.pause(holdMs);
  }
  if (plan.drill.expects === 'no-writes') await recoverOneFirst(plan, run, faults);
  else await servedAgain(run, faultMs);
  run.report('recovering', plan.fault?.inLab === 'off' ? 20 : 3);
}

/** Returns after a limit too; the verdict reports clients that are still not served. */
async function servedAgain(run: Running, faultMs: number): Promise<void> {
  const missing = () => run.served.notSince(faultMs, run.clock.nowMs());
  if (missing().length === 0) return;
  run.report('waiting until all clients are served again', 10);
  await run.until(missing, servedWithinSeconds * 1000);
}

/** Recovers one of several hosts first, to record that etcd regains its quorum without the others. */
async function recoverOneFirst(plan: DrillPlan, run: Running, faults: DrillFaults): Promise<void> {
  if (plan.victims.length < 2) return;
  run.report(`recovering one of ${plan.victims.length} hosts`, 20);
  if (!(await faults.recoverFirst())) return;
  const healedMs = run.clock.nowMs();
  run.report('waiting until writes are acknowledged again', 15);
  await run.until(() => run.served.notSince(healedMs, run.clock.nowMs(), ['writes']), writesAgainSeconds * 1000);
}

async function exercise(name: Parameters<Application['exercise']>[0], application: Application, run: Running): Promise<void> {
  const event = { kind: 'fault', fault: name, host: 'application' } as const;
  run.report(`exercising the application: ${name}`, 30);
  run.record({ ...event, atMs: run.clock.nowMs(), state: 'injected' });
  try {
    const done = await application.exercise(name, AbortSignal.any([run.signal, AbortSignal.timeout(exerciseSeconds * 1000)]));
    run.report(done);
  } catch (error) {
    run.signal.throwIfAborted();
    throw error;
  } finally {
    run.record({ ...event, atMs: run.clock.nowMs(), state: 'healed' });
  }
}

/**
 * Records each change of the problems until the cluster is healthy or the time is over. Ends the clients if they may keep an overloaded cluster
 * from recovering; elsewhere they measure whether the return of a host interrupts them.
 */
async function untilHealthy({ readStatus, run, faults }: SequenceInput): Promise<void> {
  run.report('waiting until the cluster is healthy', 30);
  const startMs = run.clock.nowMs();
  const endMs = startMs + healthyWithinSeconds * 1000;
  let reported = '';
  for (;;) {
    const { healthy, problems } = await tryStatus(readStatus);
    run.signal.throwIfAborted();
    if (reported !== problems.join('\n') || healthy) {
      reported = problems.join('\n');
      run.record({ kind: 'health', atMs: run.clock.nowMs(), healthy, problems });
    }
    if (healthy || run.clock.nowMs() >= endMs) return;
    const [first = 'unknown problem', ...others] = problems;
    run.report(`waiting until the cluster is healthy: ${first}${others.length === 0 ? '' : `; and ${others.length} more`}`, 30);
    restIfOverloaded(run, startMs);
    // A practice host boots with few CPU shares for the sake of the clients. Beside busy hosts, it would never finish.
    if (run.resting() || run.clock.nowMs() - startMs > asideMs) await faults.release();
    await run.pause(pollMs);
  }
}

function restIfOverloaded(run: Running, healedMs: number): void {
  const overload = run.overload(healedMs);
  if (overload === undefined) return;
  const nowMs = run.clock.nowMs();
  if (nowMs - healedMs < servedWithinSeconds * 1000 && run.served.notSince(healedMs, nowMs).length > 0) return;
  run.rest(overload);
}

/** Writes that work after the fault and then stall show a cluster that is falling behind. Nodes would soon miss their leases too. */
function restIfStalled(run: Running, faultMs: number): void {
  const recoveryMs = run.clock.nowMs();
  run.restWhen(() => {
    const writtenMs = run.served.writtenMs();
    return writtenMs >= recoveryMs && run.clock.nowMs() - writtenMs > stalledMs ? run.overload(faultMs) : undefined;
  });
}

async function tryStatus(readStatus: DrillContext['readStatus']): Promise<Pick<ClusterStatus, 'healthy' | 'problems'>> {
  try {
    return await readStatus();
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return { healthy: false, problems: [`the cluster does not answer: ${error.message}`] };
  }
}
