/** Judges a drill from its recording alone: pass, fail or inconclusive, with reasons and their evidence. */

import { type Budget, budgetName, budgetsInForce, schemeBudgets } from './judge/budgets.ts';
import { clocksOf } from './judge/clocks.ts';
import { dataReasons } from './judge/data-reasons.ts';
import { type ApplicationFigures, judgeApplication } from './judge/judge-application.ts';
import { type BudgetFigures, judgeBudgets } from './judge/judge-budgets.ts';
import { judgeWrites, type WriteFigures } from './judge/judge-data.ts';
import { failuresWindow } from './judge/judge-failures.ts';
import { type GapFigures, judgeGap } from './judge/judge-gaps.ts';
import { judgeDetect, judgeRecover, type Took, vipOwnerAt } from './judge/judge-times.ts';
import { judgeWatches, type WatchFigures, watchedUntil } from './judge/judge-watches.ts';
import { type FaultTimes, faultTimes, type Lane, lanesOf, ownDelay, probedUntil } from './judge/lanes.ts';
import { loadReasons } from './judge/load-reasons.ts';
import { excuseOverload, hasRested, overloadOf } from './judge/overload.ts';
import { type OwnDelay, ownDelaysOf } from './judge/own-delays.ts';
import { podReasons } from './judge/pod-reasons.ts';
import type { Reason } from './judge/reason.ts';
import { recordingReasons, runReasons } from './judge/run-reasons.ts';
import { staleReads } from './judge/stale-reads.ts';
import { stateReasons } from './judge/state-reasons.ts';
import type { Recording } from './recording/recording.ts';

export type Result = 'pass' | 'fail' | 'inconclusive';

/** All times are in milliseconds. */
export interface Verdict {
  readonly result: Result;
  /** Reasons against a pass, the worst first, then notes. */
  readonly reasons: readonly Reason[];
  readonly fault: FaultTimes;
  /** From the fault to the first state change that reflects it. */
  readonly detect: Took | undefined;
  /** From the fault until new connections were served again everywhere; 0 if they always were. */
  readonly failOverMs: number | undefined;
  /** From the end of the fault until the cluster was healthy. */
  readonly recover: Took | undefined;
  readonly application?: ApplicationFigures | undefined;
  readonly gaps: readonly GapFigures[];
  readonly watches: readonly WatchFigures[];
  readonly writes: readonly WriteFigures[];
  readonly budgets: readonly BudgetFigures[];
  readonly ownDelays: readonly OwnDelay[];
}

/** `budgets`: those of the user, by name. `lanes`: of the recording, if already computed. Never throws, whatever the recording contains. */
export function judgeRecording(
  recording: Recording,
  budgets: ReadonlyMap<string, number> = new Map(),
  lanes: readonly Lane[] = lanesOf(recording.lines),
): Verdict {
  const clients = lanes.filter(({ probe }) => probe !== ownDelay);
  const fault = faultTimes(recording);
  const window = windowOf(recording, fault, probedUntil(lanes));
  const watched = { ...window, untilMs: watchedUntil(recording, fault, window.untilMs) };
  const gaps = clients.map((lane) => judgeGap(lane, lane.client === undefined ? window : watched));
  const watches = judgeWatches(recording, clients, fault, watched.untilMs);
  const detect = judgeDetect(recording, fault);
  const recover = judgeRecover(recording, fault);
  const failOverMs = failOver(clients, window);
  const ownDelays = ownDelaysOf(lanes, window.faultMs);
  const writes = judgeWrites(recording);
  const judged = judgeBudgets({
    budgets: budgetsFor(recording, fault, budgets),
    rested: hasRested(recording, fault),
    gaps,
    watches,
    lanes,
    ownDelays,
    fault,
    times: { detect: detect?.ms, 'fail-over': failOverMs, recover: recover?.ms },
    window,
    // With a node-local endpoint, clients outside connect to the control-plane nodes directly.
    past: recording.header.scheme.startsWith('local-') ? ['outside'] : [],
    failures: failuresWindow(recording, fault),
    clockErrorMs: clocksOf(recording.header).worstMs,
  });
  const found = [
    ...dataReasons(recording, writes, staleReads(recording, fault.injectedMs), fault),
    ...stateReasons(recording),
    ...loadReasons(recording, fault),
    ...podReasons(recording),
    ...judged.flatMap(({ reason }) => (reason === undefined ? [] : [reason])),
    ...runReasons(recording, { lanes, gaps, watches, fault, untilMs: window.untilMs, budgets: judged }),
    ...recordingReasons(recording),
  ];
  const reasons = excuseOverload(found, overloadOf(recording, fault, window.untilMs)).toSorted(
    (a, b) => weight[a.verdict] - weight[b.verdict],
  );
  const result = reasons.map(({ verdict }) => verdict).find((verdict) => verdict !== 'note') ?? 'pass';
  return {
    result,
    reasons,
    fault,
    detect,
    failOverMs,
    recover,
    application: judgeApplication(recording, clients, fault),
    gaps,
    watches,
    writes,
    budgets: judged,
    ownDelays,
  };
}

const weight: Readonly<Record<Reason['verdict'], number>> = { fail: 0, inconclusive: 1, note: 2 };

interface Window {
  readonly faultMs: number | undefined;
  readonly untilMs: number;
}

/** Without the quorum of etcd, clients need not be served: gaps then count from the end of the fault. */
function windowOf({ header }: Recording, { injectedMs, firstHealedMs }: FaultTimes, untilMs: number): Window {
  return { faultMs: header.expects === 'no-writes' ? (firstHealedMs ?? injectedMs) : injectedMs, untilMs };
}

function budgetsFor(recording: Recording, fault: FaultTimes, own: ReadonlyMap<string, number>): readonly Budget[] {
  const vipOwner = fault.injectedMs === undefined ? undefined : vipOwnerAt(recording, fault.injectedMs);
  const scheme = schemeBudgets(recording.header, { faults: fault.faults, victims: fault.victims, vipOwner });
  if (recording.header.expects !== 'no-writes') return budgetsInForce(scheme, recording.header.budgets, own);
  // Clients need not be served without a quorum, so only the time to recover has a budget.
  const bounded = new Map([...scheme].filter(([name]) => name === 'recover' || name === 'own-delay'));
  return budgetsInForce(bounded, recording.header.budgets, own);
}

/** Shorter gaps are the usual interval of probes. */
const noticedMs = 200;

/** A slow answer that comes later than this after the fault and after the last error is no part of the failover. */
const settledMs = 3000;

function failOver(clients: readonly Lane[], { faultMs, untilMs }: Window): number | undefined {
  if (faultMs === undefined) return undefined;
  const own = clients.filter(({ probe }) => budgetName(probe) === 'new-connections');
  if (own.length === 0) return undefined;
  let worstMs = 0;
  for (const lane of own) {
    const lastMs = Math.max(faultMs, lane.attempts.findLast(({ event }) => !event.ok)?.event.endedMs ?? 0) + settledMs;
    const settled = lane.attempts.findIndex(({ event }) => event.startedMs > lastMs);
    const { gapMs, endMs } =
      settled < 0
        ? judgeGap(lane, { faultMs, untilMs })
        : judgeGap({ ...lane, attempts: lane.attempts.slice(0, settled + 1) }, { faultMs, untilMs: lastMs });
    if (gapMs <= noticedMs) continue;
    if (endMs === undefined) return undefined;
    worstMs = Math.max(worstMs, endMs - faultMs);
  }
  return worstMs;
}
