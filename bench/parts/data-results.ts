/** The figures of test/matrix/fencing.test.ts, and their table. Times are in seconds. */

import { z } from 'zod';
import { figure, goal, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const times = z.array(z.number());
export const fencingSchema = z.object({ on: environmentSchema, power: times, watchdog: times });

export function fencingTable({ on, power, watchdog }: z.infer<typeof fencingSchema>): string {
  const row = (what: string, all: readonly number[], most: number) => {
    const slowest = Math.max(...all);
    return [what, figure(median(all), 1, ' s'), figure(slowest, 1, ' s'), goal(slowest, most, ' s')];
  };
  const rows = [row('a power command', power, 20), row('the watchdog', watchdog, 30)];
  return `${markdownTable(['the StatefulSet writes again, with', 'median', 'slowest', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
