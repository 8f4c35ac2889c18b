/** Runs `trivet restore` on new fake hosts: up, around the data and keys of a backup. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { noObjects } from '../../../src/components/backup/lost-objects.ts';
import { type Cluster, masters } from '../../../src/model/cluster.ts';
import { restoreOntoNewHosts } from '../../../src/operations/restore/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { adopted, clusterByHand, kubeadmRecords } from '../../fake-host/by-hand-cluster.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { appliedManifest, caCertificate, copyCluster, fakeCluster, markMaster } from '../../fake-host/fake-cluster.ts';
import type { Answer } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { livingCluster, machineIdOf } from '../../fake-host/living-cluster.ts';
import { bind, clusterFile, rehearse, specOf, withoutGates } from '../../fake-host/rehearsal.ts';

const id = '20261218T170000Z';
const directory = await mkdtemp(join(tmpdir(), 'trivet-new-hosts-'));
afterAll(() => rm(directory, { recursive: true }));

/** Plays the programs of a restore. `order`: what they did. */
function restoring(order: string[]): Answer {
  return (argv, machine) => {
    const [program, flags, script = '', name, verb] = argv;
    if (name === 'restore') {
      order.push(`${machine.host.name} ${verb} after ${machine.files.has('/usr/local/bin/etcdctl') ? 'its programs' : 'nothing'}`);
      machine.put('/etc/kubernetes/pki/ca.crt', { content: caCertificate });
      machine.put('/etc/kubernetes/pki/ca.key', { content: 'the key' });
      machine.put('/var/lib/trivet-backup/restored', { content: `${id}\n` });
      return {};
    }
    if (program !== 'sh') return undefined;
    if (script.includes('create secret generic trivet-trial')) return {};
    if (script === `test "$(cat /var/lib/trivet-backup/restored)" = ${id}`) {
      return { code: machine.files.get('/var/lib/trivet-backup/restored')?.content === `${id}\n` ? 0 : 1 };
    }
    // The backup has the records of m1 and m3, which were removed before it was made.
    if (flags === '-ec' && script.includes('delete configmap')) {
      order.push(`readmit ${script.match(/trivet-removed-m\d-\d/g)?.length}`);
      return {};
    }
    if (script.includes('get configmap --ignore-not-found')) return { code: order.some((line) => line.startsWith('readmit')) ? 0 : 1 };
    return undefined;
  };
}

/** On the first control-plane node. */
function restoreOnto(cluster: Cluster, forgotten: readonly string[], members = masters(cluster).slice(0, 1)) {
  const [file] = cluster.openBundle?.manifest.files ?? [];
  if (file === undefined) throw new Error('the bundle is empty');
  const hosts = masters(cluster).slice(0, 1);
  const manifest = {
    ...{ formatVersion: 1 as const, name: '20261218T165003Z-m1', cluster: cluster.name, host: 'm1', at: '2026-12-18T16:50:03Z' },
    ...{ reason: 'timer', revision: 1000, keys: 800, bytes: 20_480, caSha256: 'ca', kubernetesVersion: defaultKubernetesVersion },
  };
  const backup = { path: join(directory, file.path), sha256: file.sha256, bytes: file.bytes, manifest, files: [] };
  return restoreOntoNewHosts({ id, backup, stored: [], members, hosts, forgotten, objects: noObjects, removals: undefined });
}

test('restoreOntoNewHosts: the first node starts with the data and keys of the backup, and the others join it', async () => {
  const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), await fakeBundle(directory));
  const fake = fakeCluster();
  const order: string[] = [];
  const machines = cluster.hosts.map((host) => {
    const machine = kubernetesMachine({ cluster: fake, host, answers: [restoring(order)] });
    machine.put('/etc/machine-id', { content: `${host.name.slice(-1).repeat(32)}\n` });
    return machine;
  });
  // The nodes in the backup: m9 had another name than the new hosts, w9 may still run.
  for (const [index, name] of ['m2', 'm3', 'm9', 'w9'].entries()) {
    const node = {
      podCidr: `10.244.${index}.0/24`,
      labels: { rack: name },
      annotations: {},
      taints: [],
      address: '198.51.100.1',
      machineId: `old-${name}`,
    };
    fake.nodes.set(name, node);
    if (name !== 'w9') markMaster(node);
  }
  const { error } = await rehearse(restoreOnto(cluster, ['m2', 'm3']), cluster, machines);
  expect(error).toBeUndefined();
  expect(order).toEqual(['m1 found after its programs', 'readmit 3']);
  // If the former control-plane nodes boot again, they must not bring back the former cluster.
  expect([...fake.applied].filter((name) => name.startsWith('trivet-removed-'))).toEqual(
    ['m2', 'm3', 'm9'].map((name) => `trivet-removed-${name}-old-${name}`),
  );
  expect(['m2', 'm3'].map((name) => fake.nodes.get(name)?.labels.rack)).toEqual(['m2', 'm3']);
  expect(fake.nodes.delete('w9')).toBe(true);
  expect(fake.kubeadmRuns.filter((line) => line.endsWith(' init'))).toEqual(['m1 init']);
  expect([...fake.members.keys()].toSorted()).toEqual(['m1', 'm2', 'm3']);
  expect([...fake.nodes.keys()].toSorted()).toEqual(['m1', 'm2', 'm3', 'w1']);
  expect((await rehearse(up, cluster, machines)).result?.changed).toBe(0);
});

test('restoreOntoNewHosts: the reinstalled control-plane node of an adopted cluster, and its workers stay as they are', async () => {
  const networking = { dnsDomain: 'cluster.local', podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };
  const records = kubeadmRecords({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
  const fake = clusterByHand(records);
  // As preflight advises: without its mark.
  const text = adopted(records).file.replace('roles: [ master ], adopted: true', 'roles: [ master ]');
  // The decision takes the level from the backup.
  const cluster = bind({ ...specOf(text), security: 'none' }, await fakeBundle(directory));
  const [first] = cluster.hosts;
  if (first === undefined || first.adopted) throw new Error('no new host');
  fake.members.clear();
  fake.founders.length = 0;
  const order: string[] = [];
  const machine = kubernetesMachine({ cluster: fake, host: first, answers: [restoring(order)] });
  machine.put('/etc/machine-id', { content: `${'1'.repeat(32)}\n` });
  // The backup has the user's pod network.
  machine.put(appliedManifest, {});
  const { error, steps } = await rehearse(restoreOnto(cluster, []), cluster, [...fake.machines.values()]);
  expect(error).toBeUndefined();
  expect(order[0]).toBe('m1 found after its programs');
  // With the CA of the backup, which the kubelets of the workers trust.
  expect([fake.founders, [...fake.members.keys()]]).toEqual([[], ['m1']]);
  expect(steps('changed').filter((step) => !step.startsWith('m1 '))).toEqual([]);
});

test('restoreOntoNewHosts: new control-plane nodes of an external etcd get the keys of the backup, and find the cluster there', async () => {
  const members = [1, 2, 3].map((n) => `    - { name: e${n}, address: 192.0.2.3${n}, roles: [etcd] }\n`).join('');
  const text = `${clusterFile({ masters: 2, workers: 1 }).replace('  hosts:\n', '  etcd: external\n  hosts:\n')}${members}`;
  const living = await livingCluster(text, await fakeBundle(directory));
  const { cluster } = living;
  for (const { name } of masters(cluster)) living.reinstall(name);
  const fake = fakeCluster();
  const order: string[] = [];
  const machines = cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host, answers: [restoring(order)] }));
  copyCluster(living.fake, fake);
  for (const { host, put } of machines.slice(0, 2)) put('/etc/machine-id', { content: `${host.name.slice(-1).repeat(32)}\n` });
  const starts = () => machines.slice(3).map(({ units }) => units.get('trivet-etcd.service')?.starts);
  const before = starts();
  const { error } = await rehearse(withoutGates(restoreOnto(cluster, ['m2'], [])), cluster, machines);
  expect(error).toBeUndefined();
  expect(order).toEqual(['m1 found after its programs', 'readmit 2']);
  expect([starts(), fake.etcd.size]).toEqual([before, 3]);
  expect([...fake.nodes.keys()].toSorted()).toEqual(['m1', 'm2', 'w1']);
  expect([...fake.applied]).toContain(`trivet-removed-m2-${machineIdOf('m2')}`);
});
