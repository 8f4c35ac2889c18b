/** The figures of test/matrix/addons.test.ts, in seconds and megabytes, and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const [one, several] = [z.number(), z.array(z.number())];
export const addonsSchema = z.object({
  on: environmentSchema,
  cluster: one,
  ready: one,
  idleWith: several,
  idleWithout: several,
  alert: one,
  notReady: one,
  memory: one,
  apiservers: one,
  gap: one,
});

export function addonsTable({ on, ...result }: z.infer<typeof addonsSchema>): string {
  const row = (what: string, value: number, [peer, other]: readonly [string, number], target: string, unit = ' s') => {
    const digits = unit === ' s' ? 1 : 0;
    return [what, figure(value, digits, unit), `${peer}: ${figure(other, digits, unit)}`, figure(value / other, 2), target];
  };
  const [idle, plain] = [median(result.idleWith), median(result.idleWithout)];
  const rows = [
    row('four add-ons ready, after the nodes', result.ready, ['the nodes', result.cluster], goal(result.ready, 90, ' s')),
    row('idle `up`', idle, ['without add-ons', plain], goal(idle - plain, 1, ' s more')),
    row('power-off to alert at the receiver', result.alert, ['node NotReady', result.notReady], goal(result.alert, 60, ' s')),
    row('memory of monitoring', result.memory, ['the apiservers', result.apiservers], goal(result.memory, 600, ' MB'), ' MB'),
    row('gap of a LoadBalancer address', result.gap, ['node NotReady', result.notReady], '–'),
  ];
  return `${markdownTable(['', 'measured', 'in the same run', 'ratio', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
