/** The figures of test/matrix/load.test.ts, by scheme, and their tables. */

import { z } from 'zod';
import { figure, goal, markdownTable, seconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const writes = z.object({ writes: z.number(), failed: z.number(), p99Ms: z.number() });

const scheme = z
  .object({
    /** Per cent of one core, by unit, on all hosts together. */
    idle: z.record(z.string(), z.number()),
    latency: z.object({ quiet: writes, loaded: writes, keyOff: writes }),
    /** The longest gap of new connections, in seconds. */
    powerOff: z.object({ quiet: z.number(), loaded: z.number() }),
    drills: z.record(z.string(), writes.extend({ seconds: z.number(), result: z.string() })),
  })
  .partial()
  .extend({ on: environmentSchema });

export const loadSchema = z.record(z.string(), scheme);

export function loadTable(result: z.infer<typeof loadSchema>): string {
  const all = Object.entries(result);
  const ratio = (value: number, baseline: number, limit: number): readonly string[] => [
    figure(value / baseline, 2),
    goal(value / baseline, limit),
  ];
  const shown = ({ writes: count, failed, p99Ms }: z.infer<typeof writes>): string =>
    `${figure(p99Ms, 0, ' ms')}, ${failed} of ${count} failed`;
  const pairs = all.flatMap(([name, { idle, latency, powerOff }]) => {
    const { kubelet = Number.NaN, ...own } = idle ?? {};
    const daemons = Object.values(own).reduce((sum, one) => sum + one, 0);
    const most = name.startsWith('local-') ? 1 : 0.5;
    return [
      ...(latency
        ? [
            [
              name,
              'p99 of writes',
              shown(latency.loaded),
              `quiet: ${shown(latency.quiet)}`,
              ...ratio(latency.loaded.p99Ms, latency.quiet.p99Ms, 2),
            ],
            [name, 'the same with the key off', shown(latency.keyOff), '', figure(latency.keyOff.p99Ms / latency.quiet.p99Ms, 2), '–'],
          ]
        : []),
      ...(powerOff
        ? [
            [
              name,
              'gap after a power-off',
              seconds(powerOff.loaded),
              `quiet: ${seconds(powerOff.quiet)}`,
              ...ratio(powerOff.loaded, powerOff.quiet, 2),
            ],
          ]
        : []),
      ...(idle
        ? [[name, 'idle daemons', figure(daemons, 1, ' %'), `kubelets: ${figure(kubelet, 1, ' %')}`, ...ratio(daemons, kubelet, most)]]
        : []),
    ];
  });
  const drills = all.flatMap(([name, { drills: own = {} }]) =>
    Object.entries(own).map(([drill, one]) => [
      name,
      drill,
      `${one.seconds} s`,
      shown(one),
      one.result === 'pass' ? 'pass' : `**${one.result}**`,
    ]),
  );
  return [
    markdownTable(['scheme', '', 'measured', 'in the same run', 'ratio', 'goal'], pairs),
    '',
    ...(drills.length > 0 ? [markdownTable(['scheme', 'drill', 'duration', 'writes: p99', 'verdict'], drills), ''] : []),
    ...new Set(all.map(([, { on }]) => describeEnvironment(on))),
  ].join('\n');
}
