/** An apiserver that throttles requests, or answers slowly, has not lost its etcd. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterChecks } from '../../../src/health/checks.ts';
import { runChecks } from '../../../src/model/check.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { planRemoval } from '../../../src/operations/members/plan-removal.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';

const file = clusterFile({ masters: 3, workers: 2 });
const throttled = { code: 1, stdout: '==list busy the apiserver throttles requests (status 429)\n', stderr: '' };

async function planWith(busy: readonly string[]) {
  const living = await livingCluster(file, await fakeBundle(await mkdtemp(join(tmpdir(), 'trivet-busy-'))));
  const usual = living.read();
  const read: ReadFact = async (host, fact) =>
    fact.name.startsWith('nodes-at') && busy.includes(host.name) ? fact.parse(throttled) : usual(host, fact);
  return planRemoval(living.cluster, { names: ['w2'], drainSeconds: 60, joining: [] }, read);
}

test('remove asks another apiserver if one is busy, and names no restore if all are', async () => {
  await expect(planWith(['m1'])).resolves.toBeDefined();
  await expect(planWith(['m1', 'm2', 'm3'])).rejects.toMatchObject({
    code: 'KUBERNETES_BUSY',
    remedy: expect.not.stringContaining('restore'),
  });
});

test('status reports a busy apiserver as such, and names no restore if etcd answers late too', async () => {
  const cluster = bind(specOf(file), undefined);
  const read: ReadFact = async (_, fact) => fact.parse(fact.name.startsWith('apiserver-view') ? throttled : { ...throttled, stdout: '' });
  const checks = clusterChecks.filter(({ name }) => name === 'nodes' || name === 'etcd');
  const problems = await runChecks(checks, { cluster, hosts: cluster.hosts, read });
  expect(problems.map(({ message }) => message)).toContain('the nodes were not checked: the apiserver throttles requests (status 429)');
  expect(problems.map(({ remedy }) => remedy).join()).not.toContain('restore');
});
