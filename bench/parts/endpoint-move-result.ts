/** The results of endpoint-move.ts and their table. */

import { z } from 'zod';
import { goal, markdownTable, measuredSeconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const requestsSchema = z.object({ requests: z.number(), failed: z.number() });

const moveSchema = z.object({
  /** From the start of the program to its end. */
  seconds: z.number(),
  /** The longest time without an acknowledged write, of a client that knows both addresses. */
  withoutApiMs: z.number(),
  /** From the start until 15 s after the end, by the name of the client. */
  clients: z.record(z.string(), requestsSchema),
});

export const endpointMoveSchema = z.object({ on: environmentSchema, trivet: moveSchema.optional(), byHand: moveSchema.optional() });

export type EndpointMoveResult = z.infer<typeof endpointMoveSchema>;
export type MeasuredMove = z.infer<typeof moveSchema>;

export function endpointMoveTable({ on, trivet, byHand }: EndpointMoveResult): string {
  const failures = (client: string, move: MeasuredMove | undefined) => {
    const one = move?.clients[client];
    return one === undefined ? 'not measured' : `${one.failed} of ${one.requests}`;
  };
  const clients = [...new Set([trivet, byHand].flatMap((move) => Object.keys(move?.clients ?? {})))];
  const all = trivet === undefined ? Number.NaN : Object.values(trivet.clients).reduce((sum, { failed }) => sum + failed, 0);
  const withoutApi = (move: MeasuredMove | undefined) => measuredSeconds(move && move.withoutApiMs / 1000);
  return [
    markdownTable(
      ['one control-plane node and two workers', '`trivet endpoint move`', 'by hand', 'goal'],
      [
        ['time', measuredSeconds(trivet?.seconds), measuredSeconds(byHand?.seconds), goal(trivet?.seconds ?? Number.NaN, 90, ' s')],
        ['longest time without an API', withoutApi(trivet), withoutApi(byHand), ''],
        ...clients.map((client) => [`failed requests: ${client}`, failures(client, trivet), failures(client, byHand), '']),
        ['failed requests of all clients', Number.isNaN(all) ? 'not measured' : String(all), '', goal(all, 0)],
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}
