/** What `trivet doctor --fix` leaves alone, on fake hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { addEndpointName, runUnit } from '../../../src/health/doctor/fixes.ts';
import type { Fix, Problem } from '../../../src/model/check.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { safeToFix } from '../../../src/operations/fix.ts';
import { remove } from '../../../src/operations/remove.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

async function living() {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-fix-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return livingCluster(clusterFile({ masters: 3, workers: 1 }), await fakeBundle(directory));
}

const problem = (host: string, fix: Fix): Problem => ({ severity: 'error', check: 'services', host, message: '', remedy: '', fix });

test('safeToFix: does not start the services of a host that was removed while it was off', async () => {
  const { cluster, plan, run, read, powerOff, off } = await living();
  powerOff('m3');
  expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
  off.delete('m3');
  const stopped = ['m3', 'w1'].map((host) => problem(host, runUnit('kubelet.service')));
  expect(await safeToFix(cluster, stopped, read())).toEqual({
    safe: stopped.slice(1),
    explanation: expect.stringMatching(/^m3 was removed from the cluster.*trivet up/),
  });
});

test('safeToFix: refuses to write the name of another endpoint', async () => {
  const { cluster, read } = await living();
  const other = { ...cluster, endpoint: { ...cluster.endpoint, domain: 'api.example.org' } };
  const fixes = (of: typeof cluster) => of.hosts.map((host) => problem(host.name, addEndpointName(of, host)));
  // Fake hosts do not report their endpoint.
  const withServer: ReadFact = async (host, fact) => {
    const found = await read()(host, fact);
    return fact.name.startsWith('endpoint-as-built') ? { ...found, server: { host: cluster.endpoint.domain, port: 6443 } } : found;
  };
  await expect(safeToFix(other, fixes(other), withServer)).rejects.toMatchObject({ code: 'PREFLIGHT' });
  expect((await safeToFix(cluster, fixes(cluster), withServer)).safe).toHaveLength(4);
});
