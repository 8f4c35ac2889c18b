/** The ConfigMaps that a release has left in a cluster open whole, and those of a later one are named as such. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hostCapacity } from '../../src/components/host/capacity.ts';
import { restoreLabels } from '../../src/components/kept-labels/kept-labels.ts';
import { kubernetesState } from '../../src/components/kubeadm/kubernetes-state.ts';
import { manifestSteps } from '../../src/components/pod-network/network-manifest.ts';
import type { Fact } from '../../src/model/fact.ts';
import type { Host } from '../../src/model/host.ts';
import type { PlanInput } from '../../src/model/phase.ts';
import { clusterFile, specOf } from '../fake-host/rehearsal.ts';

const sample = (path: string) => JSON.parse(readFileSync(join(import.meta.dirname, '../releases', path), 'utf8'));
const keptNode = sample('7d617bd/stored/kept-node.json');
const podNetwork = sample('cd07cd1/stored/pod-network.json');
const appliedManifest = 'kind: ConfigMap\n---\n# The agent.\nkind: DaemonSet\n';

/** m1 runs a cluster with this ConfigMap, and w1 is about to join. */
function inputWith(record: object, podNetworkManifest = appliedManifest) {
  const spec = specOf(clusterFile({ masters: 1, workers: 1 }));
  const read = async (host: Host, fact: Fact<unknown>) =>
    fact === kubernetesState
      ? { completed: host.name === 'm1' }
      : fact === hostCapacity
        ? { processors: 4, memoryBytes: 2048, disks: [{ totalBytes: 99 }] }
        : { kind: 'listed', items: [record] };
  return { cluster: { ...spec, podNetworkManifest }, host: spec.hosts[0], read } as unknown as PlanInput;
}

test('a kept node is registered as it was recorded, with room for its static pods', async () => {
  const [step] = await restoreLabels.plan(inputWith(keptNode));
  if (step?.action.kind !== 'request') return expect.fail('nothing restores the node');
  const writes: string[][] = [];
  const read = async (_: Host, { name, argv, stdin }: Fact<unknown>) => {
    if (name.startsWith('api-write')) return void writes.push([argv.slice(-2).join(' '), String(stdin)]);
    return { kind: 'listed', items: name.includes('/configmaps') ? [keptNode] : [] };
  };
  expect(await step.action.lacks(read as PlanInput['read'], true)).toBeUndefined();
  expect(writes.map(([request]) => request)).toEqual([
    'POST /api/v1/nodes',
    'PATCH /api/v1/nodes/w1/status',
    'DELETE /api/v1/namespaces/kube-system/configmaps/trivet-node-w1',
  ]);
  const [node, patch] = writes.map(([, body = '']) => JSON.parse(body));
  expect(node).toEqual(JSON.parse(keptNode.data.node));
  expect(patch.status.allocatable).toEqual({ cpu: '4', memory: '2048', 'ephemeral-storage': '99', pods: '110' });
});

test('the recorded objects of a pod network are not applied again', async () => {
  const [step] = await manifestSteps(inputWith(podNetwork, `${appliedManifest}---\nkind: Secret\n`));
  expect(step).toMatchObject({ id: 'pod-network/apply', action: { stdin: 'kind: Secret\n' } });
});

test.each([
  [keptNode, restoreLabels.plan],
  [podNetwork, manifestSteps],
])('the record $metadata.name of a newer trivet is refused', async (record, plan) => {
  await expect(plan(inputWith({ ...record, data: { formatVersion: '2' } }))).rejects.toMatchObject({ code: 'NEWER_FORMAT' });
});
