/** Describes the environment of a measurement. */

import { cpus, loadavg, release, totalmem } from 'node:os';
import { z } from 'zod';
import { packageRoot } from '../../src/local/package-root.ts';
import { runLocal } from '../../src/local/run-local.ts';

export const environmentSchema = z.object({
  date: z.string(),
  cores: z.number(),
  processor: z.string(),
  memoryGiB: z.number(),
  kernel: z.string(),
  node: z.string(),
  /** The git commit, followed by `+` if there were uncommitted changes. */
  commit: z.string(),
  /** Load average over the last minute before the measurement. */
  load: z.number(),
});

export type Surroundings = z.infer<typeof environmentSchema>;

export async function surroundings(): Promise<Surroundings> {
  const git = async (...args: readonly string[]) => (await runLocal(['git', '-C', packageRoot(), ...args])).stdout.trim();
  const changes = await git('status', '--porcelain', '--', 'src', 'bench', 'launcher', 'test', 'trivet', ':!bench/results');
  const [one = 0] = loadavg();
  return {
    date: new Date().toISOString(),
    cores: cpus().length,
    processor: cpus()[0]?.model.trim() ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    node: process.version,
    commit: `${await git('rev-parse', '--short', 'HEAD')}${changes === '' ? '' : '+'}`,
    load: Number(one.toFixed(2)),
  };
}

/** Returns a line to print below a table. The rest stays in the result's file. */
export function describeEnvironment(on: Surroundings): string {
  return `Commit ${on.commit}, ${on.cores} cores (${on.processor}).`;
}
