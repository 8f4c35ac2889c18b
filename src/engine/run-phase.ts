/** Runs the phases of a stage: in parallel on all their hosts, or host by host with a gate in between. */

import pLimit from 'p-limit';
import type { EventBody } from '../model/event.ts';
import type { Host } from '../model/host.ts';
import type { RollingStage, Stage } from '../model/operation.ts';
import { hostsOfPhase, type Phase, type PlanInput, type Watch } from '../model/phase.ts';
import { secondsSince } from './clock.ts';
import { factReader } from './fact-reader.ts';
import { asFailure } from './failures.ts';
import { passGate, passWatch } from './gate.ts';
import type { HostSession } from './host-session.ts';
import { patiently } from './patience.ts';
import { type PhasePlan, type Visit, visits } from './plan-ahead.ts';
import type { Run } from './run.ts';
import { type HostResult, reportPlan, runHost } from './run-host.ts';
import { type Place, turnQueue } from './turn-queue.ts';

export interface StageResult {
  readonly hosts: readonly HostResult[];
  readonly failures: readonly Error[];
}

/** Never rejects. After a failure on one host, a parallel stage finishes the others; a rolling stage starts no further host. */
export async function runStage(run: Run, stage: Stage): Promise<StageResult> {
  // No step is running now. Facts stay if the stage before made none.
  run.shared.results ??= new Map();
  if (stage.kind === 'rolling') return runRolling(run, stage);
  const results = await Promise.all(stage.phases.map((phase) => runParallel(run, phase)));
  return { hosts: results.flatMap((result) => result.hosts), failures: results.flatMap((result) => result.failures) };
}

/** Reports a stage that was planned ahead, as runStage() does. */
export function reportStage(run: Run, { phases }: Stage, plans: readonly PhasePlan[]): StageResult {
  const ends = phases.map((phase) => reportStart(run, phase));
  const hosts = plans.map((plan) => reportPlan(run.emit, plan));
  for (const end of ends) end(true);
  return { hosts, failures: [] };
}

async function runParallel(run: Run, phase: Phase): Promise<StageResult> {
  const hosts: HostResult[] = [];
  const failures: Error[] = [];
  const end = reportStart(run, phase);
  const read = factReader(run, run.shared);
  const beforeChange = async () => {
    run.shared.results = undefined;
  };
  const take = async (host: Host): Promise<void> => {
    try {
      hosts.push(await visit(run, phase, { cluster: run.cluster, host, read }, beforeChange));
    } catch (error) {
      failures.push(asFailure(error, run.signal, host.name));
    }
  };
  await Promise.all(hostsOfPhase(phase, run.cluster).map((host) => run.limit(() => take(host))));
  end(failures.length === 0);
  return { hosts, failures };
}

/** The one rolling loop. Where turns may overlap, hosts are also compared ahead of their turn, so an idle stage is as fast as a parallel one. */
async function runRolling(run: Run, stage: RollingStage): Promise<StageResult> {
  const hosts: HostResult[] = [];
  const failures: Error[] = [];
  const ends = stage.phases.map((phase) => reportStart(run, phase));
  const turns = [...Map.groupBy(visits(run.cluster, stage), ({ host }) => host)];
  let atOnce = stage.atOnce?.(run.cluster);
  let common = factReader(run, run.shared);
  let changed = false;
  const spent = new Map<Phase, number>();
  const take = async (host: Host, own: readonly Visit[], { enter, leave }: Place): Promise<void> => {
    let read = common;
    let open = false;
    let begun = false;
    let holdsUntil = 0;
    try {
      for (const { phase } of own) {
        if (failures.length > 0 && !begun) return;
        let outdated = false;
        let start = run.clock.now();
        const result = await visit(run, phase, { cluster: run.cluster, host, read }, async () => {
          if (outdated) return;
          await enter();
          if (failures.length > 0 && !begun) throw notStarted;
          run.shared.results = undefined;
          if (phase.gated || !(open || (phase.follows && run.clock.now() < holdsUntil))) await passGate(run, stage, host);
          holdsUntil = phase.delegate === undefined ? 0 : run.clock.now() + gateHoldsMs;
          // A drain takes minutes: the gate is passed again before the host itself changes.
          open ||= phase.delegate === undefined && !phase.preliminary;
          outdated = begun = changed = true;
          start = run.clock.now();
        }).finally(() => spent.set(phase, (spent.get(phase) ?? 0) + secondsSince(run.clock, start)));
        hosts.push(result);
        // Facts read before a change, or before the gate waited, may be outdated.
        if (outdated) read = factReader(run);
      }
      if (atOnce === undefined) common = read;
    } catch (error) {
      if (error !== notStarted) failures.push(asFailure(error, run.signal, host.name));
    } finally {
      leave();
    }
  };
  try {
    const unfinished = new Set(turns.length === 0 ? [] : await stage.unfinished?.(run.cluster, common));
    for (const { phase, host } of (atOnce ?? 1) > 1 ? (turns[0]?.[1] ?? []) : [])
      if (await phase.exclusive?.({ cluster: run.cluster, host, read: common })) atOnce = 1;
    const place = turnQueue(atOnce ?? 1);
    const limit = pLimit(atOnce === undefined ? 1 : Math.max(atOnce, run.limit.concurrency));
    const first = turns.filter(([{ name }]) => unfinished.has(name));
    await Promise.all(first.map(([host, own]) => limit(() => take(host, own, { enter: async () => {}, leave: () => {} }))));
    const others = turns.filter(([{ name }]) => !unfinished.has(name));
    await Promise.all(others.map(([host, own]) => limit(() => take(host, own, place()))));
    if (changed && failures.length === 0) await passGate(run, stage, undefined);
  } catch (error) {
    failures.push(asFailure(error, run.signal, turns.at(-1)?.[0].name));
  }
  // Phases that share a stage report their own part of its time.
  for (const [index, phase] of stage.phases.entries())
    ends[index]?.(failures.length === 0, ends.length > 1 ? (spent.get(phase) ?? 0) : undefined);
  return { hosts, failures };
}

const gateHoldsMs = 5000;

const notStarted = new Error('another host has failed');

/** One phase for one host: on that host, or on its delegate. */
async function visit(run: Run, phase: Phase, base: PlanInput, beforeChange: () => Promise<void>): Promise<HostResult> {
  run.signal.throwIfAborted();
  const input = { ...base, workloadSeconds: run.workloadSeconds };
  const { host } = input;
  const again = () => ({ ...input, read: factReader(run) });
  const patient = <T>(work: (input: PlanInput) => Promise<T> | undefined) =>
    patiently({ ...run, task: phase.name, limitSeconds: 90 }, async (attempt) => work(attempt === 0 ? input : again()));
  const delegate = await patient((fresh) => phase.delegate?.(fresh));
  const acting: Phase = delegate === undefined ? phase : { ...phase, plan: (given) => phase.plan({ ...given, host, delegate }) };
  const session = await sessionOf(run, delegate ?? host, phase.name);
  let watching: Promise<Watch | undefined> | undefined;
  const result = await runHost(
    session,
    acting,
    { ...input, host: delegate ?? host, restarted: run.restarted },
    run.mode,
    () => factReader(run),
    async () => {
      await beforeChange();
      const awaited = watching === undefined ? await patient(() => phase.awaits?.(again())) : undefined;
      if (awaited !== undefined) await passWatch(run, awaited, host);
      watching ??= patient(() => phase.watch?.(again()));
      await watching;
    },
  );
  const watch = await watching;
  if (watch !== undefined) await passWatch(run, watch, host);
  return result;
}

/** Reports that the phase has started; the returned function reports its end. */
function reportStart(run: Run, phase: Phase): (ok: boolean, ownSeconds?: number) => void {
  const common = {
    kind: 'phase',
    phase: phase.name,
    summary: phase.summary,
    hosts: hostsOfPhase(phase, run.cluster).map((host) => host.name),
    usualSeconds: phase.usualSeconds,
  } as const satisfies Partial<EventBody>;
  const start = run.clock.now();
  run.emit({ ...common, state: 'started' });
  return (ok, ownSeconds = Number.POSITIVE_INFINITY) =>
    run.emit({
      ...common,
      state: ok ? 'finished' : 'failed',
      seconds: Math.min(Number(ownSeconds.toFixed(3)), secondsSince(run.clock, start)),
    });
}

async function sessionOf(run: Run, host: Host, component: string): Promise<HostSession> {
  const [connection, receipt] = await Promise.all([run.connect(host, run.signal), run.receipt(host)]);
  const { emit, signal, clock, operator, heavy, toReload, connect } = run;
  return { connection, receipt: receipt.of(component), emit, signal, clock, operator, heavy, toReload, connect, units: { stale: true } };
}
