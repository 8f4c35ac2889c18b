/** The figures of test/matrix/reach.test.ts, and their table. */

import { z } from 'zod';
import { figure, markdownTable } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const reachSchema = z.object({
  on: environmentSchema,
  kubectlMs: z.object({ forwarded: z.number(), direct: z.number(), cold: z.number() }),
  /** Seconds after the power-off. */
  powerOff: z.object({ kubectl: z.number(), ingress: z.number(), plain: z.number() }),
  /** When each request that failed had started. */
  failures: z.object({ ingress: z.array(z.number()), plain: z.array(z.number()) }),
});

export function reachTable({ on, kubectlMs, powerOff, failures }: z.infer<typeof reachSchema>): string {
  const rows = [
    ['a call of kubectl', figure(kubectlMs.forwarded, 0, ' ms'), `${figure(kubectlMs.direct, 0, ' ms')} with the context of one node`],
    ['the call that starts the forwarder', figure(kubectlMs.cold, 0, ' ms'), ''],
    ['kubectl answers after m1 loses power', figure(powerOff.kubectl, 2, ' s'), 'not at all with the context of m1'],
    [
      'last failed request through the Ingress',
      figure(powerOff.ingress, 1, ' s'),
      `${figure(powerOff.plain, 1, ' s')} with a plain LoadBalancer Service`,
    ],
    ['failed requests', String(failures.ingress.length), String(failures.plain.length)],
  ];
  return `${markdownTable(['', 'trivet', 'baseline'], rows)}\n\n${describeEnvironment(on)}`;
}
