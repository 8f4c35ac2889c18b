/** The results of planning.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const runSchema = z.object({ hosts: z.number(), cpuSeconds: z.number(), heapBytes: z.number() });

export const planningSchema = z.object({ on: environmentSchema, small: runSchema, large: runSchema });

export function planningTable({ on, small, large }: z.infer<typeof planningSchema>): string {
  const row = (name: string, few: number, many: number) => [
    name,
    figure(few, 2),
    figure(many, 2),
    figure(many / few, 1),
    goal(many / few, 12),
  ];
  const rows = [row('CPU time, s', small.cpuSeconds, large.cpuSeconds), row('heap, MB', small.heapBytes / 1e6, large.heapBytes / 1e6)];
  const head = ['planning of `trivet up`', `${small.hosts} hosts`, `${large.hosts} hosts`, 'ratio', 'goal'];
  return `${markdownTable(head, rows)}\n\n${describeEnvironment(on)}`;
}
