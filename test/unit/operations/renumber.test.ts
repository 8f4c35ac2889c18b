/** Runs `trivet up` with changed addresses on fake hosts: each host leaves the cluster, and joins again with its new address. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { replace } from '../../../src/operations/members/stages.ts';
import { renumberedHosts } from '../../../src/operations/renumber/renumbered-hosts.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakePod } from '../../fake-host/fake-apiserver.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { everyPoint } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-renumber-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

type Living = Awaited<ReturnType<typeof livingCluster>>;

/** Hosts of this name have new addresses, +100; those in `gone` have lost the former ones. */
async function moved(
  names: readonly string[],
  { gone = [] as readonly string[], masters = 3, text = clusterFile({ masters, workers: 2 }) } = {},
) {
  const living = await livingCluster(text, bundle);
  const { fake, cluster } = living;
  const hosts = cluster.hosts.map((host) => {
    const address = names.includes(host.name) ? host.address.replace(/\d+$/, '1$&') : host.address;
    const former = gone.includes(host.name) ? [] : [host.address];
    fake.machines.get(host.name)?.put('/proc/net/addresses', { content: [...new Set([...former, address])].join('\n') });
    return { ...host, address, internalAddress: address };
  });
  return { ...living, target: { ...cluster, hosts } };
}

const find = ({ read }: Pick<Living, 'read'>, cluster: Cluster) => renumberedHosts(cluster, 60, read());

/** As `trivet up` does: run by run. Returns the hosts of each. */
async function renumberAll({ fake, run, read }: Living, target: Cluster): Promise<readonly string[]> {
  const runs: string[] = [];
  for (;;) {
    const { cluster, hosts, problems, later } = await find({ read }, target);
    expect(problems).toEqual([]);
    if (hosts.length === 0) return runs;
    runs.push(hosts.map(({ host }) => host.name).join());
    for (const { host } of hosts) {
      const { internalAddress = '' } = target.hosts.find(({ name }) => name === host.name) ?? {};
      Object.assign(fake.machines.get(host.name)?.host ?? {}, { address: internalAddress, internalAddress });
    }
    expect((await run(replace, { ...cluster, leaving: hosts })).error).toBeUndefined();
    expect(later.length).toBeLessThan(target.hosts.length);
  }
}

const addresses = ({ fake }: Pick<Living, 'fake'>) => ({
  nodes: Object.fromEntries([...fake.nodes].map(([name, { address }]) => [name, address]).sort()),
  members: Object.fromEntries([...fake.members].map(([name, { address }]) => [name, address]).sort()),
});

describe('renumberedHosts', () => {
  test('no host in a cluster whose addresses are those of the file', async () => {
    const living = await moved([]);
    expect(await find(living, living.target)).toMatchObject({ hosts: [], problems: [], later: [] });
  });

  test.each([
    ['m1', []],
    ['m3', ['m3']],
    ['w1', []],
    ['w1', ['w1']],
  ])('%s leaves and joins again; its former address is gone: %j', async (name, gone) => {
    const living = await moved([name], { gone });
    const { cluster, target, fake, run } = living;
    const former = cluster.hosts.find((host) => host.name === name)?.address ?? '';
    const { hosts } = await find(living, target);
    expect(hosts).toMatchObject([{ state: 'serving', drainSeconds: gone.length === 0 ? 60 : 0, host: { internalAddress: former } }]);
    expect(await renumberAll(living, target)).toEqual([name]);
    const expected = target.hosts.map((host) => [host.name, host.internalAddress]);
    expect(addresses(living).nodes).toEqual(Object.fromEntries(expected));
    expect(addresses(living).members).toEqual(Object.fromEntries(expected.filter(([one]) => one?.startsWith('m'))));
    for (const [other, { files }] of fake.machines) {
      const naming = [...files].filter(
        ([path, { content }]) => content.includes(`${former}\n`) && !/^\/(var\/lib\/trivet|proc)\//.test(path),
      );
      expect([other, naming.map(([path]) => path)]).toEqual([other, []]);
    }
    expect((await run(up, target)).steps('changed')).toEqual([]);
  });

  test.each([[[]], [['l1']]])(
    'a load balancer leaves and joins again, while the other one serves; its former address is gone: %j',
    async (gone) => {
      const text = await readFile(join(import.meta.dirname, '../../../examples/external-pair-haproxy.yaml'), 'utf8');
      const living = await moved(['l1'], { gone, text });
      expect(await renumberAll(living, living.target)).toEqual(['l1']);
      const keepalived = (name: string) => living.fake.machines.get(name)?.files.get('/etc/keepalived/keepalived.conf')?.content ?? '';
      expect(keepalived('l1')).toContain('unicast_src_ip 192.0.2.141\n');
      expect([keepalived('l2').includes('192.0.2.141\n'), keepalived('l2').includes('192.0.2.41\n')]).toEqual([true, false]);
      expect((await living.run(up, living.target)).steps('changed')).toEqual([]);
    },
  );

  test('all hosts have new addresses: one after another, those that are cut off first', async () => {
    const names = ['m1', 'm2', 'm3', 'w1', 'w2'];
    const living = await moved(names, { gone: ['m2', 'w2'] });
    expect(await renumberAll(living, living.target)).toEqual(['m2,w2', 'm1', 'm3', 'w1']);
    expect(addresses(living).members).toEqual({ m1: '192.0.2.111', m2: '192.0.2.112', m3: '192.0.2.113' });
    expect((await living.run(up, living.target)).result?.changed).toBe(0);
  });

  test('the first run names what the later ones destroy, and what would block them', async () => {
    const living = await moved(['w1', 'w2']);
    living.fake.objects.set('pods', [fakePod('debug', 'w2', { metadata: { ownerReferences: [] } }), fakePod('db-0', 'w2')]);
    const destroys = [expect.stringContaining('shop/debug on w2')];
    expect(await find(living, living.target)).toMatchObject({ later: ['w2'], destroys, problems: [] });
    const spec = { selector: { matchLabels: { app: 'db' } }, minAvailable: 1 };
    const status = { observedGeneration: 1, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1 };
    living.fake.objects.set('poddisruptionbudgets', [{ metadata: { name: 'db', namespace: 'shop' }, spec, status }]);
    expect((await find(living, living.target)).problems).toMatchObject([{ message: expect.stringContaining('shop/db') }]);
  });

  test('continues after being killed at any call on any host', async () => {
    for (const n of everyPoint([1, 4, 10, 25, 60])) {
      const living = await moved(['m1']);
      const { cluster, hosts } = await find(living, living.target);
      Object.assign(living.fake.machines.get('m1')?.host ?? {}, { address: '192.0.2.111', internalAddress: '192.0.2.111' });
      await living.run(replace, { ...cluster, leaving: hosts }, (connection) => crashing(connection, n, n % 2 === 0 ? 'after' : 'before'));
      await renumberAll(living, living.target);
      const { hosts: returning } = await returningHosts(living.target, living.read());
      expect((await living.run(returning.length > 0 ? replace : up, { ...living.target, leaving: returning })).error).toBeUndefined();
      expect(addresses(living).members).toEqual({ m1: '192.0.2.111', m2: '192.0.2.12', m3: '192.0.2.13' });
      expect((await living.run(up, living.target)).result?.changed).toBe(0);
    }
  });
});

describe('renumberedHosts refuses before anything is changed', () => {
  const messages = async (living: Living, target: Cluster) => (await find(living, target)).problems.map(({ message }) => message);

  test('the only control-plane node', async () => {
    const living = await moved(['m1'], { masters: 1 });
    expect(await messages(living, living.target)).toEqual([expect.stringContaining('no other control-plane node')]);
  });

  test('a load balancer while the other one is not running', async () => {
    const text = await readFile(join(import.meta.dirname, '../../../examples/external-pair-haproxy.yaml'), 'utf8');
    const living = await moved(['l1'], { text });
    Object.assign(living.fake.machines.get('l2')?.units.get('keepalived.service') ?? {}, { active: false });
    expect(await messages(living, living.target)).toEqual([
      expect.stringContaining('no other load balancer would hold the virtual IP while l1'),
    ]);
  });

  test('a majority that has lost its former addresses', async () => {
    const living = await moved(['m1', 'm2', 'm3'], { gone: ['m1', 'm2'] });
    for (const member of living.fake.members.values()) member.learner = true;
    await expect(find(living, living.target)).rejects.toMatchObject({
      code: 'QUORUM_LOST',
      message: expect.stringContaining('m1 (192.0.2.11), m2 (192.0.2.12)'),
      remedy: expect.stringContaining('ip address add'),
    });
  });

  test('a healthy member while another one is down', async () => {
    const living = await moved(['m1']);
    living.powerOff('m3');
    await expect(find(living, living.target)).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL' });
  });

  test('an address that the host does not have, that another host has, or outside the subnet of the virtual IP', async () => {
    const living = await moved(['m1']);
    const at = (address: string) => ({
      ...living.target,
      hosts: living.target.hosts.map((host) => (host.name === 'm1' ? { ...host, internalAddress: address } : host)),
    });
    expect(await messages(living, at('192.0.2.119'))).toEqual([expect.stringContaining('no interface has the new address 192.0.2.119')]);
    living.fake.machines.get('m1')?.put('/proc/net/addresses', { content: '192.0.2.11\n192.0.2.12\n' });
    expect(await messages(living, at('192.0.2.12'))).toEqual(['192.0.2.12 is the address of m2']);
    const { target } = await moved([]);
    const elsewhere = { ...at('192.0.2.111'), endpoint: { ...target.endpoint, address: '198.51.100.100' } };
    living.fake.machines.get('m1')?.put('/proc/net/addresses', { content: '192.0.2.11\n192.0.2.111\n' });
    expect(await messages(living, elsewhere)).toEqual([expect.stringContaining('the virtual IP 198.51.100.100 is not in the subnet')]);
  });

  test('a clone whose original still serves at the former address', async () => {
    const living = await moved(['w1'], { gone: ['w1'] });
    living.fake.machines.get('w2')?.put('/proc/net/addresses', { content: '192.0.2.22\n192.0.2.21\n' });
    expect(await messages(living, living.target)).toEqual([
      expect.stringContaining('another host serves at its former address 192.0.2.21'),
    ]);
  });

  test('another machine at the new address is not the host', async () => {
    const living = await moved(['w1']);
    living.fake.machines.get('w1')?.put('/etc/machine-id', { content: `${'0'.repeat(32)}\n` });
    // The check cluster-members reports it.
    expect(await find(living, living.target)).toMatchObject({ hosts: [], problems: [] });
  });
});
