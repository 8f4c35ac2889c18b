/** One `up` that both changes settings and adds hosts, with its decision and its gates. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';

const bundle = await largeBundle(mkdtempSync(join(tmpdir(), 'trivet-join-')), defaultKubernetesVersion);
const small = largeClusterFile(4).replaceAll(/.*name: m[23].*\n/g, '');
const large = largeClusterFile(5);
const settings = `kubeadm: {kubeletConfiguration: {maxPods: 200}, clusterConfiguration: {apiServer: {extraArgs: [{name: v, value: "2"}]}, etcd: {local: {extraArgs: [{name: log-level, value: warn}]}}}}, $&`;

test.each([
  ['arguments', small, large.replace('version: v', settings), '--v=2'],
  ['the quota of etcd', small, `${large}  etcd: {quota: 4Gi}\n`, '--quota-backend-bytes'],
  ['a higher level of security', `${small}  security: none\n`, `${large}  security: strict\n`, '--kubelet-certificate-authority'],
  ['a lower one', `${small}  security: strict\n`, `${large}  security: standard\n`, '--audit-log-path'],
])('%s, with two more control-plane nodes and a worker', async (_, before, after, argument) => {
  const { fake, siteOfFile } = largeCluster([bundle]);
  const up = async (text: string) => carryOut(siteOfFile(text), await decideUp(siteOfFile(text), { drainSeconds: 60 }));
  await up(before);
  await up(after);
  expect([fake.nodes.size, fake.members.size]).toEqual([5, 3]);
  for (const host of ['m1', 'm3']) {
    const manifests = ['kube-apiserver', 'etcd'].map(
      (name) => fake.machines.get(host)?.files.get(`/etc/kubernetes/manifests/${name}.yaml`)?.content,
    );
    expect(manifests.join()).toContain(argument);
  }
  expect(await up(after)).toMatchObject({ changed: 0 });
});
