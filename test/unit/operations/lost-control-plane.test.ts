/** The only control-plane node was reinstalled: its workers still belong to a cluster that is only in a backup. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { refuseEmptyCluster } from '../../../src/operations/up/refuse-empty-cluster.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

const directory = await mkdtemp(join(tmpdir(), 'trivet-lost-'));
afterAll(() => rm(directory, { recursive: true }));

test('refuseEmptyCluster: names the backup instead of creating an empty cluster beside the workers', async () => {
  const { cluster, read, reinstall } = await livingCluster(clusterFile({ masters: 1, workers: 2 }), await fakeBundle(directory));
  await refuseEmptyCluster(cluster, read());
  reinstall('m1');
  await expect(refuseEmptyCluster(cluster, read())).rejects.toMatchObject({
    code: 'PREFLIGHT',
    message: expect.stringContaining('w1, w2 still belong to it'),
    remedy: expect.stringContaining('trivet restore FILE'),
  });
  // A new cluster.
  for (const name of ['w1', 'w2']) reinstall(name);
  await refuseEmptyCluster(cluster, read());
});

test('refuseEmptyCluster: the other control-plane nodes still have the cluster', async () => {
  const { cluster, read, reinstall } = await livingCluster(clusterFile({ masters: 3, workers: 1 }), await fakeBundle(directory));
  reinstall('m1');
  await refuseEmptyCluster(cluster, read());
});
