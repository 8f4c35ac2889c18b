/** The figures of test/matrix/repairs.test.ts and rotation.test.ts, and their tables. Times are in seconds. */

import { z } from 'zod';
import { figure, goal, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const repairsSchema = z.object({
  on: environmentSchema,
  votesAgain: z.array(z.number()),
  /** CPU time in a minute. */
  idle: z.object({ repairing: z.number(), without: z.number() }),
});

export function repairsTable({ on, votesAgain, idle }: z.infer<typeof repairsSchema>): string {
  const [slowest, ratio] = [Math.max(...votesAgain), idle.repairing / idle.without];
  const rows = [
    [
      `a damaged member votes again, ${votesAgain.length} times`,
      `median ${figure(median(votesAgain), 0, ' s')}`,
      `slowest ${figure(slowest, 0, ' s')}`,
      goal(slowest, 60, ' s'),
    ],
    [
      'CPU time of idle services in a minute',
      figure(idle.repairing, 2, ' s'),
      `${figure(ratio, 2)} × that without repairs`,
      goal(ratio, 1.1),
    ],
  ];
  return `${markdownTable(['', 'measured', '', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}

export const rotationSchema = z.object({ on: environmentSchema, rotation: z.number(), restart: z.number() });

export function rotationTable({ on, rotation, restart }: z.infer<typeof rotationSchema>): string {
  const row = [figure(rotation, 0, ' s'), figure(restart, 0, ' s'), figure(rotation / restart, 2), goal(rotation / restart, 5)];
  return `${markdownTable(['`trivet certs rotate`', 'a rolling restart', 'ratio', 'goal'], [row])}\n\n${describeEnvironment(on)}`;
}
