/** A cluster that kubeadm created with one control-plane node is adopted, gets a highly available endpoint, and grows to three. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { factReader } from '../../../src/engine/fact-reader.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { Failure } from '../../../src/model/failure.ts';
import { planEndpointChange } from '../../../src/operations/endpoint-move/endpoint-settings.ts';
import { type FormerCluster, planMove } from '../../../src/operations/endpoint-move/plan-move.ts';
import { endpointMove, type MoveOptions } from '../../../src/operations/endpoint-move/stages.ts';
import { refuseAdopted } from '../../../src/operations/reset/adopted-cluster.ts';
import { reset } from '../../../src/operations/reset/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { withNewHosts } from '../../../src/spec/edit-hosts.ts';
import { adopted, clusterByHand, kubeadmRecords } from '../../fake-host/by-hand-cluster.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { connectTo } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { completeKubeconfigs, isPinned, watchWorkers } from '../../fake-host/move-answers.ts';
import { bind, rehearse, specOf, visible, withoutGates } from '../../fake-host/rehearsal.ts';
import { everyVariant } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-story-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const networking = { dnsDomain: 'cluster.local', podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };
const origins = {
  'its own address': { controlPlaneEndpoint: '192.0.2.11:6443', networking },
  'no endpoint': {},
  'a load balancer on every node': { controlPlaneEndpoint: '127.0.0.1:6443', networking },
};
const schemes = everyVariant(['vip-on-masters/none', 'vip-on-masters/haproxy', 'local-care/nft']);
const others = ['m2', 'm3'].map((name, index) => ({ name, address: `192.0.2.${12 + index}`, role: 'master' as const }));

interface How {
  readonly back?: boolean;
  readonly retire?: MoveOptions['retire'];
  readonly change?: (connection: Connection) => Connection;
}

function story(origin: keyof typeof origins) {
  const records = kubeadmRecords(origins[origin]);
  const fake = clusterByHand(records);
  fake.ownBalancer = origin === 'a load balancer on every node' ? '127.0.0.1' : undefined;
  completeKubeconfigs(fake, `${fake.ownBalancer ?? '192.0.2.11'}:6443`);
  const { file } = adopted(records);
  const { unserved, watched } = watchWorkers(fake);
  const pins: boolean[] = [];
  const seen = (connection: Connection): Connection => ({
    ...watched(connection),
    run: (...args) => {
      const m1 = fake.machines.get('m1');
      if (args[0].includes('etcd-join') && m1 !== undefined) pins.push(isPinned(m1));
      return watched(connection).run(...args);
    },
  });
  const machines = (cluster: Cluster) =>
    cluster.hosts.map((host) => seen(fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host })));
  const run = async (text: string) => {
    const cluster = { ...bind(specOf(text), bundle), keptFile: text };
    return rehearse(withoutGates(up), cluster, machines(cluster));
  };
  let former: FormerCluster = bind(specOf(file), bundle);
  const move = async (text: string, { back = false, retire = 'when-unused', change = (connection) => connection }: How = {}) => {
    const cluster: Cluster = { ...bind(specOf(text), bundle), keptFile: text, transition: { kind: 'move' } as const };
    const connections = machines(cluster);
    const changed = connections.map(change);
    const read = factReader({ connect: connectTo(...connections), mode: 'apply', signal: new AbortController().signal });
    const { move: planned } = await planMove({ cluster, former, back, read });
    const result = await rehearse(withoutGates(endpointMove(planned, { backup: undefined, retire })), cluster, changed);
    if (result.error === undefined) former = cluster;
    return result;
  };
  return { fake, file, run, move, machines, unserved, pins };
}

/** The cluster file after `trivet endpoint move --to`. */
async function movedTo(text: string, to: string, vip = to.startsWith('vip') ? '192.0.2.100' : undefined): Promise<string> {
  const path = join(directory, 'cluster.yaml');
  await writeFile(path, text);
  return (await planEndpointChange(path, specOf(text), { to, vip })).after;
}

const grown = (text: string) => withNewHosts(text, others) ?? '';
const names = ['its own address', 'no endpoint'] as const;

test('the gates of a move ask the only control-plane node, also before it changes itself', async () => {
  const { file, machines } = story('its own address');
  const cluster: Cluster = { ...bind(specOf(await movedTo(file, 'local-care/nft')), bundle), transition: { kind: 'move' } as const };
  const read = factReader({ connect: connectTo(...machines(cluster)), mode: 'apply', signal: new AbortController().signal });
  const { move } = await planMove({ cluster, former: bind(specOf(file), bundle), back: false, read });
  const gates = endpointMove(move, { backup: undefined, retire: 'when-unused' }).stages.flatMap((stage) =>
    stage.kind === 'rolling' ? stage.gate.filter(({ name }) => name === 'nodes') : [],
  );
  expect(gates.length).toBeGreaterThan(0);
  const asked = new Set<string>();
  const refuse: ReadFact = async ({ name }) => {
    asked.add(name);
    throw new Failure('CONNECTION_LOST', 'not here');
  };
  const hosts = cluster.hosts.filter(({ roles }) => !roles.includes('master'));
  for (const { run } of gates) {
    asked.clear();
    // Checks with the same function would share its facts.
    await run({ cluster, hosts, read: (host, fact) => refuse(host, fact) }).catch(() => []);
    expect(asked).toContain('m1');
  }
});

describe.each(names)('a control-plane node with %s', (origin) => {
  test.each(schemes)('becomes three with %s in one move: nothing restarts on it, and the workers are always served', async (scheme) => {
    const { fake, file, move, run, unserved, pins } = story(origin);
    const text = await movedTo(grown(file), scheme);
    const { error } = await move(text);
    expect([error, unserved]).toEqual([undefined, []]);
    expect([...fake.members.keys()].sort()).toEqual(['m1', 'm2', 'm3']);
    expect(fake.restarts.filter((restart) => restart.startsWith('m1'))).toEqual([]);
    expect(new Set(pins)).toEqual(new Set([scheme.startsWith('vip')]));
    // A worker that was adopted knows the endpoint by its name, and nothing else has changed there but what the scheme needs.
    const { address, port } = specOf(text).endpoint;
    expect(fake.machines.get('w1')?.files.get('/etc/hosts')?.content).toMatch(
      new RegExp(`# BEGIN trivet cluster\n${address} apiserver.cluster.local\n# END`),
    );
    expect(fake.configMaps.get('kubeadm-config')?.data.ClusterConfiguration).toContain(
      `controlPlaneEndpoint: apiserver.cluster.local:${port}`,
    );
    expect((await run(text)).steps('changed')).toEqual([]);
  });

  test('moves first, and grows by trivet join: the virtual IP stays where it is until all have joined', async () => {
    const { fake, file, move, run, unserved, pins } = story(origin);
    const text = await movedTo(file, 'vip-on-masters/none');
    expect((await move(text)).error).toBeUndefined();
    expect((await run(text)).steps('changed')).toEqual([]);
    expect((await run(grown(text))).error).toBeUndefined();
    expect([unserved, new Set(pins)]).toEqual([[], new Set([true])]);
    expect(fake.machines.get('m1')?.units.get('trivet-vip-watch.service')?.active).toBe(true);
    expect((await run(grown(text))).steps('changed')).toEqual([]);
  });
});

test('a cluster with the user’s own load balancer at 127.0.0.1 of every node leaves it, and can return', async () => {
  const { fake, file, move, run, unserved } = story('a load balancer on every node');
  expect((await run(file)).steps('changed')).toEqual([]);
  const text = await movedTo(file, 'local-care/nft');
  expect([(await move(text, { retire: 'later' })).error, unserved]).toEqual([undefined, []]);
  expect(fake.machines.get('w1')?.files.get('/etc/kubernetes/kubelet.conf')?.content).toContain('https://apiserver.cluster.local:6443\n');
  expect([(await move(file, { back: true })).error, unserved]).toEqual([undefined, []]);
  expect(fake.machines.get('w1')?.files.get('/etc/kubernetes/kubelet.conf')?.content).toContain('https://127.0.0.1:6443\n');
  expect((await run(file)).steps('changed')).toEqual([]);
});

// Undo scripts run in a real shell, which takes seconds.
describe('a cluster that was adopted', () => {
  test.each([
    ['its own address', 'vip-on-masters/haproxy'],
    ['no endpoint', 'local-care/nft'],
  ] as const)('with %s goes back from %s to where it was', async (origin, scheme) => {
    const { fake, file, move, run, unserved } = story(origin);
    const own = () => ['m1', 'w1', 'w2'].map((name) => fake.machines.get(name)).map((machine) => machine && visible(machine));
    const before = own();
    expect((await move(await movedTo(file, scheme), { retire: 'later' })).error).toBeUndefined();
    expect((await move(file, { back: true })).error).toBeUndefined();
    expect(unserved).toEqual([]);
    expect((await run(file)).steps('changed')).toEqual([]);
    const after = own();
    const changed = after.flatMap((machine, index) => {
      const [was, is] = [before[index]?.files ?? {}, machine?.files ?? {}];
      return [...new Set([...Object.keys(was), ...Object.keys(is)])].filter((path) => was[path]?.content !== is[path]?.content);
    });
    expect(changed).toEqual([]);
  });

  test('goes back when it was killed before the others joined', async () => {
    const { fake, file, move, unserved } = story('no endpoint');
    const text = await movedTo(grown(file), 'vip-on-masters/none');
    const killed = await move(text, {
      change: (connection) => (connection.host.name === 'm1' ? crashing(connection, 40, 'after') : connection),
    });
    expect(killed.error).toMatchObject({ code: 'CONNECTION_LOST' });
    expect(fake.members.size).toBe(1);
    expect([(await move(grown(file), { back: true })).error, unserved]).toEqual([undefined, []]);
    expect(fake.machines.get('m1')?.units.get('keepalived.service')?.active ?? false).toBe(false);
  });

  test('goes on without trivet: reset keeps the name that the kubelets use', async () => {
    const { fake, file, move, machines, unserved } = story('its own address');
    const text = await movedTo(file, 'vip-on-masters/none');
    expect((await move(text)).error).toBeUndefined();
    const own = await movedTo(text, 'external', '192.0.2.11');
    expect((await move(own)).error).toBeUndefined();
    const cluster = bind(specOf(own), bundle);
    refuseAdopted(cluster, { moving: false });
    expect((await rehearse(reset, cluster, machines(cluster))).error).toBeUndefined();
    expect(unserved).toEqual([]);
    for (const machine of fake.machines.values()) {
      expect([machine.files.has('/var/lib/trivet/receipt.ndjson'), machine.files.get('/etc/hosts')?.content]).toEqual([
        false,
        expect.stringContaining('192.0.2.11 apiserver.cluster.local'),
      ]);
    }
  });
});
