/** What `trivet doctor --fix` leaves alone, on fake hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runUnit } from '../../../src/health/doctor/fixes.ts';
import type { Fix, Problem } from '../../../src/model/check.ts';
import { decideFix } from '../../../src/operations/fix/decide.ts';
import { remove } from '../../../src/operations/members/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';

async function living() {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-fix-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return livingCluster(clusterFile({ masters: 3, workers: 1 }), await fakeBundle(directory));
}

const problem = (host: string, fix: Fix): Problem => ({ severity: 'error', check: 'services', host, message: '', remedy: '', fix });

test('decideFix: does not start the services of a host that was removed while it was off', async () => {
  const { cluster, plan, run, connect, powerOff, off } = await living();
  powerOff('m3');
  expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
  off.delete('m3');
  const stopped = ['m3', 'w1'].map((host) => problem(host, runUnit('kubelet.service')));
  const { operation, outcome } = await decideFix(siteOf(cluster, connect), stopped);
  expect(operation?.stages[0]?.phases[0]?.hosts(cluster).map(({ name }) => name)).toEqual(['w1']);
  expect(outcome.leftAlone).toMatchObject([{ host: { name: 'm3' }, reason: expect.stringMatching(/^was removed from the cluster/) }]);
});
