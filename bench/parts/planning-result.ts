/** The results of planning.ts and plan-objects.ts, and their tables. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds } from './figures.ts';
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

const timesSchema = z.object({ objects: z.number(), same: z.array(z.number()), changed: z.array(z.number()) });

export const planObjectsSchema = z.object({ on: environmentSchema, small: timesSchema, large: timesSchema });

export function planObjectsTable({ on, small, large }: z.infer<typeof planObjectsSchema>): string {
  const row = (name: string, kind: 'same' | 'changed') => {
    const [few, many] = [median(small[kind]), median(large[kind])];
    return [name, seconds(few, 1), seconds(many, 1), figure(many / few, 1), goal(many / few, 12)];
  };
  const head = ['`trivet plan`', `${small.objects} objects`, `${large.objects} objects`, 'ratio', 'goal'];
  return `${markdownTable(head, [row('nothing to do', 'same'), row('each one changes', 'changed')])}\n\n${describeEnvironment(on)}`;
}
