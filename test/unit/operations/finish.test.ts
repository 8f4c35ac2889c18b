/** Tests the last phases of `trivet up`: DNS, roles, labels and taints; and certificates copied over SSH. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { copyCluster, type FakeCluster, fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { everyPoint } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-finish-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const size = { masters: 3, workers: 1 };
const withKeys = (keys: string, file = clusterFile(size)) => file.replace('  hosts:\n', `${keys}  hosts:\n`);

function bare(file: string, fake = fakeCluster()) {
  const cluster = bind(specOf(file), bundle);
  const machines = cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host }));
  const run = (mode: 'plan' | 'apply' = 'apply') => rehearse(up, cluster, machines, { mode });
  return { cluster, fake, machines, run, with: (other: string) => bare(other, fake) };
}

/** By cluster file: many tests begin with the same cluster. */
const known = new Map<string, FakeCluster>();

/** Fake hosts on which `up` has run. */
async function created(file: string) {
  const whole = bare(file);
  const same = known.get(file);
  if (same === undefined) {
    expect((await whole.run()).error).toBeUndefined();
    const { fake } = bare(file);
    copyCluster(whole.fake, fake);
    known.set(file, fake);
  } else copyCluster(same, whole.fake);
  return whole;
}

/** 1, 1 + step, …, below the limit. */
const callsEvery = (step: number, limit: number) => Array.from({ length: Math.ceil((limit - 1) / step) }, (_, index) => 1 + step * index);

const addonSteps = (steps: readonly string[]) => steps.filter((step) => /addons|dns/.test(step));

describe('DNS', () => {
  test('by default: a Deployment with one replica per control-plane node, patched before kubeadm’s pods start', async () => {
    const { fake, run } = bare(clusterFile(size));
    const { steps } = await run();
    expect(addonSteps(steps('changed'))).toEqual(['m1 addons/kube-proxy', 'm1 addons/dns-begin', 'm1 addons/dns']);
    expect(fake.workloads.get('deployment/coredns')).toMatchObject({
      replicas: 3,
      template: { spec: { containers: [{ image: expect.any(String) }] } },
    });
    expect(JSON.stringify(fake.workloads.get('daemonset/kube-proxy'))).toContain('HTTP2_PING_TIMEOUT_SECONDS');
  });

  test('a DaemonSet in a new cluster replaces kubeadm’s Deployment before its pods start', async () => {
    const { fake, run } = bare(withKeys('  dns: {on: all, as: daemonset}\n'));
    const planned = await run('plan');
    const { steps } = await run();
    expect(addonSteps(steps('changed'))).toEqual(['m1 addons/kube-proxy', 'm1 addons/dns-record', 'm1 addons/dns', 'm1 addons/dns-other']);
    expect(addonSteps(planned.steps('planned'))).toEqual(expect.arrayContaining(addonSteps(steps('changed'))));
    expect([...fake.workloads.keys()].sort()).toEqual(['daemonset/coredns', 'daemonset/kube-proxy']);
    expect((await run()).result?.changed).toBe(0);
  });

  test('switching kinds in a running cluster: the old kind is deleted only after the new one serves', async () => {
    const first = await created(clusterFile(size));
    const asDaemonSet = first.with(withKeys('  dns: {on: all, as: daemonset}\n'));
    const there = await asDaemonSet.run();
    expect(addonSteps(there.steps('changed'))).toEqual(['m1 addons/dns', 'm1 finish/dns-other']);
    expect(there.steps('unchanged')).toContain('m1 finish/dns-serves');
    expect([...first.fake.workloads.keys()]).not.toContain('deployment/coredns');
    expect((await asDaemonSet.run()).result?.changed).toBe(0);
    const back = first.with(clusterFile(size));
    expect(addonSteps((await back.run()).steps('changed'))).toEqual(['m1 addons/dns', 'm1 finish/dns-other']);
    expect([...first.fake.workloads.keys()].sort()).toEqual(['daemonset/kube-proxy', 'deployment/coredns']);
    expect((await back.run()).result?.changed).toBe(0);
  });

  test('moves when the cluster file changes, or if a first run has left kubeadm’s Deployment', async () => {
    const first = await created(clusterFile(size));
    const moved = first.with(withKeys('  dns: {on: workers}\n'));
    expect(addonSteps((await moved.run()).steps('changed'))).toEqual(['m1 addons/dns']);
    first.fake.workloads.set('deployment/coredns', {
      replicas: 1,
      template: { spec: { containers: [{ name: 'coredns', image: 'newer' }] } },
    });
    expect(addonSteps((await moved.run()).steps('changed'))).toEqual(['m1 addons/dns']);
    expect(first.fake.workloads.get('deployment/coredns')).toMatchObject({ template: { spec: { containers: [{ image: 'newer' }] } } });
  });

  test('does not create an addon that the user has skipped', async () => {
    const first = await created(clusterFile(size));
    first.fake.workloads.clear();
    expect((await first.run()).result?.changed).toBe(0);
  });

  test('after crashes at any calls, the next run leaves only the wanted kind', async () => {
    for (const n of everyPoint(callsEvery(3, 40))) {
      const first = await created(clusterFile({ masters: 1, workers: 1 }));
      const changed = first.with(withKeys('  dns: {on: all, as: daemonset}\n', clusterFile({ masters: 1, workers: 1 })));
      const [m1, ...others] = changed.machines;
      if (m1 === undefined) throw new Error('no m1');
      await rehearse(up, changed.cluster, [crashing(m1, n, n % 2 === 0 ? 'before' : 'after'), ...others], { only: ['addons', 'finish'] });
      expect(first.fake.workloads.size).toBeGreaterThanOrEqual(2);
      expect((await changed.run()).error).toBeUndefined();
      expect([...first.fake.workloads.keys()].sort()).toEqual(['daemonset/coredns', 'daemonset/kube-proxy']);
    }
  });
});

describe('roles, labels and taints', () => {
  const taint = 'node-role.kubernetes.io/control-plane:NoSchedule';
  const both = clusterFile(size).replace('address: 192.0.2.12, roles: [master]', 'address: 192.0.2.12, roles: [master, worker]');

  test('workers have their role label; a control-plane node that is also a worker has no taint', async () => {
    const { fake, run } = bare(both);
    await run();
    const workers = [...fake.nodes].filter(([, { labels }]) => labels['node-role.kubernetes.io/worker'] === '').map(([name]) => name);
    expect(workers.sort()).toEqual(['m2', 'w1']);
    expect([fake.nodes.get('m1')?.taints, fake.nodes.get('m2')?.taints]).toEqual([[taint], []]);
  });

  test('a control-plane node loses the taint when it becomes a worker, too, and gets it back afterwards', async () => {
    const first = await created(clusterFile(size));
    expect((await first.with(both).run()).steps('changed')).toEqual([
      `m1 finish/untaint-m2-${taint}`,
      'm1 finish/label-workers',
      'm1 finish/record-m2',
    ]);
    expect(first.fake.nodes.get('m2')?.taints).toEqual([]);
    expect((await first.with(both).run()).result?.changed).toBe(0);
    expect((await first.run()).steps('changed')).toEqual([`m1 finish/taint-m2-${taint}`, 'm1 finish/record-m2']);
  });

  test('taints in the user’s kubeadm configuration are left to kubeadm', async () => {
    const own = clusterFile(size).replace(
      'kubernetes: {',
      'kubernetes: { kubeadm: { initConfiguration: { nodeRegistration: { taints: [] } }, joinConfiguration: { nodeRegistration: { taints: [] } } },',
    );
    const { fake, run } = bare(own);
    await run();
    expect((await run()).result?.changed).toBe(0);
    expect([...fake.nodes.values()].flatMap((node) => node.taints)).toEqual([]);
  });

  test('labels that are no longer in the file are removed; those that others set remain', async () => {
    const labelled = clusterFile(size).replace('roles: [worker]', 'roles: [worker], labels: { disk: ssd, rack: a1 }');
    const first = bare(labelled);
    expect((await first.run()).steps('changed')).toContain('m1 finish/label-w1');
    expect(first.fake.nodes.get('w1')?.labels).toMatchObject({ disk: 'ssd', rack: 'a1' });
    Object.assign(first.fake.nodes.get('w1')?.labels ?? {}, { zone: 'b' });
    expect((await first.with(clusterFile(size)).run()).steps('changed')).toEqual(['m1 finish/unlabel-w1', 'm1 finish/record-w1']);
    expect(first.fake.nodes.get('w1')?.labels).toEqual({ zone: 'b', 'node-role.kubernetes.io/worker': '' });
  });
});

describe('certificates: copy', () => {
  const copying = withKeys('  certificates: copy\n');
  const key = '/etc/kubernetes/pki/ca.key';

  test('copies eight files from the first control-plane node, with private keys, and creates no Secret in the cluster', async () => {
    const { fake, machines, run } = bare(copying);
    const planned = await run('plan');
    expect(planned.steps('planned').filter((step) => step.startsWith('m2 join-masters/copy'))).toHaveLength(8);
    const { error, steps } = await run();
    expect(error).toBeUndefined();
    expect(steps('changed').filter((step) => step.startsWith('m3 join-masters/copy'))).toHaveLength(8);
    expect(fake.certificateKeys).toEqual([]);
    expect(machines.map((machine) => machine.files.get(key)?.mode)).toEqual([0o600, 0o600, 0o600, undefined]);
    expect(machines[1]?.files.get('/etc/kubernetes/pki/etcd/ca.key')).toMatchObject({ mode: 0o600, owner: 'root:root' });
    expect((await run()).result?.changed).toBe(0);
  });

  test('keys do not appear in events, plans, receipts, logs or command lines', async () => {
    const { machines, run } = bare(copying);
    const planned = await run('plan');
    const { events } = await run();
    const told = JSON.stringify([events, planned.result, planned.events]) + machines.flatMap((machine) => machine.calls).join('\n');
    const trivets = machines.flatMap((machine) =>
      [...machine.files].filter(([path]) => !path.startsWith('/etc/kubernetes/')).map(([, file]) => file.content),
    );
    for (const name of ['ca.key', 'sa.key', 'front-proxy-ca.key', 'etcd/ca.key']) {
      const content = machines[0]?.files.get(`/etc/kubernetes/pki/${name}`)?.content.trim() ?? '';
      expect(content).not.toBe('');
      for (const text of [content, Buffer.from(`${content}\n`).toString('base64')]) {
        expect(told).not.toContain(text);
        expect(trivets.join('\n')).not.toContain(text);
      }
    }
  });

  test.each(['ca.crt', 'sa.key'])('rejects another cluster’s %s on a joining host, and does not change it', async (name) => {
    const { machines, run } = bare(copying);
    const path = `/etc/kubernetes/pki/${name}`;
    await run();
    machines[1]?.files.delete('/var/lib/trivet/completed');
    machines[1]?.put(path, { content: 'of another cluster\n', mode: 0o600 });
    expect((await run()).error).toMatchObject({ code: 'FOREIGN_CLUSTER', host: 'm2', findings: [expect.stringContaining(path)] });
    expect(machines[1]?.files.get(path)?.content).toBe('of another cluster\n');
  });

  test('after crashes at any calls, the next run writes the same files, and the host joins', async () => {
    for (const n of everyPoint(callsEvery(4, 60))) {
      const { cluster, fake, machines, run } = bare(copying);
      const broken = machines.map((machine, index) => (index === 1 ? crashing(machine, n, n % 8 === 1 ? 'after' : 'before') : machine));
      await rehearse(up, cluster, broken);
      expect((await run()).error).toBeUndefined();
      expect(fake.members.get('m2')?.learner).toBe(false);
      expect(machines[1]?.files.get(key)).toMatchObject({ content: machines[0]?.files.get(key)?.content, mode: 0o600 });
    }
  });
});
