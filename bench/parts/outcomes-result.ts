/** The figures of test/matrix/outcomes.test.ts, and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const run = z.object({ seconds: z.number(), requests: z.number(), failed: z.number() });

export const outcomesSchema = z.object({
  on: environmentSchema,
  reboot: z.object({ checked: run, unchecked: run }),
  archive: z.object({ filesInMinute: z.number(), lagSeconds: z.number() }),
  deletedWithMs: z.object({ small: z.number(), large: z.number() }),
});

export function outcomesTable({
  on,
  reboot: { checked, unchecked },
  archive,
  deletedWithMs: { small, large },
}: z.infer<typeof outcomesSchema>): string {
  const reboot = ({ seconds, requests, failed }: typeof checked) => `${figure(seconds, 0, ' s')}, ${failed} of ${requests} failed`;
  const ratio = (value: number, most: number) => [figure(value, 2), goal(value, most, '')];
  const rows = [
    [
      'a reboot of all hosts',
      reboot(checked),
      `\`--workload-timeout 0\`: ${reboot(unchecked)}`,
      ...ratio(checked.seconds / unchecked.seconds, 1.1),
    ],
    [
      'what goes with a deletion, among 50,000 objects',
      figure(large, 0, ' ms'),
      `5,000: ${figure(small, 0, ' ms')}`,
      ...ratio(large / small, 12),
    ],
    [
      'files that an idle cluster stores in a minute',
      String(archive.filesInMinute),
      'one a second',
      ...ratio(archive.filesInMinute / 60, 0.1),
    ],
    ["until a user's change is stored, worst of five", figure(archive.lagSeconds, 1, ' s'), '', '', goal(archive.lagSeconds, 2, ' s')],
  ];
  return `${markdownTable(['', 'measured', 'beside', 'ratio', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
