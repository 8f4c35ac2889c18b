import { expect, test } from 'vitest';
import { drillVerdict } from '../../lab/parts/drill-verdict.ts';

const gap = (seconds: string) => `writes from outside: ${seconds} s without success, the budget is 2.00 s`;
const overload = 'this computer was overloaded: 12.0 runnable tasks for each core in 15.00 s';
const lost = '2 acknowledged writes were lost: 7, 8';

test.each([
  ['pass', [], 'passed'],
  ['fail', [gap('2.40')], 'inconclusive'],
  ['fail', [gap('2.40'), gap('6.10')], 'late'],
  ['fail', [`${gap('2.40')}; not served again`], 'failed'],
  ['inconclusive', [overload, 'not healthy afterwards: node m1 is NotReady'], 'inconclusive'],
  ['inconclusive', [overload, 'not healthy afterwards: m1 and m2 all hold the virtual IP'], 'failed'],
  ['inconclusive', [overload, gap('9.00')], 'inconclusive'],
  ['refused', ['the clients were not served'], 'late'],
  ['fail', [gap('2.40'), lost], 'failed'],
  ['fail', [overload, lost], 'failed'],
  ['inconclusive', [overload, '3 acknowledged writes from w1 never read back'], 'failed'],
] as const)('drillVerdict: %s with %j is %s', (result, reasons, verdict) => {
  expect(drillVerdict({ result, reasons: [...reasons] })).toBe(verdict);
});
