/** Measures `trivet up` without changes and `trivet status` on four hosts, and the start of the program: `./trivet --help` against `node -e 0`. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { packageRoot } from '../src/local/package-root.ts';
import { labWithCluster, removeLab } from './parts/bench-lab.ts';
import { type Idle, idleTable } from './parts/idle-result.ts';
import { interruptible } from './parts/interruptible.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { timedRun, trivetProgram, trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-idle' },
    bundle: { type: 'string' },
    runs: { type: 'string', default: '5' },
    starts: { type: 'string', default: '20' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '30' },
  },
});
/** Time to settle after the installation. */
const restSeconds = 20;

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const on = await surroundings();
  const help = await starts(Number(values.starts), signal);
  const benchLab = await labWithCluster({ name: values.name, bundle: values.bundle }, signal);
  try {
    await delay(restSeconds * 1000, undefined, { signal });
    const up = await ups(benchLab.clusterFile, Number(values.runs), signal);
    const status: number[] = [];
    while (status.length < up.length) status.push((await trivetSucceeds(['status', '-f', benchLab.clusterFile], signal)).seconds);
    const result = { on, up, status, help };
    await saveResult('idle', result, values.results);
    console.log(idleTable(result));
  } finally {
    await removeLab(benchLab, values.keep);
  }
});

async function ups(clusterFile: string, count: number, signal: AbortSignal): Promise<Idle['up']> {
  const runs: Idle['up'] = [];
  for (let run = 1; run <= count; run++) {
    const { stdout, seconds, memory } = await trivetSucceeds(['up', '-f', clusterFile, '-y', '-o', 'json'], signal);
    const { changed } = z.object({ changed: z.number() }).parse(JSON.parse(stdout));
    console.error(`up ${run}: ${seconds.toFixed(2)} s, ${changed} changes`);
    runs.push({ seconds, changed, memoryMb: memory.own });
  }
  return runs;
}

/** Uses the same Node as ./trivet. Ignores the first start of each, which may bundle, and warms the page cache. */
async function starts(count: number, signal: AbortSignal): Promise<Idle['help']> {
  await trivetSucceeds(['--help'], signal);
  const node = (await readFile(join(packageRoot(), 'dist', '.node'), 'utf8')).trim();
  await timedRun([node, '-e', '0'], signal);
  const help: Idle['help'] = { trivet: [], node: [] };
  for (let run = 0; run < count; run++) {
    help.trivet.push((await timedRun([trivetProgram, '--help'], signal)).seconds);
    help.node.push((await timedRun([node, '-e', '0'], signal)).seconds);
  }
  return help;
}
