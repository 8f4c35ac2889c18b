/**
 * `npm run demo`: four hosts on this computer, a highly available cluster on them, and a drill that powers one off under clients. Run it
 * again at any time: it continues from what is there.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { defaultRelease } from '../src/bundle/bundle-paths.ts';
import { careExecutable } from '../src/bundle/care-executable.ts';
import { cachedImage } from '../src/lab/image.ts';
import { labDirectories } from '../src/lab/lab-directories.ts';
import { readLabFile, requireHost, requireLab } from '../src/lab/lab-file.ts';
import { stateDirectory } from '../src/local/directories.ts';
import { demoBundle } from './demo-bundle.ts';
import { part, partTimes } from './parts.ts';
import { trivet, trivetStatus } from './trivet.ts';

const { values } = parseArgs({ options: { name: { type: 'string', default: 'demo' } } });
const name = values.name;
const file = labDirectories(name).clusterFile;
const kubectl = ['lab', 'ssh', 'm1', '--name', name, '--', 'kubectl', '--kubeconfig', '/etc/kubernetes/admin.conf'];

/** Generous, as four hosts and their clients share this computer. bench/ measures the real budgets. */
const budgets = {
  'new-connections': 10_000,
  'linearizable-reads': 20_000,
  writes: 20_000,
  'reused-connection': 20_000,
  watch: 30_000,
  kubelet: 60_000,
  application: 10_000,
  recover: 300_000,
};

try {
  await demo();
} catch (error) {
  console.log(`\nThe demo did not finish: ${error instanceof Error ? error.message : String(error)}`);
  console.log(`Run it again to continue from here (npm run demo), or remove everything: ./trivet lab down --name ${name}`);
  process.exitCode = 1;
}

async function demo(): Promise<void> {
  // The hosts' root file system is built beside the bundle. `lab up` waits for it, and after a failure tries again and reports the reason.
  void cachedImage({ release: defaultRelease, packages: [] }, { emit: () => undefined }).catch(() => undefined);
  // Likewise the program of the drill's clients.
  void careExecutable().catch(() => undefined);
  const bundle = await part(
    'Offline bundle: Kubernetes and packages',
    'up to 7 min the first time',
    // Another bundle may have come since, with a version that the cluster cannot reach in one step.
    async () => (await readLabFile(name))?.bundle ?? (await demoBundle()),
  );
  await part('Lab: three control-plane nodes and a worker', '2 min the first time, then 15 s', () =>
    trivet(['lab', 'up', '--name', name, '--masters', '3', '--workers', '1', '--vip', '--bundle', bundle]),
  );
  await part('A cluster from one command', '2 to 4 min the first time, then seconds', () => trivet(['up', '-f', file, '-y']));
  await part('An application: three copies behind a node port', '10 s', async () => {
    await trivet([...kubectl, 'apply', '-f', '-'], readFileSync(join(import.meta.dirname, 'hello.yaml'), 'utf8'));
    await trivet([...kubectl, 'rollout', 'status', 'deployment/hello', '--timeout=180s']);
  });
  const url = `http://${requireHost(await requireLab(name), 'w1').address}:30080/`;
  const page = join(stateDirectory(), 'recordings', `${name}.html`);
  const passed = await part('The control-plane node with the VIP loses power', '2 min', () => powerOff(url, page));
  console.log(`\nTimes\n${partTimes().join('\n')}`);
  console.log(`
The time line as a web page: ${page}
The cluster is still up. Look around:
  ./trivet status -f ${file}
  ./trivet lab ssh --name ${name} m1
  ./trivet ${kubectl.join(' ')} get pods -A
  ./trivet lab exec --name ${name} -- curl ${url}
Try another failure:
  ./trivet drill list -f ${file}
  ./trivet drill run apiserver-killed -f ${file}
Remove it:
  ./trivet lab down --name ${name}`);
  if (!passed) process.exitCode = 1;
}

/** Returns false if the drill failed. On a busy computer it may be inconclusive. Throws if it did not run. */
async function powerOff(url: string, page: string): Promise<boolean> {
  rmSync(page, { force: true });
  const flags = Object.entries(budgets).flatMap(([budget, ms]) => ['--budget', `${budget}=${ms}`]);
  const drill = ['drill', 'run', 'machine-power-off', '-f', file, '-y', '--hold', '15', '--half-rate', '--clients-on', 'w1', '--url', url];
  console.log('  The budgets are more generous than the defaults, as four hosts and their clients share this computer.');
  const status = await trivetStatus(...drill, '--html', page, ...flags);
  if (!existsSync(page)) throw new Error('the drill did not run');
  console.log('  The table shows how long no request succeeded. Some requests to the application keep failing after that:');
  console.log('  Kubernetes sends them to the dead replica until its node is NotReady.');
  return status !== 1;
}
