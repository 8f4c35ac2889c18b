/** Measures `npm run demo` from empty caches, on a computer that does not reach the official servers. */

import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { verifyBundle } from '../src/bundle/verify-bundle.ts';
import { labDown } from '../src/lab/lab-down.ts';
import { readLabFile } from '../src/lab/lab-file.ts';
import { packageRoot } from '../src/local/package-root.ts';
import { runLocal } from '../src/local/run-local.ts';
import { emit } from '../test/lab/on-lab.ts';
import { largeScratch } from '../test/lab/parts/own-releases.ts';
import { type DemoResult, demoTable, partsIn } from './parts/demo-result.ts';
import { interruptible } from './parts/interruptible.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-demo' },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '45' },
  },
});
const { name } = values;

await interruptible(Number(values['limit-minutes']), async (signal) => {
  if ((await readLabFile(name)) !== undefined) throw new Error(`the demo needs a new lab: ./trivet lab down --name ${name}`);
  const on = await surroundings();
  const scratch = largeScratch();
  try {
    const result = { on, ...(await runDemo(join(scratch, 'cache'), signal)) };
    await saveResult('demo', result, values.results);
    console.log(demoTable(result));
    if (result.drillFailed) process.exitCode = 1;
  } finally {
    // The root file system of its hosts is in the scratch directory.
    await labDown(name, { emit });
    await rm(scratch, { recursive: true });
  }
});

/** Throws if the demo does not reach its end. */
async function runDemo(cache: string, signal: AbortSignal): Promise<Omit<DemoResult, 'on'>> {
  const env = {
    XDG_CACHE_HOME: cache,
    GOMODCACHE: join(cache, 'go-modules'),
    GOCACHE: join(cache, 'go-build'),
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
  };
  const started = performance.now();
  const { code, stdout } = await runLocal(['npm', 'run', 'demo', '--', '--name', name], {
    cwd: packageRoot(),
    env,
    signal,
    onLine: console.error,
  });
  const seconds = (performance.now() - started) / 1000;
  const parts = partsIn(stdout);
  if (parts.length === 0) throw new Error(`the demo did not finish (exit ${code} after ${seconds.toFixed(0)} s); see its output above`);
  const { files } = await verifyBundle((await readLabFile(name))?.bundle ?? '');
  return { seconds, parts, drillFailed: code !== 0, bundleMegabytes: files.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6 };
}
