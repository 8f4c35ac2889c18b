/** Runs `trivet remove`, `replace`, and `up` with a reinstalled host, on fake hosts; the real scripts clean the leaving ones. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clusterMembers } from '../../../src/components/nodes/cluster-members.ts';
import { factReader } from '../../../src/engine/fact-reader.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import { Failure } from '../../../src/model/failure.ts';
import type { Host } from '../../../src/model/host.ts';
import { type Operation, parallel } from '../../../src/model/operation.ts';
import { completedMarker, receiptPath } from '../../../src/model/receipt.ts';
import { planRemoval } from '../../../src/operations/members/plan-removal.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { remove, replace, withBackup } from '../../../src/operations/members/stages.ts';
import { reset } from '../../../src/operations/reset/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { livingCluster, machineIdOf } from '../../fake-host/living-cluster.ts';
import { bind, clusterFile, specOf, visible } from '../../fake-host/rehearsal.ts';
import { everyPoint } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-remove-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const living = (masters = 3) => livingCluster(clusterFile({ masters, workers: 1 }), bundle);

const without = (cluster: Cluster, name: string): Cluster => ({ ...cluster, hosts: cluster.hosts.filter((host) => host.name !== name) });

describe('remove', () => {
  test.each(['m1', 'm3', 'w1'])(
    '%s, which works: it leaves etcd and Kubernetes, is as clean as before, and nothing names it any more',
    async (name) => {
      const { fake, cluster, before, plan, run, real } = await living();
      real.scripts = name === 'w1';
      const { cluster: target, quorum } = await plan([name]);
      expect(quorum?.after.voters).toBe(name === 'w1' ? undefined : 2);
      const { error } = await run(remove, target);
      expect(error).toBeUndefined();
      expect([fake.members.has(name), fake.nodes.has(name)]).toEqual([false, false]);
      const gone = fake.machines.get(name);
      expect(gone && visible(gone)).toEqual(before.get(name));
      const address = cluster.hosts.find((host) => host.name === name)?.internalAddress ?? '';
      for (const [other, { files }] of fake.machines) {
        if (other === name) continue;
        const naming = [...files].filter(([path, { content }]) => content.includes(address) && !/^\/var\/lib\/trivet\//.test(path));
        expect(naming.map(([path]) => path)).toEqual([]);
      }
      // The file without its line describes the cluster, and up has nothing to do.
      const last = await run(up, without(cluster, name));
      expect(last.steps('changed')).toEqual([]);
    },
  );

  test('the backups and the audit log move to a node that stays, again if that leaves; a node that joins again keeps its backups', async () => {
    const { fake, cluster, plan, run } = await living();
    const found = (content: string) =>
      [...fake.machines].flatMap(([name, { files }]) =>
        [...files].flatMap(([path, file]) => (file.content === content ? `${name} ${path}` : [])),
      );
    const backup = '/var/lib/trivet-backup/snapshots/20260101T000000Z-m3.tar.gz';
    fake.machines.get('m3')?.put(backup, { content: 'an old backup' });
    fake.machines.get('m3')?.put('/var/log/trivet-audit/audit.log', { content: 'who did what', modified: 60 });
    fake.machines.get('m3')?.put('/var/lib/trivet-backup/by-hand.db', { content: 'the user’s' });
    const log = '/var/log/trivet-audit/removed/m3/audit-19700101T000100Z.log';
    expect((await run(replace, { ...cluster, leaving: (await plan(['m3'])).leaving })).error).toBeUndefined();
    expect([found('an old backup'), found('who did what')]).toEqual([[`m3 ${backup}`], [`m1 ${log}`]]);
    expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
    expect((await run(remove, (await plan(['m1'], without(cluster, 'm3'))).cluster)).error).toBeUndefined();
    expect([found('an old backup'), found('who did what')]).toEqual([[`m2 ${backup}`], [`m2 ${log}`]]);
    expect(found('the user’s')).toEqual(['m2 /var/lib/trivet-backup/removed/m3/by-hand.db']);
    expect([...(fake.machines.get('m3')?.files.keys() ?? [])].filter((path) => /trivet-(backup|audit)/.test(path))).toEqual([]);
  });

  test.each(['m1', 'm3'])('%s, which is off: a record remains by which it notices its removal', async (name) => {
    const { fake, cluster, plan, run, powerOff } = await living();
    powerOff(name);
    const { cluster: target, leaving } = await plan([name]);
    expect(leaving).toMatchObject([{ state: 'unreachable' }]);
    expect((await run(remove, target)).error).toBeUndefined();
    expect([fake.members.has(name), fake.nodes.has(name)]).toEqual([false, false]);
    expect([...fake.applied]).toContain(`trivet-removed-${name}-${machineIdOf(name)}`);
    expect(fake.machines.get('m2')?.files.get('/etc/keepalived/keepalived.conf')?.content).not.toContain(
      name === 'm1' ? '192.0.2.11' : '192.0.2.13',
    );
    expect((await run(up, without(cluster, name))).result?.changed).toBe(0);
  });

  test('a dead host whose node somebody has deleted: its removal is recorded all the same, until a host with its name joins', async () => {
    const { fake, cluster, plan, run, read, powerOff, off } = await living();
    powerOff('m3');
    fake.nodes.delete('m3');
    expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
    expect([...fake.applied]).toContain('trivet-removed-m3-unknown');
    off.clear();
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([...fake.applied]).not.toContain('trivet-removed-m3-unknown');
  });

  test('a worker that is off is refused until it joins again', async () => {
    const { fake, cluster, plan, run, read, powerOff, off } = await living();
    const policy = `trivet-removed-w1-${machineIdOf('w1')}`;
    powerOff('w1');
    expect((await run(remove, (await plan(['w1'])).cluster)).error).toBeUndefined();
    expect([...fake.applied]).toContain(policy);
    off.clear();
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([fake.applied.has(policy), fake.nodes.has('w1')]).toEqual([false, true]);
  });

  test('a host whose line was deleted can be removed by name', async () => {
    const { fake, cluster, plan, run } = await living();
    const { cluster: target } = await plan(['m3'], without(cluster, 'm3'));
    expect((await run(remove, target)).error).toBeUndefined();
    expect([...fake.members.keys()]).toEqual(['m1', 'm2']);
  });

  test('continues after being killed at any call on any host', async () => {
    for (const n of everyPoint([1, 3, 6, 10, 15, 25])) {
      const { fake, cluster, before, plan, run } = await living();
      const { cluster: target } = await plan(['m1']);
      await run(remove, target, (connection) => crashing(connection, n, n % 2 === 0 ? 'after' : 'before'));
      const again = await plan(['m1']);
      expect((await run(remove, again.cluster)).error).toBeUndefined();
      expect([...fake.members.keys()].sort()).toEqual(['m2', 'm3']);
      const gone = fake.machines.get('m1');
      expect(gone && visible(gone)).toEqual(before.get('m1'));
      expect((await run(up, without(cluster, 'm1'))).result?.changed).toBe(0);
    }
  });

  test('refuses before anything is changed, and names the way out', async () => {
    const { cluster, fake, plan, powerOff, machineOf } = await living();
    const refusal = async (names: readonly string[], from?: Cluster) =>
      plan(names, from).then(
        () => 'accepted',
        (error: unknown) => (error instanceof Failure ? `${error.code}: ${error.message}. ${error.remedy}` : String(error)),
      );
    expect(await refusal(['m9'])).toBe('USAGE: there is no host m9 in the cluster rehearsal. its hosts are m1, m2, m3, w1');
    expect(await refusal(['m1', 'm2', 'm3'])).toMatch(/^UNSAFE_REMOVAL: .*no control plane.*trivet reset$/);
    expect(await refusal(['m1'], without(cluster, 'm3'))).toMatch(/^PREFLIGHT: m3 .*trivet remove m3$/);
    const two = { ...cluster, hosts: [cluster.hosts[0] ?? fail(), { ...(cluster.hosts[1] ?? fail()), name: 'm9' }] };
    machineOf(two.hosts[1] ?? fail());
    expect(await refusal(['m1'], two)).toMatch(/^UNSAFE_REMOVAL: .*no control plane/);
    const own = { ...cluster, endpoint: { ...cluster.endpoint, address: '192.0.2.11' } };
    expect(await refusal(['m1'], own)).toMatch(/^UNSAFE_REMOVAL: .*192\.0\.2\.11/);
    fake.machines.get('w1')?.put('/var/lib/trivet/cluster', { content: 'production\n' });
    expect(await refusal(['w1'])).toMatch(/^FOREIGN_CLUSTER: w1 belongs to the cluster production/);
    // The hosts that stay would be changed too.
    expect(await refusal(['m2'])).toMatch(/^FOREIGN_CLUSTER: w1 belongs to the cluster production/);
    fake.machines.get('w1')?.put('/var/lib/trivet/cluster', { content: `${cluster.name}\n` });
    powerOff('m3');
    expect(await refusal(['m2'])).toMatch(/^UNSAFE_REMOVAL: without m2, etcd would have 1 healthy of 2 members.*first repair or remove m3/);
    powerOff('m2');
    const kubectl = fake.members.get('m1');
    if (kubectl !== undefined) kubectl.learner = true;
    for (const member of fake.members.values()) member.learner = true;
    expect(await refusal(['m2'])).toMatch(/^QUORUM_LOST: .*trivet restore$/);
  });
});

test('refuses to clean another machine, to which a wrong address in the cluster file leads', async () => {
  const { cluster, fake } = await living();
  for (const { host, put } of fake.machines.values()) put('/proc/net/addresses', { content: `${host.internalAddress}\n` });
  const connect = async ({ address }: { readonly address: string }) =>
    [...fake.machines.values()].find(({ host }) => host.address === address) ?? fail();
  const read = factReader({ connect, mode: 'apply', signal: new AbortController().signal });
  const hosts = cluster.hosts.map((host) => (host.name === 'w1' ? { ...host, address: '192.0.2.12' } : host));
  const removal = () => planRemoval({ ...cluster, hosts }, { names: ['w1'], drainSeconds: 0 }, read);
  await expect(removal()).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL', message: expect.stringContaining('is m2, not w1') });
});

describe('refuses to remove a host as dead that is running', () => {
  test('and that only the operator cannot reach', async () => {
    const { plan, off } = await living();
    off.add('m3');
    await expect(plan(['m3'])).rejects.toMatchObject({
      code: 'UNSAFE_REMOVAL',
      message: expect.stringContaining('its etcd member answers'),
    });
  });

  test('and still holds the virtual IP: its disk hangs', async () => {
    const { cluster, fake, powerOff, off } = await living();
    powerOff('m3');
    const arp = `192.0.2.100 0x1 0x2 52:54:00:00:00:13 * eth0\n`;
    const connect = async ({ name }: { readonly name: string }): Promise<Connection> => {
      const machine = fake.machines.get(name) ?? fail();
      if (off.has(name)) throw new Failure('CONNECTION_TIMEOUT', `${name} does not answer`, { host: name });
      return {
        ...machine,
        run: async (argv, options) =>
          argv[2]?.includes('/proc/net/arp') ? { code: 0, stdout: arp, stderr: '' } : machine.run(argv, options),
      };
    };
    const removal = () =>
      planRemoval(
        cluster,
        { names: ['m3'], drainSeconds: 0 },
        factReader({ connect, mode: 'apply', signal: new AbortController().signal }),
      );
    await expect(removal()).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL', message: expect.stringContaining('192.0.2.100 answers') });
    // Another one holds it.
    fake.machines.get('m1')?.put('/proc/net/addresses', { content: '192.0.2.11\n192.0.2.100\n' });
    expect((await removal()).leaving).toMatchObject([{ state: 'unreachable' }]);
  });
});

test('refuses a host whose etcd member has another address: it would stay behind, and count for the quorum', async () => {
  const { fake, plan } = await living();
  fake.members.set('m3', { address: '198.51.100.13', learner: false });
  await expect(plan(['m3'])).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL', message: expect.stringContaining('198.51.100.13') });
});

test('a member list that keeps failing stops the removal before any host is cleaned; one that fails once delays it', async () => {
  const { fake, plan, run } = await living();
  const { cluster: target } = await plan(['m2', 'm3']);
  const failing = (isReading: (number: number) => boolean) => {
    let readings = 0;
    return (connection: Connection): Connection => ({
      ...connection,
      run: async (argv, options) => {
        if (argv[2]?.includes('member list -w json') && isReading(++readings))
          return { code: 1, stdout: '', stderr: 'context deadline exceeded' };
        return connection.run(argv, options);
      },
    });
  };
  const stopped = await run(
    remove,
    target,
    failing(() => true),
  );
  expect(String(stopped.error)).toContain('etcd');
  // A host that is cleaned while it still has its vote would cost the cluster its quorum.
  for (const name of fake.members.keys()) expect(fake.machines.get(name)?.files.has(receiptPath)).toBe(true);
  expect(fake.members.size).toBeGreaterThanOrEqual(2);
  const delayed = await run(
    remove,
    target,
    failing((number) => number === 1),
  );
  expect(delayed.error).toBeUndefined();
  expect([...fake.members.keys()]).toEqual(['m1']);
});

function fail(): never {
  throw new Error('no host');
}

describe('hosts that return', () => {
  test('none in a healthy cluster, in a new one, or for one that is off', async () => {
    const whole = await living();
    expect((await returningHosts(whole.cluster, whole.read())).hosts).toEqual([]);
    whole.powerOff('m3');
    expect((await returningHosts(whole.cluster, whole.read())).hosts).toEqual([]);
  });

  test.each(['m1', 'm3', 'w1'])('%s was reinstalled: its former self leaves, and it joins again', async (name) => {
    const whole = await living();
    const { fake, cluster, run, read, reinstall } = whole;
    reinstall(name);
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving.map(({ host, state }) => `${host.name} ${state}`)).toEqual([`${name} reinstalled`]);
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect(fake.founders).toEqual(['m1']);
    expect([...fake.members.values()].map(({ learner }) => learner)).toEqual([false, false, false]);
    expect(fake.nodes.size).toBe(4);
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    expect((await run(up, cluster)).result?.changed).toBe(0);
  });

  test('a wrong address in the cluster file is not taken for a reinstalled host', async () => {
    const { cluster, machineOf, fake } = await living();
    const wrong = { ...(cluster.hosts[2] ?? fail()), address: '192.0.2.14', internalAddress: '192.0.2.14' };
    const blank = kubernetesMachine({ cluster: fakeCluster(), host: wrong, answers: [] });
    const connect = async ({ name, address }: { readonly name: string; readonly address: string }) =>
      address === wrong.address ? blank : (fake.machines.get(name) ?? machineOf(wrong));
    const read = factReader({ connect, mode: 'apply', signal: new AbortController().signal });
    const hosts = cluster.hosts.map((host) => (host.name === wrong.name ? wrong : host));
    expect((await returningHosts({ ...cluster, hosts }, read)).hosts).toEqual([]);
  });

  test('a running node whose role or name is another one in the cluster file is not taken for a removed host', async () => {
    const { cluster, fake } = await living();
    const connect = async ({ address }: { readonly address: string }) =>
      [...fake.machines.values()].find(({ host }) => host.address === address) ?? fail();
    const withWorker = (change: Partial<Host>): Cluster => ({
      ...cluster,
      hosts: cluster.hosts.map((host) => (host.name === 'w1' ? { ...host, ...change } : host)),
    });
    for (const change of [{ roles: ['master'] }, { roles: ['master', 'worker'] }, { name: 'x1' }] as const) {
      const changed = withWorker(change);
      const read = factReader({ connect, mode: 'apply', signal: new AbortController().signal });
      expect((await returningHosts(changed, read)).hosts).toEqual([]);
      expect(await clusterMembers.run({ cluster: changed, hosts: changed.hosts, read })).toMatchObject([{ severity: 'error' }]);
    }
  });

  test('a host that was removed while it was off is cleaned, and joins again with a complete receipt', async () => {
    const { fake, cluster, before, plan, run, read, powerOff, off } = await living();
    powerOff('m3');
    expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
    off.clear();
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name: 'm3' }, state: 'serving', reason: expect.stringContaining('was removed') }]);
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([...fake.members.keys()].sort()).toEqual(['m1', 'm2', 'm3']);
    expect((await run(up, cluster)).result?.changed).toBe(0);
    const { cluster: target } = await plan(['m3']);
    expect((await run(remove, target)).error).toBeUndefined();
    const gone = fake.machines.get('m3');
    expect(gone && visible(gone)).toEqual(before.get('m3'));
  });

  test('a host that died while it joined, and was removed, cannot resume: it is cleaned too', async () => {
    const { fake, cluster, plan, run, read, powerOff, off } = await living();
    fake.machines.get('m3')?.files.delete(completedMarker);
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    powerOff('m3');
    expect((await run(remove, (await plan(['m3'])).cluster)).error).toBeUndefined();
    off.clear();
    expect((await returningHosts(cluster, read())).hosts).toMatchObject([{ host: { name: 'm3' }, state: 'serving' }]);
  });

  test('a worker that the cluster no longer knows, as after a restore, is cleaned, and joins again', async () => {
    const { fake, cluster, run, read } = await living();
    fake.nodes.delete('w1');
    const { hosts: leaving } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name: 'w1' }, state: 'serving', reason: expect.stringContaining('no longer a node') }]);
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([...fake.nodes.keys()]).toContain('w1');
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    expect((await run(up, cluster)).result?.changed).toBe(0);
  });

  test('a control-plane node whose node was deleted with kubectl: up registers it again, and sets its labels, taints and routes', async () => {
    const { fake, cluster, run, read } = await living();
    const node = fake.nodes.get('m3');
    fake.nodes.delete('m3');
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    const { error, steps } = await run(up, cluster);
    expect(error).toBeUndefined();
    expect(steps('changed')).toContain('m3 registered-nodes/register');
    expect(fake.nodes.get('m3')).toMatchObject({ labels: node?.labels, taints: node?.taints });
    expect((await run(up, cluster)).result?.changed).toBe(0);
  });

  test('replace: a new host takes the place of a dead founder', async () => {
    const { fake, cluster, plan, run, powerOff, machineOf } = await living();
    powerOff('m1');
    const [first] = cluster.hosts;
    if (first === undefined) throw new Error('no host');
    const joining = { ...first, name: 'm4', address: '192.0.2.14', internalAddress: '192.0.2.14' };
    machineOf(joining);
    const { leaving } = await plan(['m1']);
    const target = { ...cluster, hosts: [joining, ...cluster.hosts.slice(1)], leaving };
    const [, prepare, , , ...stages] = withBackup(replace, [first], [joining]).stages;
    if (prepare === undefined) throw new Error('no stages');
    // A fake host makes no backup.
    const beside = withBackup(replace, [first], [joining]).stages[3]?.phases.filter(({ name }) => name !== 'backup') ?? [];
    const { error, events } = await run({ ...replace, stages: [prepare, parallel(...beside), ...stages] }, target);
    expect(error).toBeUndefined();
    const changes = events.flatMap((event) => (event.kind === 'step' && event.state === 'changed' ? [`${event.host} ${event.step}`] : []));
    const leaves = changes.indexOf('m2 leave-etcd/192.0.2.11');
    const before = changes
      .slice(0, leaves)
      .flatMap((change) => change.split('/')[0] ?? [])
      .filter((phase) => phase !== 'm4 images');
    expect(new Set(before)).toEqual(new Set(['machine', 'packages', 'binaries', 'runtime', 'kernel-state'].map((phase) => `m4 ${phase}`)));
    expect(changes.slice(leaves).filter((change) => / (packages|binaries|runtime)\//.test(change))).toEqual([]);
    expect([...fake.members.keys()].sort()).toEqual(['m2', 'm3', 'm4']);
    expect(fake.founders).toEqual(['m1']);
    expect((await run(up, { ...target, leaving: [] })).result?.changed).toBe(0);
  });

  test('up: a learner that no join will complete does not block the others; that of an interrupted join stays', async () => {
    const { fake, cluster, run } = await living();
    fake.members.set('m9', { address: '192.0.2.19', learner: true });
    const own = fake.members.get('m3');
    if (own !== undefined) own.learner = true;
    expect((await run(up, cluster)).steps('changed')).toEqual(['m1 leave-etcd/192.0.2.19']);
    expect([...fake.members.keys()]).toEqual(['m1', 'm2', 'm3']);
  });
});

test('reset refuses a node that trivet set up, although the cluster file says adopted', async () => {
  const { cluster, fake, run } = await living();
  const hosts = cluster.hosts.map((host) => ({ ...host, adopted: true as const }));
  expect((await run(reset, { ...cluster, hosts })).error).toMatchObject({ code: 'UNSAFE_REMOVAL' });
  expect(fake.machines.get('m1')?.files.has('/etc/kubernetes/kubelet.conf')).toBe(true);
});

describe('withBackup', () => {
  const phasesOf = (operation: Operation) => operation.stages.map(({ phases }) => phases.map(({ name }) => name).join());
  const [m1, , m3] = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined).hosts;
  if (m1 === undefined || m3 === undefined) throw new Error('no hosts');
  const m4 = { ...m1, name: 'm4', address: '192.0.2.14' };

  test('nothing leaves etcd before the backup is made, and a new host is prepared in the meantime', () => {
    const stages = phasesOf(withBackup(replace, [m1], [m4]));
    expect(stages.slice(0, 12)).toEqual([
      'own-files,before-join',
      'machine',
      'directories',
      'backup,packages,binaries',
      'copy-backups',
      'before-drain',
      'cordon,runtime,kernel-state',
      'drain,detach-volumes,await-workloads',
      'accepts-writes,keep-labels',
      'release-vip,clear-leftovers',
      'stop-serving',
      'leave-etcd,images',
    ]);
  });

  test('a host that joins again is cleaned before anything is installed', () => {
    const again = phasesOf(withBackup(replace, [m3], [m3]));
    expect(again).toEqual(['backup', ...phasesOf(replace)]);
  });
});
