/** Runs trivet's operations on a living cluster that kubeadm created without trivet. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { factReader } from '../../../src/engine/fact-reader.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import { tlsServerName } from '../../../src/model/cluster.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { planRemoval } from '../../../src/operations/members/plan-removal.ts';
import { remove, replace } from '../../../src/operations/members/stages.ts';
import { renumberedHosts } from '../../../src/operations/renumber/renumbered-hosts.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { withAddress, withoutAdopted } from '../../../src/spec/edit-hosts.ts';
import { adopted, clusterByHand, kubeadmRecords } from '../../fake-host/by-hand-cluster.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { connectTo } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, rehearse, specOf, visible, withoutGates } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-adopt-'));
  bundle = await fakeBundle(directory, 'v1.34.4');
});
afterAll(() => rm(directory, { recursive: true }));

const networking = { dnsDomain: 'cluster.local', podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };

function adoption(configuration: JsonObject) {
  const records = kubeadmRecords(configuration);
  const fake = clusterByHand(records);
  const { file } = adopted(records);
  const run = async (text: string, mode: 'plan' | 'apply' = 'apply') => {
    const cluster = bind(specOf(text), bundle);
    const machines = cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host }));
    return rehearse(withoutGates(up), cluster, machines, { mode });
  };
  const leave = async (name: string, text = file) => {
    const signal = new AbortController().signal;
    const read = factReader({ connect: connectTo(...fake.machines.values()), mode: 'apply', signal });
    const { cluster } = await planRemoval(bind(specOf(text), bundle), { names: [name], drainSeconds: 60 }, read);
    return rehearse(withoutGates(remove), cluster, [...fake.machines.values()]);
  };
  const own = () => ['m1', 'w1', 'w2'].map((name) => fake.machines.get(name)).map((machine) => machine && visible(machine));
  return { fake, file, run, leave, own };
}

const withHost = (file: string, line: string) => file.replace(/^( *)- \{ name: m1, .*\n/m, `$&$1- ${line}\n`);

test('adopt: hosts with control groups of version 1 may join where the kubelets accept them', () => {
  const ignored = (kubernetesVersion: string, kubelet: JsonObject) =>
    adopted(kubeadmRecords({ kubernetesVersion }, kubelet)).spec.kubernetes.ignorePreflightErrors;
  expect(ignored('v1.37.0', { failCgroupV1: false })).toEqual(['SystemVerification']);
  expect([ignored('v1.37.0', {}), ignored('v1.34.4', { failCgroupV1: false })]).toEqual([[], []]);
});

test('tlsServerName is a name, also if the endpoint of an adopted cluster is an address', () => {
  const nameFor = (controlPlaneEndpoint: string) => tlsServerName(adopted(kubeadmRecords({ controlPlaneEndpoint })).spec);
  expect(['192.0.2.11:6443', 'api.example.com:6443'].map(nameFor)).toEqual(['kubernetes', 'api.example.com']);
});

describe('up on an adopted cluster', () => {
  test.each([
    ['with an endpoint', { controlPlaneEndpoint: '192.0.2.11:6443', networking }],
    ['without one', {}],
  ])('has nothing to change, %s', async (_, configuration) => {
    const { file, run, own, fake } = adoption(configuration);
    const before = own();
    const planned = await run(file, 'plan');
    expect([planned.error, planned.result?.planned.map(({ host, title }) => `${host} ${title}`)]).toEqual([undefined, []]);
    const { result, error } = await run(file);
    expect([error, result?.changed]).toEqual([undefined, 0]);
    expect(own()).toEqual(before);
    expect(fake.machines.get('m1')?.files.has('/var/lib/trivet/cluster')).toBe(false);
  });

  test('sets up hosts that join, and leaves the others alone', async () => {
    const { file, run, own, fake } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
    const before = own();
    const joining = [
      'm2, address: 192.0.2.12, roles: [master]',
      'm3, address: 192.0.2.13, roles: [master]',
      'w3, address: 192.0.2.23, roles: [worker]',
    ];
    const larger = joining.reduce((text, host) => withHost(text, `{ name: ${host} }`), file);
    const { error, steps } = await run(larger);
    expect(error).toBeUndefined();
    expect([...fake.nodes.keys()].sort()).toEqual(['m1', 'm2', 'm3', 'w1', 'w2', 'w3']);
    expect((await run(larger)).result?.changed).toBe(0);
    expect(fake.founders).toEqual(['m1']);
    expect(own()).toEqual(before);
    expect(steps('changed').filter((step) => /^(m1|w1|w2) /.test(step))).toEqual(['m1 finish/label-workers']);
  });

  test('applies changed settings to all hosts', async () => {
    const { file, run, fake } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
    const changed = file.replace('kubeadm:\n', 'kubeadm:\n      kubeletConfiguration: { maxPods: 200 }\n');
    const { error } = await run(changed);
    expect(error).toBeUndefined();
    for (const name of ['m1', 'w1'])
      expect(fake.machines.get(name)?.files.get('/var/lib/kubelet/config.yaml')?.content).toContain('maxPods: 200');
    expect((await run(changed)).result?.changed).toBe(0);
  });
});

test('renumber lets trivet set up an adopted host, which leaves and joins again anyway', async () => {
  const { fake, file, run, own } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
  const [m1, w1] = own();
  fake.machines.get('w2')?.put('/proc/net/addresses', { content: '192.0.2.22\n192.0.2.122' });
  const text = withAddress(withoutAdopted(file, 'w2') ?? '', 'w2', '192.0.2.122') ?? '';
  const signal = new AbortController().signal;
  const read = factReader({ connect: connectTo(...fake.machines.values()), mode: 'apply', signal });
  const { cluster, hosts, problems } = await renumberedHosts(bind(specOf(text), bundle), 60, read);
  expect([problems, hosts.map(({ host }) => [host.name, host.internalAddress, host.adopted])]).toEqual([[], [['w2', '192.0.2.22', true]]]);
  Object.assign(fake.machines.get('w2')?.host ?? {}, { address: '192.0.2.122', internalAddress: '192.0.2.122' });
  const { error } = await rehearse(withoutGates(replace), { ...cluster, leaving: hosts }, [...fake.machines.values()]);
  expect([error, fake.nodes.get('w2')?.address, own().slice(0, 2)]).toEqual([undefined, '192.0.2.122', [m1, w1]]);
  expect((await run(text)).result?.changed).toBe(0);
});

describe('remove', () => {
  test('runs kubeadm reset on an adopted worker, and changes no other host', async () => {
    const { fake, leave } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
    const { error, steps } = await leave('w2');
    expect(error).toBeUndefined();
    expect(steps('changed')).toEqual([
      'm1 cordon/w2/workloads',
      'm1 cordon/w2',
      'm1 drain/w2',
      'm1 await-workloads/w2/workloads',
      'w2 kubeadm-reset/reset',
      'm1 delete-nodes/w2',
    ]);
    expect([...fake.nodes.keys()]).toEqual(['m1', 'w1']);
    expect(fake.machines.get('w2')?.packages.has('containerd')).toBe(true);
  });

  test('runs kubeadm reset although the mark in the cluster file was deleted', async () => {
    const { file, leave } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
    expect((await leave('w2', withoutAdopted(file, 'w2'))).steps('changed')).toContain('w2 kubeadm-reset/reset');
  });

  test('refuses the control-plane node whose address is the endpoint', async () => {
    const { leave } = adoption({ controlPlaneEndpoint: '192.0.2.11:6443', networking });
    await expect(leave('m1')).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL' });
  });
});
