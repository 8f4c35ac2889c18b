/** The results of care-idle.ts and their table. */

import { z } from 'zod';
import { figure, markdownTable, worst } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const careIdleNodeSchema = z.object({
  node: z.string(),
  /** Percent of one core, with co-processes. */
  cpuPercent: z.number(),
  /** TCP connections opened by all programs of the node. */
  connectionsPerSecond: z.number(),
  residentMb: z.number(),
  /** The part of residentMb that is not mapped from the executable. */
  ownMb: z.number(),
  /** Resident memory of co-processes. */
  besideMb: z.number(),
});

export const careIdleSchema = z.object({
  on: environmentSchema,
  /** local-care/nft */
  variant: z.string(),
  seconds: z.number(),
  nodes: z.array(careIdleNodeSchema),
});

export type CareIdleNode = Readonly<z.infer<typeof careIdleNodeSchema>>;
export type CareIdle = Readonly<z.infer<typeof careIdleSchema>>;

export function careIdleTable({ on, variant, seconds, nodes }: CareIdle): string {
  return [
    markdownTable(
      [`idle cluster, ${variant}, ${seconds} s`, 'of one core', 'new connections a second', 'resident', 'its own', 'co-processes'],
      nodes.map(({ node, cpuPercent, connectionsPerSecond, residentMb, ownMb, besideMb }) => [
        node,
        figure(cpuPercent, 2, ' %'),
        figure(connectionsPerSecond, 1),
        ...[residentMb, ownMb, besideMb].map((megabytes) => figure(megabytes, 1, ' MB')),
      ]),
    ),
    '',
    `Of one core, the worst node: ${figure(worst(nodes.map(({ cpuPercent }) => cpuPercent)), 2, ' %')}.`,
    '',
    describeEnvironment(on),
  ].join('\n');
}
