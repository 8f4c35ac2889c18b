/** Checks the drill itself: probes ran, clients were served before the fault, the fault was injected and undone, the recording is complete. */

import { plural } from '../../model/text.ts';
import type { Recording } from '../recording/recording.ts';
import { type Budget, budgetName } from './budgets.ts';
import type { GapFigures } from './judge-gaps.ts';
import type { WatchFigures } from './judge-watches.ts';
import type { FaultTimes, Lane } from './lanes.ts';
import { type Reason, reason, seconds } from './reason.ts';

export interface RunFigures {
  readonly lanes: readonly Lane[];
  readonly gaps: readonly GapFigures[];
  readonly watches: readonly WatchFigures[];
  readonly fault: FaultTimes;
  readonly untilMs: number;
  readonly budgets: readonly Budget[];
}

/** With a larger clock error, which is the interval between two attempts, a pass is not conclusive. */
const clockErrorMs = 50;

export function runReasons(recording: Recording, figures: RunFigures): readonly Reason[] {
  return [
    ...probeReasons(recording, figures),
    ...faultReasons(recording, figures),
    ...healthReasons(recording, figures.fault),
    ...repairReasons(recording),
  ];
}

function probeReasons({ header }: Recording, { lanes, gaps, watches, untilMs }: RunFigures): readonly Reason[] {
  const ran = (probe: string, from: string) => lanes.some((lane) => lane.probe === probe && lane.from === from);
  const never = header.probes.filter(({ probe, from }) => !ran(probe, from));
  const unserved = gaps.filter(({ failed, attempts }) => attempts > 0 && failed === attempts);
  const stuck = watches.filter(({ allMoved, clients }) => clients > 0 && !allMoved);
  return [
    ...never.map(({ probe, from }) => reason('fail', 'never-ran', `${probe} from ${from} never ran`)),
    ...(lanes.length === 0 && header.probes.length === 0 ? [reason('fail', 'never-ran', 'no probe ran')] : []),
    ...unserved.map(({ probe, from, attempts }) =>
      reason('fail', 'never-served', `${probe} from ${from}: none of ${attempts} attempts was served`),
    ),
    ...stuck.map(({ from }) => reason('fail', 'watch-stuck', `not every watch from ${from} received changes again`, { atMs: untilMs })),
    ...(header.clocks ?? [])
      .filter(({ errorMs }) => errorMs > clockErrorMs)
      .map(({ from, errorMs }) => reason('inconclusive', 'clock', `the clock error of ${from} is ${errorMs.toFixed(0)} ms`)),
  ];
}

function faultReasons({ header }: Recording, { fault, gaps, untilMs, budgets }: RunFigures): readonly Reason[] {
  const { injectedMs, lines, unhealed } = fault;
  if (injectedMs === undefined)
    return header.fault === '' ? [] : [reason('inconclusive', 'no-fault', `the fault was never injected: ${header.fault}`)];
  const troubled = gaps.filter((gap) => gap.beforeMs > enduredMs(gap, budgets) && gap.beforeMs > gap.gapMs / 2);
  // Of several clients of the same kind in one place, only the worst.
  const worst = [...Map.groupBy(troubled, ({ probe, from }) => `${probe} from ${from}`)].map(
    ([client, own]) => [client, Math.max(...own.map(({ beforeMs }) => beforeMs))] as const,
  );
  return [
    ...(untilMs <= injectedMs
      ? [reason('inconclusive', 'not-probed', 'nothing was probed after the fault', { lines, atMs: injectedMs })]
      : []),
    ...(unhealed.length > 0
      ? [reason('inconclusive', 'not-healed', `never recovered: ${unhealed.join(', ')}`, { lines, atMs: injectedMs })]
      : []),
    ...worst.map(([client, beforeMs]) =>
      reason('inconclusive', 'trouble-before', `${client} was already not served for ${seconds(beforeMs)} before the fault`),
    ),
  ];
}

/**
 * Gaps before the fault are tolerated up to the client's budget. The counter has that of the watches, which it serves. Kubelets sync pods
 * once a second, and answer some time later.
 */
function enduredMs({ probe, from }: GapFigures, budgets: readonly Budget[]): number {
  const name = probe === 'counter' ? 'watch' : budgetName(probe);
  const budget = budgets.find((one) => one.name === `${name}@${from}`) ?? budgets.find((one) => one.name === name);
  return Math.max(budget?.limitMs ?? 0, probe === 'kubelet' ? 5000 : 1000);
}

function repairReasons({ lines }: Recording): readonly Reason[] {
  return lines.flatMap(({ line, event }) =>
    event.kind === 'repair' && !event.done
      ? [reason('fail', 'not-repaired', `${event.host} has not repaired it: ${event.detail}`, { lines: [line], atMs: event.atMs })]
      : [],
  );
}

function healthReasons({ lines }: Recording, { injectedMs, healedMs }: FaultTimes): readonly Reason[] {
  const observations = lines.flatMap(({ line, event }) => (event.kind === 'health' ? [{ line, event }] : []));
  const before = observations.findLast(({ event }) => event.atMs < (injectedMs ?? 0));
  const after = observations.findLast(({ event }) => healedMs !== undefined && event.atMs >= healedMs);
  const evidence = (observation: (typeof observations)[number]) => ({ lines: [observation.line], atMs: observation.event.atMs });
  const list = (problems: readonly string[]) => (problems.length === 0 ? '' : `: ${problems.slice(0, 5).join('; ')}`);
  return [
    ...(before?.event.healthy === false
      ? [reason('inconclusive', 'broken-before', `the cluster was not healthy before${list(before.event.problems)}`, evidence(before))]
      : []),
    ...(after?.event.healthy === false
      ? [reason('fail', 'broken-after', `the cluster was not healthy afterwards${list(after.event.problems)}`, evidence(after))]
      : []),
  ];
}

/** Reports defects of the file itself. */
export function recordingReasons({ defects, unknownLines }: Recording): readonly Reason[] {
  return [
    ...defects.map(({ line, what }) => reason('inconclusive', 'recording', what, { lines: [line] })),
    ...(unknownLines > 0
      ? [reason('note', 'unknown-lines', `${plural(unknownLines, 'line')} of kinds unknown to this version of trivet`)]
      : []),
  ];
}
