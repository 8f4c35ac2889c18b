/**
 * Measures what the safe defaults cost: bring-up, the loss of a control-plane node and that of a worker, beside an earlier release, each on a new
 * lab with the file that `init` writes. Today's drill measures both.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { cacheDirectory } from '../src/local/directories.ts';
import { type BenchLab, freshLab, removeLab } from './parts/bench-lab.ts';
import { gapSeconds } from './parts/clients-schema.ts';
import { untilHealthy } from './parts/cluster-state.ts';
import { type DefaultsRun, defaultsTable } from './parts/defaults-result.ts';
import { failoverTrial } from './parts/failover-trial.ts';
import { interruptible } from './parts/interruptible.ts';
import { saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { timedRun, trivetProgram, trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-defaults' },
    /** Directory with the checkout of the earlier release. */
    earlier: { type: 'string' },
    /** On each cluster; etcd's leader is the victim in every other one. */
    trials: { type: 'string', default: '4' },
    /** How often the worker dies on each. */
    workers: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '2' },
    'limit-minutes': { type: 'string', default: '60' },
  },
});
if (values.earlier === undefined) throw new Error('name the checkout of an earlier release: --earlier DIRECTORY');
const programs = { earlier: join(values.earlier, 'trivet'), today: trivetProgram, without: trivetProgram };
const without = '  backup: { every: never }\n  addons: [{ name: network-policy, enforce: false }]';

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const on = await surroundings();
  const runs: DefaultsRun[] = [];
  // It does not open today's bundle.
  const earlierBundle = join(cacheDirectory(), 'bundles', 'of-earlier-release');
  const made = await timedRun([programs.earlier, 'bundle', 'create', '--from', 'source', '--output', earlierBundle], signal);
  if (made.code !== 0) throw new Error(made.stderr);
  const peers = ['earlier', 'today', 'without'] as const;
  const rounds = Array.from({ length: Number(values.rounds) }, (_, index) => (index % 2 === 0 ? peers : peers.toReversed()));
  for (const peer of rounds.flat()) {
    const benchLab = await freshLab({ name: values.name, vip: false, bundle: peer === 'earlier' ? earlierBundle : undefined }, signal);
    runs.push(await measure(peer, benchLab, signal).finally(() => removeLab(benchLab, false)));
    console.error(JSON.stringify(runs.at(-1)));
    await saveResult('defaults', { on, runs });
  }
  console.log(defaultsTable({ on, runs }));
});

async function measure(peer: DefaultsRun['peer'], { lab, clusterFile }: BenchLab, signal: AbortSignal): Promise<DefaultsRun> {
  if (peer === 'without') await writeFile(clusterFile, (await readFile(clusterFile, 'utf8')).replace(/^spec:$/m, `$&\n${without}`));
  // Builds the program for the hosts, which happens only once on a computer.
  await timedRun([programs[peer], 'plan', '-f', clusterFile], signal);
  const { code, stderr, seconds } = await timedRun([programs[peer], 'up', '-f', clusterFile, '-y'], signal);
  if (code !== 0) throw new Error(`${peer} ended with status ${code}:\n${stderr}`);
  if (peer === 'without') return { peer, seconds, trials: [] };
  // A drill needs a healthy cluster, and so a backup.
  if (peer === 'earlier') await trivetSucceeds(['backup', 'now', '-f', clusterFile], signal);
  const trials = [];
  for (let trial = 1; trial <= Number(values.trials); trial++) {
    const input = { lab, clusterFile, variant: { scheme: 'local-care' }, set: { name: peer, fault: 'master' }, trial, signal } as const;
    const { clients, writes, leaderThere, lost = Number.NaN } = await failoverTrial(input);
    trials.push({ leaderThere, lost, connections: gapSeconds(clients, 'new connections'), writes });
  }
  const replaced = [];
  for (let trial = 0; trial < Number(values.workers); trial++) replaced.push(await replacement(clusterFile, signal));
  return { peer, seconds, trials, replaced };
}

/** The seconds from the power-off of the worker until its Deployment has all replicas again. */
async function replacement(clusterFile: string, signal: AbortSignal): Promise<number> {
  await untilHealthy(clusterFile, 3, { deadlineSeconds: 300, settleSeconds: 0, signal });
  const drill = ['drill', 'run', 'machine-power-off', '--victim', 'w1', '--application', '--hold', '45', '-y', '-o', 'json'];
  const { stdout } = await timedRun([trivetProgram, ...drill, '-f', clusterFile], signal);
  const row = z.object({ application: z.object({ replicas: z.object({ backMs: z.number() }) }) });
  return z.object({ drills: z.tuple([row]) }).parse(JSON.parse(stdout)).drills[0].application.replicas.backMs / 1000;
}
