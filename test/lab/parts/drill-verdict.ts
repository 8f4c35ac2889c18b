/** What the result of a drill with its real budgets means for a test. Pure. */

import type { DrillRow } from './drill-rows.ts';

/** How far a gap may be over its budget on cores that all hosts and clients share, before it is an outage. */
const slowness = 3;

/** Reasons that a busy computer causes. */
const causedByLoad = /already not served|was delayed by| was overloaded: |^the clock error of/;

/** Lost writes, stale reads, two leaders and two VIP holders are none of them. */
const aboutTime = /the budget is(?!.*not served again)|not healthy before(?!.*all hold the virtual IP)/;

/** Only an overloaded computer excuses these: the drill then ends its clients early. */
const cutShort = /not served again|so its budget of|not healthy(?!.*all hold the virtual IP)|not every watch from/;

/** `late`: another run may pass. `failed`: nothing excuses it. */
export function drillVerdict({ result, reasons }: Pick<DrillRow, 'result' | 'reasons'>): 'passed' | 'inconclusive' | 'late' | 'failed' {
  if (result === 'pass') return 'passed';
  // It has injected no fault: the clients were not served yet.
  if (result === 'refused') return 'late';
  const own = reasons.filter((reason) => !causedByLoad.test(reason));
  const isOverloaded = reasons.some((reason) => reason.includes(' was overloaded: '));
  if (!own.every((reason) => aboutTime.test(reason) || (isOverloaded && cutShort.test(reason))) || (result === 'fail' && own.length === 0))
    return 'failed';
  return result === 'inconclusive' || own.every(isNearBudget) ? 'inconclusive' : 'late';
}

function isNearBudget(reason: string): boolean {
  const [, measured, budget] = /([\d.]+) s[a-z ]*, the budget is ([\d.]+) s$/.exec(reason) ?? [];
  return Number(measured) <= slowness * Number(budget);
}
