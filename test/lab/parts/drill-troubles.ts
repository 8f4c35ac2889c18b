/** What a test demands of a drill, however busy the computer was. Its budgets of time are left to bench/. Pure. */

import { hasRested } from '../../../src/drill/judge/overload.ts';
import type { Recording } from '../../../src/drill/recording/recording.ts';
import { judged } from '../../../src/drill/report/judged.ts';
import { countsFailures } from '../../../src/model/drill-budgets.ts';

/** No client waits longer for service after a failure, whatever the excuse. */
export const longestGapMs = 30_000;

const aboutTime = ['budget', 'overload', 'clock', 'own-delay', 'trouble-before'];

/** A shorter fault may end before a busy cluster has reacted. */
const heldMs = 9000;

export function drillTroubles(recording: Recording): readonly string[] {
  const { verdict, lanes } = judged(recording);
  const { allInMs = 0, firstHealedMs = 0 } = verdict.fault;
  const mustServe = recording.header.expects !== 'no-writes' && firstHealedMs - allInMs >= heldMs;
  const unserved = lanes
    .filter(({ probe }) => probe === 'new connections' || probe === 'writes')
    .filter(
      ({ attempts }) =>
        !attempts.some(({ event }) => event.ok && event.startedMs > allInMs && (!mustServe || event.endedMs < firstHealedMs)),
    );
  const late = verdict.gaps.filter(({ gapMs, beginMs = 0, endMs }) => {
    const excusedMs = recording.header.expects === 'no-writes' ? Math.max(0, (verdict.fault.healedMs ?? 0) - beginMs) : 0;
    return gapMs - excusedMs > longestGapMs || (endMs === undefined && beginMs < firstHealedMs && !hasRested(recording, verdict.fault));
  });
  return [
    ...verdict.reasons.filter((one) => one.verdict !== 'note' && !aboutTime.includes(one.rule)).map(({ text }) => text),
    ...verdict.budgets.flatMap(({ name, reason }) => (reason !== undefined && countsFailures(name) ? [reason.text] : [])),
    ...unserved.map(({ probe, from }) => `${probe} from ${from}: not served during the fault`),
    ...late.map(({ probe, from, gapMs }) => `${probe} from ${from}: not served again within ${Math.round(gapMs)} ms`),
  ];
}
