/** Runs `trivet reset` after `trivet up`, with the real scripts on the files of fake hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { factReader } from '../../../src/engine/fact-reader.ts';
import { parseReceipt } from '../../../src/engine/receipt.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Connection } from '../../../src/model/connection.ts';
import { receiptPath } from '../../../src/model/receipt.ts';
import { reportKept } from '../../../src/operations/reset/phases.ts';
import { reset } from '../../../src/operations/reset/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { containerRuntime } from '../../../src/versions/container-runtime.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import type { FakeMachine } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf, visible } from '../../fake-host/rehearsal.ts';
import { inSandbox } from '../../fake-host/sandbox.ts';
import { everyVariant } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;
let withContainerd: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-reset-'));
  bundle = await fakeBundle(join(directory, 'plain'));
  withContainerd = await fakeBundle(join(directory, 'containerd'), 'v1.34.4', containerRuntime);
});
afterAll(() => rm(directory, { recursive: true }));

/** A bare control-plane node, and a worker with an existing containerd. */
function machinesBefore(from = bundle, more = '') {
  const fake = fakeCluster();
  const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1 }).replace('spec:\n', `spec:\n${more}`)), from);
  const switchable = { real: false };
  const machines = cluster.hosts.map((host) => {
    const isWorker = host.name === 'w1';
    const machine = kubernetesMachine({
      cluster: fake,
      host,
      packages: ['dpkg', ...(isWorker ? ['containerd', 'runc'] : [])],
      files: isWorker
        ? { '/etc/containerd/config.toml': '# the owner’s\n', '/etc/sysctl.d/90-trivet.conf': '# by chance\n' }
        : { '/etc/kubernetes/encryption.yaml': 'the owner’s key\n' },
      answers: [(argv, self, stdin) => (switchable.real ? inSandbox(argv, self, stdin) : undefined)],
    });
    const unit = machine.units.get('containerd.service');
    if (unit !== undefined) unit.active = true;
    return machine;
  });
  const before = machines.map(visible);
  const tearDown = (some: readonly Connection[] = machines, mode: 'plan' | 'apply' = 'apply') => {
    switchable.real = true;
    return rehearse(reset, { ...cluster, openBundle: undefined }, some, { mode });
  };
  return { fake, cluster, machines, before, build: () => rehearse(up, cluster, machines), tearDown };
}

describe('reset', () => {
  test('restores every host to its state before up, and a second reset plans nothing', async () => {
    const { machines, before, build, tearDown } = machinesBefore();
    expect((await build()).error).toBeUndefined();
    expect(machines.map(visible)).not.toEqual(before);
    const { error, result } = await tearDown();
    expect(error).toBeUndefined();
    expect(result?.changed).toBeGreaterThan(20);
    for (const [index, machine] of machines.entries()) {
      expect(visible(machine)).toEqual(before[index]);
      expect([...machine.files.keys()].filter((path) => path.includes('trivet') && !path.endsWith('90-trivet.conf'))).toEqual(
        index === 0 ? [expect.stringMatching(/^\/var\/lib\/trivet-backup\/snapshots\/.*-m1.tar.gz$/)] : [],
      );
    }
    const again = await tearDown(machines, 'plan');
    expect(again.result?.planned).toEqual([]);
  });

  const settings = everyVariant(['', '  containerd: bundled\n']);

  test.each(settings)('removes the containerd of the bundle, and restores that of the owner (%j)', async (more) => {
    const { machines, before, build, tearDown } = machinesBefore(withContainerd, more);
    expect((await build()).error).toBeUndefined();
    const units = machines.map(
      ({ files }) => files.get('/etc/systemd/system/containerd.service')?.content.includes('/opt/trivet/') === true,
    );
    expect(units).toEqual([true, more !== '']);
    expect((await tearDown()).error).toBeUndefined();
    expect(machines.map(visible)).toEqual(before);
  });

  test('continues after being killed at any step', async () => {
    const { machines, before, build, tearDown } = machinesBefore();
    await build();
    const [master, worker] = machines;
    if (master === undefined || worker === undefined) throw new Error('no machines');
    for (const n of [4, 8])
      expect((await tearDown([crashing(master, n, 'after'), worker])).error).toMatchObject({ code: 'CONNECTION_LOST' });
    expect((await tearDown()).error).toBeUndefined();
    expect(machines.map(visible)).toEqual(before);
  });

  test('changes nothing on hosts without a receipt', async () => {
    const { machines, tearDown } = machinesBefore();
    expect((await tearDown(machines, 'plan')).result?.planned).toEqual([]);
    expect((await tearDown()).result?.changed).toBe(0);
    expect(machines.flatMap((machine) => machine.changes)).toEqual([]);
  });

  test('rejects a host of another cluster, and does not change it', async () => {
    const { machines, tearDown } = machinesBefore();
    machines[0]?.put('/var/lib/trivet/cluster', { content: 'production\n' });
    const { error } = await tearDown();
    expect(error).toMatchObject({ code: 'FOREIGN_CLUSTER', host: 'm1', message: expect.stringContaining('production') });
    expect(machines[0]?.changes).toEqual([]);
  });
});

describe('reset beside other programs', () => {
  const theirs = [
    ...['/var/lib/etcd/default/member/wal/0.wal', '/etc/kubernetes/manifests/agent.yaml', '/etc/kubernetes/pki/oidc-ca.crt'],
    ...['/etc/kubernetes/cloud.conf', '/var/lib/kubelet/seccomp/audit.json', '/var/lib/cni/networks/podman/10.88.0.2'],
    ...['/var/log/containers/nova/api.log', '/opt/containerd/bin/plugin', '/etc/cni/net.d/87-podman.conflist', '/opt/cni/bin/calico'],
    // Edited since trivet has kept a copy, and a link of trivet that a pod network has replaced.
    ...['/etc/kubernetes/encryption.yaml', '/opt/cni/bin/portmap'],
  ];

  test.each(['this', 'an earlier'])('keeps and names their files, with the receipts of %s release', async (release) => {
    const { cluster, machines, before, build, tearDown } = machinesBefore(withContainerd);
    await build();
    const wanted = machines.map(({ host }) => [...theirs, ...(host.name === 'w1' ? ['/var/lib/etcd/member/snap/db'] : [])]);
    for (const [index, machine] of machines.entries()) {
      for (const path of wanted[index] ?? []) machine.put(path, { content: 'theirs\n' });
      if (release !== 'this') asEarlierRelease(machine);
    }
    const read = factReader({
      connect: async (host) => machines[cluster.hosts.indexOf(host)] ?? expect.unreachable(),
      signal: new AbortController().signal,
      mode: 'apply',
    });
    const events: unknown[] = [];
    await reportKept({ cluster, emit: (event) => events.push(event) }, cluster.hosts, read);
    expect(JSON.stringify(events[0])).toMatch(/m1 keeps .*\/etc\/kubernetes\/manifests\/agent.yaml.*\/var\/lib\/etcd\/default/);
    expect((await tearDown()).error).toBeUndefined();
    for (const [index, machine] of machines.entries()) {
      const paths = wanted[index] ?? [];
      expect(paths.filter((path) => machine.files.get(path)?.content !== 'theirs\n')).toEqual([]);
      for (const path of paths) machine.files.delete(path);
    }
    machines[0]?.put('/etc/kubernetes/encryption.yaml', { content: 'the owner’s key\n' });
    expect(machines.map(visible)).toEqual(before);
  });

  test('leaves its containerd running for the containers of others', async () => {
    const { machines, build, tearDown } = machinesBefore(withContainerd);
    await build();
    const [m1 = expect.unreachable()] = machines;
    const container = '/var/lib/containerd/io.containerd.runtime.v2.task/moby/1/rootfs';
    m1.put(container, {});
    expect((await tearDown()).error).toBeUndefined();
    expect(m1.units.get('containerd.service')?.active).toBe(true);
    const paths = [container, '/usr/local/bin/ctr', '/usr/local/bin/kubelet', '/etc/kubernetes/admin.conf', receiptPath];
    expect(paths.map((path) => m1.files.has(path))).toEqual([true, true, false, false, false]);
  });

  /** They name /var/lib/etcd on workers too, and their scripts empty directories. */
  function asEarlierRelease(machine: FakeMachine): void {
    const lines = parseReceipt(machine.files.get(receiptPath)?.content ?? '').map((entry) => {
      if (entry.kind !== 'command' || entry.undo?.removes?.includes('/var/lib/kubelet') !== true) return entry;
      const argv = ['sh', '-c', 'rm -rf /etc/kubernetes/manifests /etc/kubernetes/pki'];
      return { ...entry, undo: { argv, gone: ['false'], removes: [...new Set([...entry.undo.removes, '/var/lib/etcd'])] } };
    });
    machine.put(receiptPath, { content: lines.map((line) => `${JSON.stringify(line)}\n`).join('') });
  }
});

describe('reset with an external etcd', () => {
  const members = (etcd: string, ...hosts: readonly string[]) =>
    clusterFile({ masters: 1, workers: 0 }).replace(
      '  hosts:\n',
      `  etcd: ${etcd}\n  hosts:\n${hosts.map((host) => `    - ${host}\n`).join('')}`,
    );

  function machinesOf(text: string) {
    const fake = fakeCluster();
    fake.userEtcd = text.includes('endpoints') ? { keys: 0 } : undefined;
    const cluster = bind(specOf(text), bundle);
    const switchable = { real: false };
    const machines = cluster.hosts.map((host) =>
      kubernetesMachine({
        cluster: fake,
        host,
        // An unrelated etcd of the host's owner.
        files: { '/var/lib/etcd/member/wal/0.wal': 'theirs\n' },
        answers: [(argv, self, stdin) => (switchable.real ? inSandbox(argv, self, stdin) : undefined)],
      }),
    );
    return { cluster, machines, before: machines.map(visible), switchable };
  }

  const kinds = everyVariant([
    ['hosted', members('external', '{ name: e1, address: 192.0.2.31, roles: [etcd] }')],
    ['foreign', members('{ topology: external, endpoints: ["https://192.0.2.31:2379"], caFile: a, certFile: b, keyFile: c }')],
  ] as const);

  test.each(kinds)('%s: removes members, certificates and the user, but not an unrelated etcd in /var/lib/etcd', async (_, text) => {
    const { cluster, machines, before, switchable } = machinesOf(text);
    expect((await rehearse(up, cluster, machines)).error).toBeUndefined();
    switchable.real = true;
    expect((await rehearse(reset, { ...cluster, openBundle: undefined }, machines)).error).toBeUndefined();
    expect(machines.map(visible)).toEqual(before);
  });
});
