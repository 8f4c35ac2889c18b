/** Measures what the guard adds to a command: the decision of an operation with and without it, in turns, on a filled cluster of four hosts. */

import { parseArgs } from 'node:util';
import { withCluster } from '../src/cli/with-cluster.ts';
import { batchingFactReader } from '../src/engine/fact-reader.ts';
import type { Site } from '../src/operations/decision.ts';
import { guarded, type Propose } from '../src/operations/guard/guard.ts';
import { proposeRemove } from '../src/operations/members/decide-remove.ts';
import { proposeReplace } from '../src/operations/members/decide-replace.ts';
import { proposeUp } from '../src/operations/up/decide.ts';
import { labWithCluster, removeLab } from './parts/bench-lab.ts';
import { guardTable } from './parts/in-use-results.ts';
import { interruptible } from './parts/interruptible.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-guard' },
    bundle: { type: 'string' },
    runs: { type: 'string', default: '7' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '20' },
  },
});

const drainSeconds = 300;

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const benchLab = await labWithCluster({ name: values.name, bundle: values.bundle }, signal);
  try {
    await trivetSucceeds(['lab', 'fill', '--name', values.name], signal);
    const on = await surroundings();
    const commands = await withCluster({ file: benchLab.clusterFile }, { bundle: true, everyHost: true }, async (site) => [
      { command: 'up', ...(await compare(site, proposeUp, { drainSeconds }, { preflight: true })) },
      { command: 'remove m3', ...(await compare(site, proposeRemove, { names: ['m3'], drainSeconds })) },
      { command: 'replace m3', ...(await compare(site, proposeReplace, { old: 'm3', by: undefined, drainSeconds })) },
    ]);
    await saveResult('guard', { on, commands }, values.results);
    console.log(guardTable({ on, commands }));
  } finally {
    await removeLab(benchLab, values.keep);
  }
});

async function compare<Request, Outcome, Next>(site: Site, propose: Propose<Request, Outcome, Next>, request: Request, options = {}) {
  const timed = async (work: () => Promise<unknown>) => {
    const start = performance.now();
    await work();
    return (performance.now() - start) / 1000;
  };
  const times: Record<'without' | 'guarded', number[]> = { without: [], guarded: [] };
  for (let run = 1; run <= Number(values.runs); run++) {
    times.without.push(await timed(() => propose(site, request, batchingFactReader(site))));
    times.guarded.push(await timed(() => guarded(propose, options)(site, request)));
  }
  return times;
}
