/** An operation waits for the nodes that it has changed or joined, and only warns of others. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readySteps } from '../../../src/components/nodes/awaited-nodes.ts';
import { nodeOf } from '../../../src/components/nodes/cluster-nodes.ts';
import { runOperation } from '../../../src/engine/run-operation.ts';
import type { Check } from '../../../src/model/check.ts';
import { decideRemove } from '../../../src/operations/members/decide-remove.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { fakeHost } from '../../fake-host/fake-machine.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';
import { bind, specOf } from '../../fake-host/rehearsal.ts';

async function withStoppedKubelet() {
  const bundle = await largeBundle(await mkdtemp(join(tmpdir(), 'trivet-unrelated-')), defaultKubernetesVersion);
  const large = largeCluster([bundle], (_, run) => run());
  const site = large.site(5);
  await carryOut(site, await decideUp(site, { drainSeconds: 60 }));
  Object.assign(large.fake.machines.get('worker-4')?.units.get('kubelet.service') ?? {}, { active: false });
  return { ...large, site };
}

test('remove completes at once beside a node that is not Ready, and warns of it', async () => {
  const { site, powerOff, fake } = await withStoppedKubelet();
  powerOff('worker-5');
  const decision = await decideRemove(site, { names: ['worker-5'], drainSeconds: 60 });
  const problem = { severity: 'error', check: 'endpoint', host: 'worker-4', message: 'no answer', remedy: '' } as const;
  const settled: readonly Check[] = [{ name: 'endpoint', run: async () => [problem] }];
  const { seconds } = await carryOut(site, { ...decision, operation: decision.operation && { ...decision.operation, settled } });
  expect([seconds, fake.nodes.has('worker-5')]).toEqual([0, false]);
  expect(site.warnings).toContain('worker-4 is not Ready, and this run does not wait for it: kubectl describe node worker-4');
});

test('up waits for a node whose runtime it has started', async () => {
  const { site, fake } = await withStoppedKubelet();
  Object.assign(fake.machines.get('worker-4')?.units.get('containerd.service') ?? {}, { active: false });
  const operation = { ...up, stages: up.stages.filter(({ phases }) => phases.some(({ name }) => name === 'runtime' || name === 'finish')) };
  await expect(runOperation({ ...site, operation, mode: 'apply', operator: '' })).rejects.toThrow('wait until worker-4 is Ready');
});

test('readySteps waits for a node that an interrupted run has joined, but not while hosts only leave', () => {
  const cluster = bind(specOf(largeClusterFile(6)), undefined);
  const node = (name: string, status: string, seconds: number) =>
    nodeOf({
      metadata: { name, creationTimestamp: new Date(0).toISOString() },
      status: { conditions: [{ type: 'Ready', status, lastTransitionTime: new Date(seconds * 1000).toISOString() }] },
    });
  const known = [...['m1', 'm2', 'm3'].map((name) => node(name, 'True', 5)), node('worker-4', 'False', 0), node('worker-5', 'False', 900)];
  const input = { cluster, host: fakeHost('m1'), read: () => expect.unreachable() };
  expect(readySteps(input, known, true)).toMatchObject([{ title: 'wait until 2 nodes are Ready', leavesOut: [{ host: 'worker-5' }] }]);
  expect(readySteps(input, known, false)).toMatchObject([{ action: { argv: ['true'] }, leavesOut: { length: 3 } }]);
});
