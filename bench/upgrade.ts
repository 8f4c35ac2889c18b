/** Upgrades three control-plane nodes and a worker by one minor while clients use them: by `trivet upgrade`, and by upgrade-by-hand.sh. */

import { parseArgs } from 'node:util';
import { labDown } from '../src/lab/lab-down.ts';
import { etcdImageTag, versionsToBuild } from '../src/versions/versions.ts';
import { lostWrites } from '../test/lab/parts/steady-clients.ts';
import { createOlderCluster, fileOf, startUpgradeClients, type UpgradeLab } from '../test/matrix/upgrade/upgrade-lab.ts';
import { quiet } from './parts/bench-lab.ts';
import { runByHand, writeHosts } from './parts/by-hand.ts';
import { attempt, interruptible } from './parts/interruptible.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';
import { type MeasuredUpgrade, type UpgradeResult, upgradeTable } from './parts/upgrade-result.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-upgrade' },
    from: { type: 'string', default: '1.36' },
    to: { type: 'string', default: '1.37' },
    results: { type: 'string', default: resultsDirectory },
  },
});
const { name } = values;
const wanted: UpgradeLab = { name, minors: [values.from, values.to], variant: { scheme: 'local-care' }, masters: 3, workers: 1 };
const file = fileOf(wanted);
const to = versionsToBuild(values.to);
const upgrade = ['upgrade', values.to, '-f', file, '-y'];
const namespace = 'clients';

const ways = {
  trivet: (signal: AbortSignal) => trivetSucceeds(upgrade, signal),
  byHand: (signal: AbortSignal) =>
    runByHand('upgrade-by-hand.sh', name, {
      write: (folder) => writeHosts(folder, name, file),
      args: [to.kubernetes, etcdImageTag(to.etcd)],
      signal,
    }),
};

await interruptible(70, async (signal) => {
  const result: UpgradeResult = { on: await surroundings(), from: versionsToBuild(values.from).kubernetes, to: to.kubernetes };
  for (const way of ['byHand', 'trivet'] as const) {
    result[way] = await attempt(way, signal, () => measured(way, signal).finally(() => labDown(name, { emit: quiet })));
    await saveResult('upgrade', result, values.results);
  }
  console.log(upgradeTable(result));
});

async function measured(way: keyof typeof ways, signal: AbortSignal): Promise<MeasuredUpgrade> {
  const lab = await createOlderCluster(wanted);
  await trivetSucceeds([...upgrade, '--prepare'], signal);
  const clients = await startUpgradeClients(lab, wanted, namespace);
  await clients.during(way, () => ways[way](signal)).finally(clients.stop);
  const [noticed] = clients.noticed;
  if (noticed === undefined) throw new Error('nothing was measured');
  const { seconds, gapMs, requests, failures, retried } = noticed;
  console.error([...failures, ...retried].join('\n'));
  const lost = await lostWrites(lab, 'm1', await clients.stop(), namespace);
  return { seconds, withoutWritesMs: gapMs.writes, clients: requests, retried: retried.length, lostWrites: lost.length };
}
