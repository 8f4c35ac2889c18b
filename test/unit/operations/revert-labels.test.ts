/** `up --revert-edits` overwrites a label only if its question names it. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { carryOut, largeBundle, largeCluster } from '../../fake-host/large-cluster.ts';

test.each([
  { wholeFile: true, named: ['what was set by hand for labels[disk] on worker-4: hdd'], label: 'ssd' },
  { wholeFile: false, named: [], label: 'hdd' },
])('with the whole file: $wholeFile', async ({ wholeFile, named, label }) => {
  const bundle = await largeBundle(await mkdtemp(join(tmpdir(), 'trivet-revert-')), defaultKubernetesVersion);
  const large = largeCluster([bundle], (_, run) => run());
  const site = large.site(5);
  for (const host of site.cluster.hosts) Object.assign(host, { labels: { disk: 'ssd' } });
  await carryOut(site, await decideUp(site, { drainSeconds: 60 }));
  const labels = () => large.fake.nodes.get('worker-4')?.labels ?? {};
  Object.assign(labels(), { disk: 'hdd' });
  const decision = await decideUp(site, { drainSeconds: 60, wholeFile, addons: { revertEdits: true } });
  await carryOut(site, decision);
  expect([decision.destroys, labels().disk]).toEqual([named, label]);
});
