/** What `trivet up` does for clusters under load: priority, reserved memory, and turns for heavy steps. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { livenessPatchPath, reservationPatchPath } from '../../../src/components/kubeadm/kubeadm-patches.ts';
import { schedulers } from '../../../src/components/priority/priority.ts';
import { usualReservation } from '../../../src/components/settings/reservation.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import type { Answer } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf, withoutGates } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-load-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const fileWith = (line = '', workers = 1) => clusterFile({ masters: 3, workers }).replace('  hosts:', `  ${line}\n$&`);
const all = ['m1', 'm2', 'm3', 'w1'];

function site(answers: readonly Answer[] = []) {
  const fake = fakeCluster();
  const uploads = { now: 0, most: 0 };
  const run = async (text: string) => {
    const cluster = bind(specOf(text), bundle);
    const machines = cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host, answers }));
    const counted = machines.map((machine) => ({
      ...machine,
      upload: async (...args: Parameters<typeof machine.upload>) => {
        const counts = Number(machine.host.roles.includes('master'));
        uploads.now += counts;
        uploads.most = Math.max(uploads.most, uploads.now);
        await delay(5);
        await machine.upload(...args);
        uploads.now -= counts;
      },
    }));
    [fake.restarts.length, uploads.most] = [0, 0];
    const result = await rehearse(withoutGates(up), cluster, counted, { ahead: true });
    expect(result.error).toBeUndefined();
    return { ...result, restarts: [...fake.restarts], uploadsAtOnce: uploads.most };
  };
  const machine = (host: string) => fake.machines.get(host) ?? expect.fail();
  const text = (host: string, path: string) => machine(host).files.get(path)?.content;
  const reserved = (host: string) => /^ {2}memory: (.*)/m.exec(text(host, '/var/lib/kubelet/config.yaml') ?? '')?.[1];
  return { run, machine, text, reserved };
}

test('usualReservation grows with the node', () => {
  expect([2, 8, 64, 1024].map((gibibytes) => usualReservation(gibibytes * 2 ** 30))).toEqual(['448Mi', '896Mi', '2560Mi', '8192Mi']);
});

test('a new cluster reserves memory, also on nodes that join later; the key changes it, and its absence does not', async () => {
  const { run, reserved } = site();
  await run(fileWith());
  await run(fileWith('', 2));
  expect([...all, 'w2'].map(reserved)).toEqual(new Array(5).fill('896Mi'));
  expect((await run(fileWith('reservedMemory: auto', 2))).restarts).toEqual([]);
  expect((await run(fileWith('reservedMemory: 2Gi', 2))).restarts).toEqual([...all, 'w2'].map((host) => `${host} config.yaml`));
  expect([(await run(fileWith('', 2))).result?.changed, reserved('w2')]).toEqual([0, '2Gi']);
  await run(fileWith('reservedMemory: none', 2));
  expect(all.map(reserved)).toEqual(new Array(4).fill(undefined));
});

test('a cluster from before gets the weights without a restart, and no reservation, also on nodes that join', async () => {
  const { run, machine, reserved } = site();
  await run(fileWith('reservedMemory: none\n  controlPlaneFirst: false'));
  for (const host of all) machine(host).files.delete(reservationPatchPath);
  expect((await run(fileWith('', 2))).restarts).toEqual([]);
  expect([...all, 'w2'].map((host) => [reserved(host), machine(host).units.get('trivet-priority.service')?.active])).toEqual(
    new Array(5).fill([undefined, true]),
  );
  await run(fileWith('controlPlaneFirst: false', 2));
  expect(machine('m1').units.get('trivet-priority.service')).toMatchObject({ active: false, enabled: false });
});

test("the user's own reservation wins, and cannot be given twice", async () => {
  const own = (key: string, line = '') =>
    fileWith(line).replace('kubernetes: {', `$& kubeadm: { kubeletConfiguration: { ${key}: { memory: 1Gi } } },`);
  const { run, text } = site();
  await run(own('kubeReserved'));
  expect(text('w1', '/var/lib/kubelet/config.yaml')).not.toContain('systemReserved');
  expect(() => specOf(own('systemReserved', 'reservedMemory: auto'))).toThrow(/spec.reservedMemory sets this too/);
  for (const bad of ['2 apples', '0Mi', '-1Gi', '512', '"10%"'])
    expect(() => specOf(fileWith(`reservedMemory: ${bad}`))).toThrow(/auto, none, or a size/);
});

test('apiservers with the probes of kubeadm restart only if the cluster file asks for it', async () => {
  const { run, machine, text } = site();
  const path = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  await run(fileWith());
  expect([text('m3', livenessPatchPath), text('w1', livenessPatchPath)]).toEqual([
    expect.stringContaining('/livez?exclude=etcd'),
    undefined,
  ]);
  machine('m2').put(path, {
    content: text('m2', path)?.replace(/^( +)image: .*/m, '$&\n$1livenessProbe: {httpGet: {path: /livez}}') ?? '',
  });
  expect((await run(fileWith())).restarts).toEqual([]);
  expect((await run(fileWith('controlPlaneFirst: true'))).restarts).toEqual(['m2 kube-apiserver.yaml']);
  expect(text('m2', path)).toContain('/livez?exclude=etcd');
  expect((await run(fileWith('controlPlaneFirst: true'))).result?.changed).toBe(0);
});

test('disks without priorities get one warning, once', async () => {
  const { run } = site([(argv) => (argv[2] === schedulers.argv[2] ? { stdout: 'disk none nvme0n1\n' } : undefined)]);
  const warnings = async () => (await run(fileWith())).events.flatMap((event) => (event.kind === 'warning' ? [event.message] : []));
  expect(await warnings()).toEqual([expect.stringContaining('nvme0n1 of m1, nvme0n1 of m2, nvme0n1 of m3 has no priorities')]);
  expect(await warnings()).toEqual([]);
});

test('control-plane nodes get their uploads together at first, and one at a time once they serve', async () => {
  const { run, machine } = site();
  expect((await run(fileWith())).uploadsAtOnce).toBeGreaterThanOrEqual(3);
  for (const host of all)
    for (const path of [...machine(host).files.keys()]) if (path.startsWith('/opt/trivet/bin/')) machine(host).files.delete(path);
  expect((await run(fileWith())).uploadsAtOnce).toBe(1);
});
