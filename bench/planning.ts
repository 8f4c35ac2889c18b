/**
 * Measures the planning of `trivet up` for a running cluster of 100 and of 1,000 fake hosts: preflight, the guard, and the plans and checks of
 * all stages. The CPU time of the fakes is subtracted. The heap is what a collection leaves while all plans are held. Needs no lab.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Bundle } from '../src/model/bundle.ts';
import { decideUp } from '../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../src/versions/versions.ts';
import { carryOut, largeBundle, largeCluster } from '../test/fake-host/large-cluster.ts';
import { planningTable } from './parts/planning-result.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';

const { values } = parseArgs({ options: { results: { type: 'string', default: resultsDirectory } } });

setFlagsFromString('--expose-gc');
const collect: () => void = runInNewContext('gc');

const directory = await mkdtemp(join(tmpdir(), 'trivet-planning-'));
try {
  const on = await surroundings();
  const bundle = await largeBundle(directory, defaultKubernetesVersion);
  // Otherwise the compiler's work would count for the small cluster.
  await measure(100, bundle);
  const result = { on, small: await measure(100, bundle), large: await measure(1000, bundle) };
  await saveResult('planning', result, values.results);
  console.log(planningTable(result));
} finally {
  await rm(directory, { recursive: true });
}

async function measure(hosts: number, bundle: Bundle) {
  let excluded = 0;
  const exclude = <T>(work: () => T): T => {
    const start = cpuSeconds();
    const result = work();
    excluded += cpuSeconds() - start;
    return result;
  };
  const { site, copyWorker } = largeCluster([bundle], (_, run) => exclude(run));
  await carryOut(site(4), await decideUp(site(4), { drainSeconds: 60 }));
  copyWorker(hosts);
  const large = site(hosts);
  const heapBefore = heap();
  let heapBytes = 0;
  excluded = 0;
  const start = cpuSeconds();
  await carryOut(large, await decideUp(large, { drainSeconds: 60 }), 'plan', (event) => {
    if (event.kind === 'phase' && event.phase === 'finish' && event.state === 'started') heapBytes = exclude(heap) - heapBefore;
  });
  return { hosts, cpuSeconds: cpuSeconds() - start - excluded, heapBytes };
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

function heap(): number {
  collect();
  return process.memoryUsage().heapUsed;
}
