/**
 * Measures the installation of three control-plane nodes and a worker on minimal hosts: `trivet up` against by-hand.sh, which does the
 * same on one host after another. Uses a new lab for each run, in alternating order. Both programs end when all nodes are Ready and the VIP
 * answers.
 */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { apiCurl } from '../src/components/kubeadm/api-curl.ts';
import { type BenchLab, freshLab, removeLab } from './parts/bench-lab.ts';
import { type BringUpRun, bringUpTable } from './parts/bring-up-result.ts';
import { runByHand } from './parts/by-hand.ts';
import { writeInstallation } from './parts/by-hand-folder.ts';
import { median } from './parts/figures.ts';
import { interruptible } from './parts/interruptible.ts';
import { apiStatus, onMachine } from './parts/on-machine.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { type TimedRun, timedRun, trivetProgram, trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-up' },
    bundle: { type: 'string' },
    runs: { type: 'string', default: '2' },
    /** Run only `trivet`, `unsecured`, `by hand` or `earlier`. */
    only: { type: 'string' },
    /** Directory with the checkout of an earlier version, to compare with. */
    earlier: { type: 'string' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '60' },
  },
});
/** Time for the hosts to settle after their boot. */
const restSeconds = 10;
const bundle = values.bundle ?? defaultBundlePath();

await interruptible(Number(values['limit-minutes']), async (signal) => {
  await trivetSucceeds(['--version'], signal);
  const on = await surroundings();
  const runs: BringUpRun[] = [];
  for (const [index, peer] of order(Number(values.runs)).entries()) {
    console.error(`run ${index + 1}: ${peer}`);
    runs.push({ run: index + 1, peer, ...(await oneRun(peer, signal)) });
    console.error(`  ${runs.at(-1)?.seconds.toFixed(1)} s`);
    await saveResult('bring-up', { on, runs }, values.results);
  }
  console.log(bringUpTable({ on, runs }));
});

/** Reverses the order every other time, so that none always runs last. */
function order(count: number): readonly BringUpRun['peer'][] {
  const peers = ['by hand', 'unsecured', 'trivet', ...(values.earlier === undefined ? [] : ['earlier' as const])] as const;
  const rounds = Array.from({ length: count }, (_, index) => (index % 2 === 0 ? peers : peers.toReversed()));
  return rounds.flat().filter((peer) => values.only === undefined || peer === values.only);
}

async function oneRun(peer: BringUpRun['peer'], signal: AbortSignal): Promise<Omit<BringUpRun, 'peer' | 'run'>> {
  const benchLab = await freshLab({ name: values.name, bundle }, signal);
  try {
    await delay(restSeconds * 1000, undefined, { signal });
    await warmPageCache(bundle);
    const { clusterFile } = benchLab;
    if (peer === 'unsecured')
      await writeFile(clusterFile, (await readFile(clusterFile, 'utf8')).replace(/^spec:$/m, '$&\n  security: none'));
    const up = (program: string) => timedRun([program, 'up', '-f', benchLab.clusterFile, '-y'], signal);
    const run =
      peer === 'by hand'
        ? await byHand(benchLab, signal)
        : await up(peer !== 'earlier' ? trivetProgram : join(values.earlier ?? '', 'trivet'));
    if (run.code !== 0) throw new Error(`${peer} ended with status ${run.code}:\n${run.stdout}\n${run.stderr}`);
    return {
      seconds: run.seconds,
      ...(await ended(benchLab)),
      memory: run.memory,
      ...(peer !== 'by hand' && { writeMs: await medianWrite(benchLab) }),
    };
  } finally {
    await removeLab(benchLab, values.keep);
  }
}

function byHand({ lab, clusterFile }: BenchLab, signal: AbortSignal): Promise<TimedRun> {
  return runByHand('by-hand.sh', lab.name, { write: (folder) => writeInstallation(folder, lab.name, clusterFile, signal), signal });
}

/** Of Secrets, which are both encrypted and audited: 400 on one connection to each apiserver, so that the place of etcd's leader does not count. */
async function medianWrite({ lab }: BenchLab): Promise<number> {
  const secret = JSON.stringify({ metadata: { generateName: 'bench-' }, stringData: { value: 'x'.repeat(1000) } });
  const url = 'https://192.0.2.1[1-3]:6443/api/v1/namespaces/default/secrets?fieldManager=[1-400]';
  await delay(restSeconds * 1000);
  const times = await onMachine(lab, 'm1', `${apiCurl} -f -o /dev/null -w '%{time_total} ' --json '${secret}' '${url}'`);
  return 1000 * median(times.trim().split(' ').map(Number));
}

/** Checks the resulting cluster. */
async function ended({ lab }: BenchLab): Promise<Pick<BringUpRun, 'readyNodes' | 'endpoint'>> {
  const endpoint = await apiStatus(lab, 'readyz');
  const nodes = await onMachine(lab, 'm1', 'kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes --no-headers');
  return { endpoint, readyNodes: nodes.split('\n').filter((line) => / Ready /.test(line)).length };
}

/** Loads the bundle into the page cache, so that both read it from memory. */
async function warmPageCache(directory: string): Promise<void> {
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) await readFile(join(entry.parentPath, entry.name));
  }
}
