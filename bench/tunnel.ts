/** Measures TCP between pod networks on two nodes with iperf3: through plain routes and through the tunnel, in turns. */

import { readFile, writeFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { cniPath } from '../src/components/host/cluster-traces.ts';
import { shellProgram } from '../src/components/shell-program.ts';
import { labDown } from '../src/lab/lab-down.ts';
import type { Lab } from '../src/lab/lab-file.ts';
import { labUp } from '../src/lab/lab-up.ts';
import { quote } from '../src/model/quote.ts';
import { withKey } from '../src/spec/edit-endpoint.ts';
import { quiet as emit } from './parts/bench-lab.ts';
import { interruptible } from './parts/interruptible.ts';
import { onMachine } from './parts/on-machine.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';
import { tunnelTable } from './parts/tunnel-result.ts';

const { values } = parseArgs({ options: { results: { type: 'string', default: resultsDirectory } } });
const name = 'bench-tunnel';

await interruptible(20, async (signal) => {
  const shape = { masters: 1, workers: 1, etcd: 0, lb: 0 };
  try {
    const { lab, clusterFile } = await labUp({ name, shape, packages: ['iperf3'], bundle: defaultBundlePath(), emit, signal });
    const gigabits: Record<'auto' | 'always', number[]> = { auto: [], always: [] };
    for (const tunnel of ['auto', 'always', 'always', 'auto'] as const) {
      await writeFile(clusterFile, withKey(await readFile(clusterFile, 'utf8'), 'network', { tunnel }) ?? '');
      await trivetSucceeds(['up', '-f', clusterFile, '-y'], signal);
      for (let run = 0; run < 2; run++) gigabits[tunnel].push(await throughput(lab));
    }
    const result = { on: await surroundings(), routes: gigabits.auto, tunnel: gigabits.always };
    await saveResult('tunnel', result, values.results);
    console.log(tunnelTable(result));
  } finally {
    await labDown(name, { emit });
  }
});

/** In Gbit/s. */
async function throughput(lab: Lab): Promise<number> {
  const program = shellProgram('components/pod-network/as-pod.sh', { cni: cniPath });
  const asPod = (host: string, script: string) =>
    onMachine(lab, host, quote(['unshare', '--net', 'sh', '-c', program, 'as-pod', 'sh', '-c', script]));
  const client = async () => {
    const address = await onMachine(
      lab,
      'm1',
      'until [ -s /run/iperf ]; do sleep 0.1; done; sleep 1; cut -d " " -f 1 /run/iperf; rm /run/iperf',
    );
    return asPod('w1', `iperf3 --json --time 4 --client ${address.trim()}`);
  };
  const [, report] = await Promise.all([asPod('m1', 'hostname -I > /run/iperf; timeout 40 iperf3 --server --one-off'), client()]);
  return JSON.parse(report).end.sum_received.bits_per_second / 1e9;
}
