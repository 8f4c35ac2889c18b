/** Runs `trivet remove`, `replace` and `up` on fake hosts whose etcd is external: members come and go, and control-plane nodes return. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { joiningMarker } from '../../../src/components/etcd/etcd-member-state.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import { Failure } from '../../../src/model/failure.ts';
import type { Host } from '../../../src/model/host.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { remove, replace } from '../../../src/operations/members/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster, machineIdOf } from '../../fake-host/living-cluster.ts';
import { clusterFile, visible } from '../../fake-host/rehearsal.ts';
import { everyPoint } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-etcd-hosts-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const external = (text: string) => text.replace('  hosts:\n', '  etcd: external\n  hosts:\n');
const apart = `${external(clusterFile({ masters: 2, workers: 0 }))}${[1, 2, 3].map((n) => `    - { name: e${n}, address: 192.0.2.3${n}, roles: [etcd] }\n`).join('')}`;
const beside = external(clusterFile({ masters: 3, workers: 0 })).replaceAll('[master]', '[master, etcd]');

type Living = Awaited<ReturnType<typeof livingCluster>>;

const hostOf = (cluster: Cluster, name: string): Host => {
  const found = cluster.hosts.find((host) => host.name === name);
  if (found === undefined) throw new Error(`no host ${name}`);
  return found;
};
const without = (cluster: Cluster, name: string): Cluster => ({ ...cluster, hosts: cluster.hosts.filter((host) => host.name !== name) });
const members = ({ fake }: Living) => [...fake.etcd.values()].map(({ name, learner }) => (learner ? `${name} learner` : name)).toSorted();

/** What names the members: etcd's configurations, the apiservers, the watchers of connections. */
function lists({ fake }: Living) {
  const of = (path: string, pattern: RegExp) =>
    [...new Set([...fake.machines.values()].flatMap(({ files }) => pattern.exec(files.get(path)?.content ?? '')?.[1] ?? []))].map((text) =>
      [...text.matchAll(/192\.0\.2\.(\d+)|127\.0\.0\.1/g)].map(([address, last]) => last ?? address).join(' '),
    );
  return {
    etcd: of('/etc/trivet/etcd/etcd.yaml', /^initial-cluster: (.*)$/m),
    apiservers: of('/etc/kubernetes/manifests/kube-apiserver.yaml', /--etcd-servers=(\S+)/),
  };
}

/** The starts of the members' services: a change of the members restarts none of them. */
const starts = ({ fake }: Living, ...names: readonly string[]) =>
  names.map((name) => fake.machines.get(name)?.units.get('trivet-etcd.service')?.starts);

/** The host after the last run, without trivet's records: as before the first one. */
function expectClean({ fake, before }: Living, name: string) {
  const machine = fake.machines.get(name);
  expect(machine && visible(machine)).toEqual(before.get(name));
}

describe('a host with only a member', () => {
  test.each(['e1', 'e3'])('remove %s, which works: every list of members is right, and no other member restarts', async (name) => {
    const living = await livingCluster(apart, bundle);
    const { cluster, plan, run } = living;
    expect(lists(living)).toEqual({ etcd: ['31 32 33'], apiservers: ['31 32 33'] });
    const { cluster: target, quorum } = await plan([name]);
    expect([quorum?.before.voters, quorum?.after.voters, quorum?.after.tolerated]).toEqual([3, 2, 0]);
    const { error, steps } = await run(remove, target);
    expect(error).toBeUndefined();
    const left = name === 'e1' ? '32 33' : '31 32';
    expect(lists(living)).toEqual({ etcd: [left], apiservers: [left] });
    expect(starts(living, 'e2')).toEqual([1]);
    expectClean(living, name);
    // One apiserver after another.
    const order = steps('changed').filter((step) => step.endsWith('kube-apiserver') || step.endsWith('control-plane-settings/end'));
    expect(order.map((step) => step.slice(0, 2))).toEqual(['m1', 'm1', 'm2', 'm2']);
    const key = living.fake.machines.get('m1')?.files.get('/etc/trivet/etcd-client/client.key')?.content;
    expect(key).toContain('PRIVATE KEY');
    expect((await run(up, without(cluster, name))).steps('changed')).toEqual([]);
  });

  test('remove and replace of a dead one: it leaves first, then the new one joins; back in the file it is cleaned and joins', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, plan, run, read, powerOff, off, machineOf } = living;
    powerOff('e3');
    const joining = { ...hostOf(cluster, 'e3'), name: 'e4', address: '192.0.2.34', internalAddress: '192.0.2.34' };
    machineOf(joining);
    const { leaving, quorum } = await plan(['e3'], cluster, [joining]);
    expect([quorum?.before.tolerated, quorum?.after.tolerated]).toEqual([0, 1]);
    const hosts = cluster.hosts.map((host) => (host.name === 'e3' ? joining : host));
    expect((await run(replace, { ...cluster, hosts, leaving })).error).toBeUndefined();
    expect(members(living)).toEqual(['e1', 'e2', 'e4']);
    expect(lists(living).apiservers).toEqual(['31 32 34']);
    expect(starts(living, 'e1', 'e2', 'e4')).toEqual([1, 1, 1]);
    expect((await run(up, { ...cluster, hosts })).steps('changed')).toEqual([]);

    off.clear();
    const all = { ...cluster, hosts: [...hosts, hostOf(cluster, 'e3')] };
    const { hosts: returning } = await returningHosts(all, read());
    expect(returning).toMatchObject([{ host: { name: 'e3' }, state: 'serving', reason: expect.stringContaining('was removed') }]);
    expect((await run(replace, { ...all, leaving: returning })).error).toBeUndefined();
    expect(members(living)).toEqual(['e1', 'e2', 'e3', 'e4']);
    expect((await run(up, all)).steps('changed')).toEqual([]);
  });

  test('up recognises a control-plane node without a member that was removed while it was off', async () => {
    const { fake, cluster, read } = await livingCluster(apart, bundle);
    const returning = async () => (await returningHosts(cluster, read())).hosts.map(({ host, state }) => `${host.name} ${state}`);
    expect(await returning()).toEqual([]);
    fake.nodes.delete('m2');
    expect(await returning()).toEqual(['m2 serving']);
  });

  test('a wrong internalAddress in the cluster file: a healthy member is neither taken for a removed one, nor removed by half', async () => {
    for (const [text, name] of [
      [apart, 'e2'],
      [beside, 'm2'],
    ] as const) {
      const { cluster, plan, read } = await livingCluster(text, bundle);
      const wrong = cluster.hosts.map((host) => (host.name === name ? { ...host, internalAddress: '192.0.2.99' } : host));
      expect((await returningHosts({ ...cluster, hosts: wrong }, read())).hosts).toEqual([]);
      await expect(plan([name], { ...cluster, hosts: wrong })).rejects.toMatchObject({
        code: 'PREFLIGHT',
        message: expect.stringContaining(`${name} has the address`),
      });
    }
  });

  test('up completes a join that was interrupted after the promotion: the marker would allow to delete the data of a voting member', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, fake, run } = living;
    fake.machines.get('e2')?.put(joiningMarker, {});
    expect((await run(up, cluster)).steps('changed')).toEqual(['e2 etcd-members/join']);
    expect(fake.machines.get('e2')?.files.has(joiningMarker)).toBe(false);
    expect(starts(living, 'e1', 'e2', 'e3')).toEqual([1, 1, 1]);
  });

  test('the key of the CA is on no host: no run creates another CA, or replaces that of running members', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, fake, plan, run, machineOf } = living;
    const files = () => ['e2', 'e3'].map((name) => fake.machines.get(name)?.files.get('/etc/trivet/pki/etcd/ca.crt')?.content);
    const before = files();
    for (const machine of fake.machines.values()) machine.files.delete('/etc/trivet/pki/etcd/ca.key');
    const e4 = { ...hostOf(cluster, 'e3'), name: 'e4', address: '192.0.2.34', internalAddress: '192.0.2.34' };
    machineOf(e4);
    const refused = { code: 'CERTIFICATE_AUTHORITY', remedy: expect.stringContaining('/etc/trivet/pki/etcd/ca.key') };
    expect((await run(up, { ...cluster, hosts: [e4, ...cluster.hosts] })).error).toMatchObject(refused);
    expect((await run(remove, (await plan(['e1'])).cluster)).error).toMatchObject(refused);
    expect(files()).toEqual(before);
  });

  test('up: a reinstalled one leaves and joins as a new member; a further one only joins', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, run, read, machineOf, reinstall } = living;
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    reinstall('e2');
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name: 'e2' }, state: 'reinstalled' }]);
    const { error, steps } = await run(replace, { ...cluster, leaving });
    expect(error).toBeUndefined();
    expect(steps('changed')).toEqual(expect.arrayContaining(['m1 leave-etcd/192.0.2.32', 'e2 etcd-members/join']));
    expect(members(living)).toEqual(['e1', 'e2', 'e3']);
    const e4 = { ...hostOf(cluster, 'e3'), name: 'e4', address: '192.0.2.34', internalAddress: '192.0.2.34' };
    machineOf(e4);
    const larger = { ...cluster, hosts: [e4, ...cluster.hosts] };
    expect((await run(up, larger)).error).toBeUndefined();
    expect(members(living)).toEqual(['e1', 'e2', 'e3', 'e4']);
    expect(lists(living)).toEqual({ etcd: ['34 31 32 33'], apiservers: ['34 31 32 33'] });
    expect((await run(up, larger)).steps('changed')).toEqual([]);
  });

  test('continues after being killed at any call on any host', async () => {
    for (const n of everyPoint([2, 8, 20, 45])) {
      const living = await livingCluster(apart, bundle);
      const { cluster, plan, run } = living;
      await run(remove, (await plan(['e1'])).cluster, (connection) => crashing(connection, n, n % 4 === 0 ? 'after' : 'before'));
      expect((await run(remove, (await plan(['e1'])).cluster)).error).toBeUndefined();
      expect(members(living)).toEqual(['e2', 'e3']);
      expectClean(living, 'e1');
      expect((await run(up, without(cluster, 'e1'))).steps('changed')).toEqual([]);
    }
  });

  test('refuses what the quorum does not survive, and a new member that would found another etcd', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, plan, run, powerOff, fake, machineOf } = living;
    const refusal = (...names: readonly string[]) =>
      plan(names).then(
        () => 'accepted',
        (error: unknown) => (error instanceof Failure ? `${error.code}: ${error.message}. ${error.remedy}` : String(error)),
      );
    expect(await refusal('e1', 'e2', 'e3')).toMatch(/^UNSAFE_REMOVAL: .*etcd would have no member/);
    powerOff('e3');
    expect(await refusal('e2')).toMatch(/^UNSAFE_REMOVAL: without e2, etcd would have 1 healthy of 2 members.*remove e3/);
    for (const name of ['e1', 'e2']) Object.assign(fake.machines.get(name)?.units.get('trivet-etcd.service') ?? {}, { active: false });
    expect(await refusal('e3')).toMatch(/^QUORUM_LOST/);
    const e4 = { ...hostOf(cluster, 'e3'), name: 'e4', address: '192.0.2.34', internalAddress: '192.0.2.34' };
    machineOf(e4);
    const { error } = await run(up, { ...cluster, hosts: [e4, ...cluster.hosts], skipped: [hostOf(cluster, 'e3')] });
    expect(error).toMatchObject({ code: 'QUORUM_LOST', message: expect.stringContaining('e4') });
    expect(members(living)).toEqual(['e1', 'e2', 'e3']);
  });
});

describe('control-plane nodes with an external etcd', () => {
  test.each(['m1', 'm3'])('%s with a member: it works and is removed', async (name) => {
    const living = await livingCluster(beside, bundle);
    const { cluster, fake, plan, run } = living;
    const { cluster: target, quorum } = await plan([name]);
    expect(quorum?.after.voters).toBe(2);
    expect((await run(remove, target)).error).toBeUndefined();
    expect([members(living).includes(name), fake.nodes.has(name)]).toEqual([false, false]);
    expect(lists(living).apiservers).toEqual(['127.0.0.1']);
    expectClean(living, name);
    expect((await run(up, without(cluster, name))).steps('changed')).toEqual([]);
  });

  test.each([
    ['with a member', beside, 'm3'],
    ['without one', apart, 'm2'],
  ])('%s, removed while it was off: it is recognised, also if its kubelet has registered the node again', async (_, text, name) => {
    const living = await livingCluster(text, bundle);
    const { cluster, fake, plan, run, read, powerOff, off } = living;
    const node = fake.nodes.get(name);
    powerOff(name);
    expect((await run(remove, (await plan([name])).cluster)).error).toBeUndefined();
    const record = `trivet-removed-${name}-${machineIdOf(name)}`;
    expect([...fake.applied]).toContain(record);
    off.clear();
    expect((await returningHosts(cluster, read())).hosts).toMatchObject([{ host: { name }, state: 'serving' }]);
    if (node !== undefined) fake.nodes.set(name, node);
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name }, state: 'serving', reason: expect.stringContaining('was removed') }]);
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    // With the record, it would take itself out of service again.
    expect([...fake.applied]).not.toContain(record);
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    expect((await run(up, cluster)).steps('changed')).toEqual([]);
  });

  test('the first one, removed while it was off: it is recognised, although its own apiserver still answers', async () => {
    const living = await livingCluster(apart, bundle);
    const { cluster, fake, plan, run, read, powerOff, off } = living;
    powerOff('m1');
    expect((await run(remove, (await plan(['m1'])).cluster)).error).toBeUndefined();
    off.clear();
    Object.assign(fake.machines.get('m1')?.units.get('kubelet.service') ?? {}, { active: true });
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name: 'm1' }, state: 'serving' }]);
  });

  test('a reinstalled one with a member leaves both etcd and Kubernetes, and joins both', async () => {
    const living = await livingCluster(beside, bundle);
    const { cluster, fake, run, read, reinstall } = living;
    reinstall('m2');
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name: 'm2' }, state: 'reinstalled' }]);
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([members(living), fake.nodes.size, fake.founders]).toEqual([['m1', 'm2', 'm3'], 3, ['m1']]);
    expect((await run(up, cluster)).steps('changed')).toEqual([]);
  });
});
