/** The results of upgrade.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, seconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const measuredSchema = z.object({
  seconds: z.number(),
  withoutWritesMs: z.number(),
  clients: z.record(z.string(), z.object({ requests: z.number(), failed: z.number() })),
  /** Requests that succeeded at the second attempt. */
  retried: z.number(),
  lostWrites: z.number(),
});

export const upgradeSchema = z.object({
  on: environmentSchema,
  from: z.string(),
  to: z.string(),
  trivet: measuredSchema.optional(),
  byHand: measuredSchema.optional(),
});

export type UpgradeResult = z.infer<typeof upgradeSchema>;
export type MeasuredUpgrade = z.infer<typeof measuredSchema>;

export function upgradeTable({ on, from, to, trivet, byHand }: UpgradeResult): string {
  const both = (cell: (one: MeasuredUpgrade) => string) => [trivet, byHand].map((one) => (one === undefined ? 'not measured' : cell(one)));
  const time = trivet?.seconds ?? Number.NaN;
  const rows = [
    ['time', ...both((one) => `${one.seconds} s`), goal(time, 300, ' s')],
    ['ratio', figure(time / (byHand?.seconds ?? Number.NaN), 2), '', ''],
    ...Object.entries(trivet?.clients ?? {}).map(([client, { failed }]) => [
      `failed: ${client}`,
      ...both(({ clients }) => `${clients[client]?.failed} of ${clients[client]?.requests}`),
      goal(failed, 0),
    ]),
    ['succeeded at the second attempt', ...both((one) => String(one.retried)), ''],
    ['longest time without a write', ...both((one) => seconds(one.withoutWritesMs / 1000, 1)), ''],
    ['acknowledged writes lost', ...both((one) => String(one.lostWrites)), goal(trivet?.lostWrites ?? Number.NaN, 0)],
  ];
  return `${markdownTable([`${from} → ${to}`, '`trivet upgrade`', 'documented commands', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
