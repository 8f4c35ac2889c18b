/**
 * A backup and a restore of an etcd of 2 GB, on a cluster that is in use; needs 30 GB of disk.
 * TRIVET_LAB: an existing cluster with the quota and the thresholds below, which is kept.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, test } from 'vitest';
import { withSettings } from '../../bench/parts/with-settings.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, requireLab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, testBundle, trivetOk } from '../lab/on-lab.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { largeEtcdSuite } from '../lab/parts/full-etcd-suite.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';

const name = process.env.TRIVET_LAB ?? 'largeetcd';
const file = labDirectories(name).clusterFile;
/** All hosts share one disk, so each kubelet sees the copies of all three members: with its usual 15 %, even the worker would evict pods. */
const kubelet = '{evictionHard: {nodefs.available: 2Gi, imagefs.available: 2Gi}, imageGCHighThresholdPercent: 100}';
let lab: Lab;

async function createCluster(): Promise<void> {
  const bundle = await testBundle();
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle, emit });
  // With etcd's free pages, the data may exceed its default quota.
  const text = (await readFile(file, 'utf8')).replace(/^spec:$/m, 'spec:\n  etcd: {topology: stacked, quota: 4Gi}');
  await writeFile(file, withSettings(text, `kubeadm: {kubeletConfiguration: ${kubelet}}`));
  await trivetOk('up', '-f', file, '-y');
}

beforeAll(async () => {
  if (process.env.TRIVET_LAB === undefined) await createCluster();
  lab = await requireLab(name);
  await fill(name);
}, 60 * 60_000);

if (process.env.TRIVET_LAB === undefined) endLabAfterAll(name, file);

largeEtcdSuite({
  step: (what, work, losses) => test(what, { timeout: 45 * 60_000 }, () => harmingNothing(name, work, losses)),
  cluster: () => ({ lab, file }),
});
