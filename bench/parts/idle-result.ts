/** The results of idle.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds, worst } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const idleSchema = z.object({
  on: environmentSchema,
  up: z.array(z.object({ seconds: z.number(), changed: z.number(), memoryMb: z.number() })),
  /** Seconds. */
  status: z.array(z.number()),
  /** Seconds, interleaved. */
  help: z.object({ trivet: z.array(z.number()), node: z.array(z.number()) }),
});

export type Idle = z.infer<typeof idleSchema>;

export function idleTable({ on, up, status, help }: Idle): string {
  const times = up.map((run) => run.seconds);
  const changed = worst(up.map((run) => run.changed));
  const ratio = median(help.trivet) / median(help.node);
  return [
    markdownTable(
      ['nothing to do', 'runs', 'median', 'worst', 'goal'],
      [
        ['`trivet up` again, 4 hosts', String(up.length), seconds(median(times)), seconds(worst(times)), goal(worst(times), 3, ' s')],
        ['changes made by it', String(up.length), '', String(changed), goal(changed, 0)],
        ['`trivet status`', String(status.length), seconds(median(status)), seconds(worst(status)), goal(worst(status), 1, ' s')],
        ['`./trivet --help`', String(help.trivet.length), seconds(median(help.trivet), 3), seconds(worst(help.trivet), 3), ''],
        ['`node -e 0`', String(help.node.length), seconds(median(help.node), 3), seconds(worst(help.node), 3), ''],
        ['ratio of the two', '', figure(ratio, 2), '', goal(ratio, 2.2)],
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}
