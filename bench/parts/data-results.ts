/** The figures of test/matrix/fencing.test.ts and database-speed.test.ts, and their tables. Times are in seconds. */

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

const cuts = z.object({ alone: times, withOperator: z.number() });
export const databaseSchema = z.object({ on: environmentSchema, defaults: cuts, fenced: cuts, reboot: z.number(), drain: z.number() });

export function databaseTable({ on, defaults, fenced, reboot, drain }: z.infer<typeof databaseSchema>): string {
  const row = (what: string, own: readonly number[], peer: readonly number[], most: number) => {
    const ratio = Math.max(...own) / median(peer);
    const seconds = (all: readonly number[]) => `${all.map((one) => figure(one, 0)).join(', ')} s`;
    return [what, seconds(own), seconds(peer), figure(ratio, 2), goal(ratio, most)];
  };
  const rows = [
    row("the primary's node loses power", fenced.alone, defaults.alone, 0.45),
    row('its operator dies with it', [fenced.withOperator], [defaults.withOperator], 0.2),
    row('all hosts reboot; by hand: `kubectl drain`', [reboot], [drain], 1.2),
  ];
  return `${markdownTable(['longest gap', 'trivet, with fencing', 'Kubernetes', 'ratio', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
