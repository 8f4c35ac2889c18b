/** The figures of test/matrix/security.test.ts, and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const run = z.object({ seconds: z.number(), requests: z.number(), failed: z.number() });

export const securitySchema = z.object({
  on: environmentSchema,
  strict: run,
  killed: run,
  large: run,
  p99Ms: z.object({ quiet: z.number(), rotating: z.number() }),
});

export function securityTable({ on, strict, killed, large, p99Ms: { quiet, rotating } }: z.infer<typeof securitySchema>): string {
  const row = (what: string, { seconds, requests, failed }: typeof strict) => [
    what,
    `${seconds} s, ${failed} of ${requests} requests failed`,
    goal(failed, 0, ' failed'),
  ];
  const rows = [
    row('from `none` to `strict`, with OIDC and enforced policies', strict),
    row('a rotation that is killed at each of its six stages', killed),
    row('a quiet minute, and a rotation of 10,000 Secrets', large),
    [
      'p99 of other writes in that rotation',
      `${figure(rotating / quiet, 2, ' ×')} (${figure(rotating, 0)} and ${figure(quiet, 0, ' ms')})`,
      goal(rotating / quiet, 2, ' ×'),
    ],
  ];
  return `${markdownTable(['', 'measured', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
