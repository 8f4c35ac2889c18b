/** The results of bring-up.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds, worst } from './figures.ts';
import { peakMemorySchema } from './peak-memory.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const bringUpSchema = z.object({
  on: environmentSchema,
  runs: z.array(
    z.object({
      peer: z.enum(['trivet', 'unsecured', 'by hand', 'earlier']),
      /** Number of the run, from 1. */
      run: z.number(),
      seconds: z.number(),
      /** After its end: Ready nodes, and the HTTP status of /readyz at the VIP. */
      readyNodes: z.number(),
      endpoint: z.number(),
      writeMs: z.number().optional(),
      memory: peakMemorySchema,
    }),
  ),
});

export type BringUp = z.infer<typeof bringUpSchema>;
export type BringUpRun = BringUp['runs'][number];

export function bringUpTable({ on, runs }: BringUp): string {
  const of = (peer: BringUpRun['peer']) => runs.filter((run) => run.peer === peer);
  const times = (peer: BringUpRun['peer']) => of(peer).map((run) => run.seconds);
  const ratio = median(times('trivet')) / median(times('by hand'));
  const toEarlier = median(times('trivet')) / median(times('earlier'));
  const toUnsecured = median(times('trivet')) / median(times('unsecured'));
  const write = (peer: BringUpRun['peer']): number => median(of(peer).flatMap(({ writeMs }) => writeMs ?? []));
  const slower = write('trivet') / write('unsecured');
  const complete = runs.every((run) => run.readyNodes === 4 && run.endpoint === 200);
  const own = worst(of('trivet').map((run) => run.memory.own));
  const withSsh = worst(of('trivet').map((run) => run.memory.withSsh));
  const row = (peer: BringUpRun['peer'], name: string) => [
    name,
    times(peer)
      .map((time) => seconds(time, 1))
      .join(', '),
    seconds(median(times(peer)), 1),
    '',
  ];
  return [
    markdownTable(
      ['installation of 3 control-plane nodes and 1 worker', 'runs', 'median', 'goal'],
      [
        row('by hand', 'by-hand.sh'),
        row('trivet', '`trivet up`'),
        ['ratio', '', figure(ratio, 2), goal(ratio, 0.65)],
        row('unsecured', 'with `security: none`'),
        ['the default level, to that', '', figure(toUnsecured, 2), goal(toUnsecured, 1.05)],
        [
          'their median write afterwards',
          `${figure(write('trivet'), 2)} and ${figure(write('unsecured'), 2, ' ms')}`,
          figure(slower, 2),
          goal(slower, 1.1),
        ],
        ...(of('earlier').length === 0
          ? []
          : [row('earlier', 'an earlier `trivet up`'), ['ratio to it', '', figure(toEarlier, 2), goal(toEarlier, 1)]]),
        ['peak memory of `trivet up`', '', figure(own, 0, ' MB'), goal(own, 200, ' MB')],
        ['the same with its ssh processes', '', figure(withSsh, 0, ' MB'), ''],
      ],
    ),
    '',
    `Order: ${runs.map((run) => run.peer).join(', ')}. ${complete ? 'Each ended with four Ready nodes and a VIP that answers.' : '**Not every run ended with four Ready nodes and a VIP that answers.**'}`,
    describeEnvironment(on),
  ].join('\n');
}
