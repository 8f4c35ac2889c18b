/** What users change in the cluster by hand survives `up` and `remove`; what they change in the cluster file is applied. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { patchedObject } from '../../../src/components/kubeadm-addons/strategic-patch.ts';
import { labelChanges } from '../../../src/components/nodes/label-changes.ts';
import { masterTaint } from '../../../src/components/nodes/node-labels.ts';
import { batchingFactReader } from '../../../src/engine/fact-reader.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import { type Change, fieldLines } from '../../../src/model/change.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { portableClusterFile } from '../../../src/spec/portable-cluster-file.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { appliedManifest, copyCluster, type FakeCluster, fakeCluster } from '../../fake-host/fake-cluster.ts';
import { connectTo } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';

const file = clusterFile({ masters: 3, workers: 1 })
  .replace('roles: [worker]', 'roles: [worker], labels: { disk: ssd }, taints: [{ key: gpu, effect: NoSchedule }]')
  .replace('  hosts:\n', '  network: { cni: { manifest: ./cni.yaml } }\n  hosts:\n');
const manifest = 'kind: ConfigMap\n---\n# The agent.\nkind: DaemonSet\n';
const dns = 'deployment/coredns';

let directory = '';
let bundle: Bundle;
const built = fakeCluster();

function clusterOf(text: string, more: Partial<Cluster> = {}): Cluster {
  const spec = specOf(text);
  return { ...bind(spec, bundle), keptFile: portableClusterFile(spec), podNetworkManifest: manifest, ...more };
}

async function run(fake: FakeCluster, cluster: Cluster, only = ['addons', 'pod-network', 'finish', 'cluster-file']) {
  const machines = cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host }));
  const { error, steps } = await rehearse(up, cluster, machines, only.length === 0 ? {} : { only });
  expect(error).toBeUndefined();
  return steps('changed');
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-drift-'));
  bundle = await fakeBundle(directory);
  await run(built, clusterOf(file), []);
});
afterAll(() => rm(directory, { recursive: true }));

describe.each(['this', 'an earlier'])('a cluster of %s release', (release) => {
  function inUse() {
    const fake = fakeCluster();
    for (const host of clusterOf(file).hosts) kubernetesMachine({ cluster: fake, host });
    copyCluster(built, fake);
    const edit = (target: string, patch: JsonObject) => fake.workloads.set(target, patchedObject(fake.workloads.get(target), patch));
    fake.machines.get('m1')?.put(appliedManifest, { content: 'upgraded' });
    if (release !== 'this') {
      edit(dns, { metadata: { $patch: 'replace' } });
      for (const name of fake.applied) if (name.startsWith('trivet-pod-network')) fake.applied.delete(name);
      for (const node of fake.nodes.values()) delete node.annotations['trivet.dev/applied'];
    }
    const state = () => ({
      workloads: [...fake.workloads].map(([target, { metadata: _, ...spec }]) => [target, spec]),
      nodes: structuredClone([...fake.nodes.values()].map(({ labels, taints }) => ({ labels, taints }))),
      network: fake.machines.get('m1')?.files.get(appliedManifest)?.content,
    });
    return { fake, edit, state };
  }

  test('up reverts nothing, and then has nothing to do', async () => {
    const { fake, edit, state } = inUse();
    edit(dns, { replicas: 6, template: { spec: { affinity: { $patch: 'replace' }, tolerations: [{ operator: 'Exists' }] } } });
    edit('daemonset/kube-proxy', { template: { spec: { $patch: 'replace', containers: [{ name: 'kube-proxy', image: 'own' }] } } });
    Object.assign(fake.nodes.get('w1')?.labels ?? {}, { disk: 'hdd' });
    for (const name of ['m2', 'w1']) fake.nodes.get(name)?.taints.splice(0);
    const before = state();
    await run(fake, clusterOf(file));
    expect(state()).toEqual(before);
    expect(await run(fake, clusterOf(file))).toEqual([]);
  });

  test('a plan tells the labels and taints of the file from those that were edited, which only a revert sets again', async () => {
    const { fake, state } = inUse();
    const [before, read] = [state(), () => batchingFactReader(siteOf(clusterOf(file), connectTo(...fake.machines.values())))];
    const lines = (changes: readonly Change[]) => changes.flatMap(({ hosts, fields = [] }) => `${hosts} ${fields.flatMap(fieldLines)}`);
    Object.assign(fake.nodes.get('w1')?.labels ?? {}, { disk: 'hdd' });
    fake.nodes.get('m2')?.taints.splice(0);
    const { changes, edits } = await labelChanges(clusterOf(file.replace('key: gpu', 'key: fpga, value: a')), read());
    expect(lines(changes)).toEqual(['w1 taints[fpga:NoSchedule]: (none) → a,taints[gpu:NoSchedule]: (set) → (none)']);
    expect(lines(edits)).toEqual([`m2 taints[${masterTaint}]: (none) → (set)`, 'w1 labels[disk]: hdd → ssd']);
    await run(fake, clusterOf(file, { revertsLabels: true }), ['finish']);
    expect([state(), await labelChanges(clusterOf(file), read())]).toEqual([before, { changes: [], edits: [] }]);
  });

  test('a plan claims no new labels while the API is down', async () => {
    const { fake } = inUse();
    fake.members.clear();
    const read = batchingFactReader(siteOf(clusterOf(file), connectTo(...fake.machines.values())));
    expect(await labelChanges(clusterOf(file), read)).toEqual({ changes: [], edits: [] });
  });

  test.each([
    [3, 2],
    [6, 6],
  ])('when a control-plane node has left, %i replicas of DNS become %i, and a changed manifest waits', async (have, wanted) => {
    const { fake, edit, state } = inUse();
    edit(dns, { replicas: have });
    const whole = clusterOf(file, { podNetworkManifest: `${manifest}changed: true\n` });
    const leaving = whole.hosts.slice(2, 3).map((host) => ({ host, state: 'unreachable' as const, drainSeconds: 0 }));
    await run(fake, { ...whole, hosts: whole.hosts.filter(({ name }) => name !== 'm3'), leaving }, ['addons', 'pod-network']);
    expect([fake.workloads.get(dns)?.replicas, state().network]).toEqual([wanted, 'upgraded']);
  });

  test('up applies what has changed in the file, and only that', async () => {
    const { fake, edit, state } = inUse();
    const own = { key: 'own', operator: 'Exists' };
    edit(dns, { replicas: 6, template: { spec: { tolerations: [own] } } });
    const changed = file.replace('  hosts:\n', '  dns: { on: workers }\n  hosts:\n').replace('ssd', 'nvme');
    await run(fake, clusterOf(changed, { podNetworkManifest: manifest.replace('ConfigMap', 'Secret') }));
    const tolerations = [own, { key: 'gpu' }];
    expect(fake.workloads.get(dns)).toMatchObject({ replicas: 6, template: { spec: { tolerations } } });
    expect(JSON.stringify(fake.workloads.get(dns))).toContain('DoesNotExist');
    expect([state().network, fake.nodes.get('w1')?.labels.disk]).toEqual(['kind: Secret\n', 'nvme']);
  });

  test('a DaemonSet coredns of the user stays, and an empty record applies the file again', async () => {
    const { fake, edit } = inUse();
    edit('daemonset/coredns', { template: {} });
    await run(fake, clusterOf(file));
    edit(dns, { replicas: 6, metadata: { annotations: { 'trivet.dev/dns': '' } } });
    await run(fake, clusterOf(file));
    expect([fake.workloads.has('daemonset/coredns'), fake.workloads.get(dns)?.replicas]).toEqual([true, 3]);
  });

  test('a frozen record of DNS opens; that of a newer trivet, or its cluster file, stops up', async () => {
    const { fake, edit } = inUse();
    const cluster = clusterOf(file);
    const withRecord = async (text?: string) => {
      edit(dns, { replicas: 6, metadata: { $patch: 'replace', annotations: text === undefined ? {} : { 'trivet.dev/dns': text } } });
      return (await rehearse(up, cluster, [...fake.machines.values()], { only: ['addons'] })).error;
    };
    const frozen = await readFile(join(import.meta.dirname, '../../releases/cab631b/stored/dns.json'), 'utf8');
    expect([await withRecord(frozen), fake.workloads.get(dns)?.replicas]).toEqual([undefined, 6]);
    expect(await withRecord('{"formatVersion":2}')).toMatchObject({ code: 'NEWER_FORMAT' });
    fake.machines.get('m1')?.put('/var/lib/trivet/cluster.yaml', { content: 'apiVersion: trivet.dev/v1\n' });
    expect(await withRecord()).toMatchObject({ code: 'NEWER_FORMAT' });
  });

  test('replicas that were set by hand stay after the file has asked for the same number, and then for another', async () => {
    const { fake, edit } = inUse();
    edit(dns, { spec: { replicas: 2 } });
    const cluster = clusterOf(file);
    await run(fake, { ...cluster, hosts: cluster.hosts.filter(({ name }) => name !== 'm3') }, ['addons']);
    await run(fake, cluster, ['addons']);
    expect([fake.workloads.get(dns), await run(fake, cluster, ['addons'])]).toMatchObject([{ spec: { replicas: 2 } }, []]);
  });
});
