/** The results of members.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, measuredSeconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

/** Seconds from the command until the new nodes are Ready; absent if not measured. */
const peers = z.object({ trivet: z.number().optional(), byHand: z.number().optional() });

export const membersSchema = z.object({
  on: environmentSchema,
  /** A dead control-plane node replaced: until all members of etcd are healthy, too. */
  replacement: peers,
  worker: peers,
  /** `count` workers joined by one command. */
  workers: z.object({ count: z.number(), trivet: z.number().optional() }),
});

export type Members = z.infer<typeof membersSchema>;

export function membersTable({ on, replacement, worker, workers }: Members): string {
  const ratio = (workers.trivet ?? Number.NaN) / (worker.trivet ?? Number.NaN);
  const replaced = replacement.trivet ?? Number.NaN;
  return [
    markdownTable(
      ['', 'trivet', 'documented commands', 'goal'],
      [
        [
          'dead control-plane node replaced (trivet: the founder)',
          measuredSeconds(replacement.trivet),
          measuredSeconds(replacement.byHand),
          goal(replaced, 90, ' s'),
        ],
        ['one worker joined', measuredSeconds(worker.trivet), measuredSeconds(worker.byHand), ''],
        [`${workers.count} workers joined at once`, measuredSeconds(workers.trivet), '', ''],
        [`ratio of ${workers.count} workers to one`, figure(ratio, 2), '', goal(ratio, 4)],
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}
