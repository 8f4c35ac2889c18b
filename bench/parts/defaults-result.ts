/** The results of defaults.ts and their table. Times are in seconds. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const runSchema = z.object({
  /** without: today's trivet, with neither backups nor NetworkPolicies. */
  peer: z.enum(['earlier', 'today', 'without']),
  /** Of `up`. */
  seconds: z.number(),
  trials: z.array(z.object({ leaderThere: z.boolean(), lost: z.number(), connections: z.number(), writes: z.number() })),
  replaced: z.array(z.number()).optional(),
});

export const defaultsSchema = z.object({ on: environmentSchema, runs: z.array(runSchema) });

export type DefaultsRun = z.infer<typeof runSchema>;

export function defaultsTable({ on, runs }: z.infer<typeof defaultsSchema>): string {
  const row = (what: string, other: DefaultsRun['peer'], limit: number, values: (run: DefaultsRun) => readonly number[] | number) => {
    const [now = [], before = []] = ['today', other].map((peer) => runs.filter((run) => run.peer === peer).flatMap(values));
    const digits = median(now) < 10 ? 2 : 1;
    const cell = (all: readonly number[]) =>
      `${seconds(median(all), digits)} (${figure(Math.min(...all), digits)}–${figure(Math.max(...all), digits)})`;
    const ratio = median(now) / median(before);
    return [what, String(now.length), cell(now), cell(before), figure(ratio, 2), goal(Number(ratio.toFixed(2)), limit)];
  };
  const writes = (leader: boolean) => (run: DefaultsRun) => run.trials.flatMap((one) => (one.leaderThere === leader ? one.writes : []));
  const rows = [
    row('a control-plane node dies: no new connection for', 'earlier', 1.1, ({ trials }) => trials.map((one) => one.connections)),
    row('no write for', 'earlier', 1.1, writes(false)),
    row("the same if it was etcd's leader", 'earlier', 1.1, writes(true)),
    row("a worker dies: its Deployment's pod is replaced after", 'earlier', 1, ({ replaced = [] }) => replaced),
    row('`trivet up`', 'earlier', 1.1, (run) => run.seconds),
    row('the same, beside a file without backups and policies', 'without', 1.1, (run) => run.seconds),
  ];
  const lost = runs.flatMap(({ trials }) => trials).reduce((sum, trial) => sum + trial.lost, 0);
  const table = markdownTable(['median (range)', 'runs of each', 'today', '0.3.0', 'ratio', 'goal'], rows);
  return `${table}\n\nAcknowledged writes that were lost: ${lost}.\n${describeEnvironment(on)}`;
}
