/** The results of care-start.ts and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds, worst } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const careStartSchema = z.object({
  on: environmentSchema,
  executable: z.object({ bytes: z.number(), sha256: z.string() }),
  /** Seconds, measured in turn. daemon: until its first log line, after it has run three small programs to find other data planes. */
  starts: z.object({
    node: z.array(z.number()),
    careVersion: z.array(z.number()),
    daemon: z.array(z.number()),
    version: z.array(z.number()),
    help: z.array(z.number()),
  }),
});

export type CareStart = z.infer<typeof careStartSchema>;

const limit = 2.2;

export function careStartTable({ on, executable, starts }: CareStart): string {
  const row = (name: string, times: readonly number[], limited: boolean): readonly string[] => {
    const ratio = median(times) / median(starts.node);
    return [
      name,
      String(times.length),
      seconds(median(times), 3),
      seconds(worst(times), 3),
      figure(ratio, 2),
      limited ? goal(ratio, limit) : '',
    ];
  };
  return [
    markdownTable(
      ['start', 'runs', 'median', 'worst', 'ratio to node', 'goal'],
      [
        row('`node -e 0`', starts.node, false),
        row('`trivet care --version`', starts.careVersion, true),
        row('`trivet care …` until its first check', starts.daemon, false),
        row('`trivet --version`', starts.version, false),
        row('`./trivet --help` in a checkout', starts.help, true),
      ],
    ),
    '',
    `The executable has ${Math.round(executable.bytes / 1e6)} MB. ${describeEnvironment(on)}`,
  ].join('\n');
}
