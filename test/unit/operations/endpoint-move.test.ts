/** Runs `trivet endpoint move` between schemes on fake hosts. At every change, each worker must reach an apiserver. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recordedMove } from '../../../src/components/endpoint-move/move-record.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { Failure } from '../../../src/model/failure.ts';
import { leftEndpointPath, moveRecordPath, receiptPath } from '../../../src/model/receipt.ts';
import { type FormerCluster, layoutOf, planMove } from '../../../src/operations/endpoint-move/plan-move.ts';
import { endpointMove, type MoveOptions, type MovePart, moveParts } from '../../../src/operations/endpoint-move/stages.ts';
import { removeWhileMoving } from '../../../src/operations/members/stages.ts';
import { resetWith } from '../../../src/operations/reset/stages.ts';
import { unlistedHosts } from '../../../src/operations/reset/unlisted-hosts.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { everyScheme } from '../../../src/schemes/schemes.ts';
import { expectGolden } from '../../contract/golden-file.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { runs } from '../../fake-host/fake-cluster.ts';
import type { FakeMachine } from '../../fake-host/fake-machine.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { completeKubeconfigs, isPinned, watchWorkers } from '../../fake-host/move-answers.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';
import { everyVariant } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-move-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const pair = '    - { name: l1, address: 192.0.2.31, roles: [lb] }\n    - { name: l2, address: 192.0.2.32, roles: [lb] }\n';

function fileOf(scheme: string, { masters = 3, address = addressOf(scheme) } = {}): string {
  const endpoint = address === undefined ? '' : `  controlPlaneEndpoint: { address: ${address} }\n`;
  const text = clusterFile({ masters, workers: 2 }).replace(
    '  controlPlaneEndpoint: { address: 192.0.2.100 }\n',
    `  scheme: ${scheme}\n${endpoint}  network: { serviceSubnet: 10.96.0.0/16 }\n`,
  );
  return scheme.startsWith('external-pair') ? `${text}${pair}` : text;
}

function addressOf(scheme: string): string | undefined {
  if (scheme.startsWith('local-')) return undefined;
  return scheme === 'external' ? '192.0.2.41' : scheme.startsWith('external-pair') ? '192.0.2.101' : '192.0.2.100';
}

async function living(file: string) {
  const whole = await livingCluster(file, bundle);
  const { fake, cluster: first, run, read, machineOf } = whole;
  fake.ownBalancer = '192.0.2.41';
  completeKubeconfigs(fake, `${first.endpoint.domain}:${first.endpoint.port}`);
  let current: FormerCluster = first;
  const { unserved, watched } = watchWorkers(fake);
  const move = async (
    text: string,
    how: {
      readonly back?: boolean;
      /** Stops after so many. */
      readonly legs?: number;
      readonly retire?: MoveOptions['retire'];
      readonly change?: (connection: Connection) => Connection;
    } = {},
  ) => {
    const target: Cluster = { ...bind(specOf(text), bundle), transition: { kind: 'move' } as const };
    for (const host of target.hosts) machineOf(host);
    for (let legs = 1; ; legs += 1) {
      const { move: leg } = await planMove({ cluster: target, former: current, back: how.back ?? false, read: read() });
      const operation = endpointMove(leg, { backup: undefined, retire: how.retire ?? 'when-unused' });
      const cluster: Cluster = { ...bind({ ...target, ...leg.to }, bundle), transition: { kind: 'move' } as const };
      const result = await run(operation, cluster, (connection) => watched(how.change?.(connection) ?? connection));
      const complete = result.error === undefined && (leg.route?.ahead ?? []).length === 0;
      if (complete) current = target;
      if (complete || result.error !== undefined || legs === how.legs) return { ...result, target, legs };
    }
  };
  return { ...whole, move, unserved };
}

/** Every kind of program, address and port, entered and left. */
const chains = [
  ['vip-on-masters/none', 'local-care/nft', 'local-proxy/haproxy', 'local-care/ipvs', 'vip-on-masters/haproxy', 'vip-on-masters/none'],
  ['vip-on-masters/nginx', 'external', 'local-proxy/nginx', 'local-care/proxy', 'external-pair/haproxy', 'vip-on-masters/none'],
];

describe('endpoint move', () => {
  test.each(everyVariant(chains).map((chain) => [chain.join(' → '), chain] as const))(
    '%s: every worker is served all the time, and nothing of the former scheme is left',
    async (_, [first = '', ...others]) => {
      const { fake, move, run, unserved, cluster } = await living(fileOf(first));
      expect(cluster.scheme.variant).toBe(first);
      let last = cluster;
      for (const scheme of others) {
        const { error, target } = await move(fileOf(scheme));
        expect([scheme, error, unserved]).toEqual([scheme, undefined, []]);
        expect([scheme, runningOn(fake.machines.get('m1'))]).toEqual([scheme, programsOf(target, 'm1')]);
        expect(fake.machines.get('m1')?.files.has(moveRecordPath)).toBe(false);
        expect(fake.configMaps.get('kubeadm-config')?.data.ClusterConfiguration).toContain(target.endpoint.address);
        last = target;
      }
      // The load balancers that the last scheme does not use are as they were before trivet.
      const balancer = fake.machines.get('l1');
      expect([balancer?.files.has(receiptPath) ?? false, balancer?.files.has('/etc/keepalived/keepalived.conf') ?? false]).toEqual([
        false,
        false,
      ]);
      expect((await run(up, last)).steps('changed')).toEqual([]);
    },
  );

  test('killed anywhere and begun again, or rolled back: the workers are always served', async () => {
    const [from, to] = [fileOf('vip-on-masters/haproxy'), fileOf('local-care/nft')];
    const { move, unserved, run, fake } = await living(from);
    let killed = 0;
    for (const [victim, n] of [
      ['m1', 30],
      ['m1', 60],
      ['w1', 30],
    ] as const) {
      const change = (connection: Connection) => (connection.host.name === victim ? crashing(connection, n, 'after') : connection);
      const { error } = await move(to, { change });
      if (error !== undefined) killed += 1;
      // Once forwards, then back.
      if (n === 60) expect((await move(to)).error).toBeUndefined();
      const { error: second } = await move(from, { back: error !== undefined && n !== 60 });
      expect([n, second, unserved]).toEqual([n, undefined, []]);
      expect([n, runningOn(fake.machines.get('m1'))]).toEqual([n, ['keepalived', 'trivet-balancer']]);
    }
    expect(killed).toBe(3);
    expect((await run(up, bind(specOf(from), bundle))).steps('changed')).toEqual([]);
  });

  test('endpoints that cannot serve side by side: others in between, and from each of them on to the end or back to the start', async () => {
    const [from, to] = [fileOf('vip-on-masters/haproxy'), fileOf('local-care/proxy')];
    const { fake, move, run, unserved } = await living(from);
    const m1 = fake.machines.get('m1');
    expect(await move(to, { legs: 2 })).toMatchObject({ error: undefined });
    expect(runningOn(m1)).toEqual(['trivet-balancer']);
    await expect(move(fileOf('local-proxy/haproxy'))).rejects.toThrow(/from vip-on-masters.* to local-care.proxy/);
    expect(await move(from, { back: true })).toMatchObject({ error: undefined, legs: 3 });
    expect([runningOn(m1), m1?.files.has(moveRecordPath)]).toEqual([['keepalived', 'trivet-balancer'], false]);
    await move(to, { legs: 1 });
    expect(await move(to)).toMatchObject({ error: undefined, legs: 2 });
    expect([runningOn(m1), m1?.files.has(moveRecordPath), unserved]).toEqual([['trivet-care'], false, []]);
    expect((await run(up, bind(specOf(to), bundle))).steps('changed')).toEqual([]);
  });

  test('another name alone is refused with a way out', async () => {
    const { move } = await living(fileOf('vip-on-masters/none'));
    const renamed = fileOf('vip-on-masters/none').replace('192.0.2.100 }', '192.0.2.100, domain: api.example.org }');
    await expect(move(renamed)).rejects.toMatchObject({ remedy: expect.stringContaining('extraSANs') });
  });

  test('the record has the direction, the logins of load balancers, and in the end the endpoint that was left', async () => {
    const from = fileOf('external-pair/haproxy').replace('roles: [lb]', 'roles: [lb], ssh: { port: 2222 }');
    const { fake, move, read, cluster } = await living(from);
    await move(fileOf('local-care/nft'), { retire: 'later' });
    expect(await recordedMove(cluster, read())).toMatchObject({
      keepsFormer: true,
      balancers: [{ ssh: { port: 2222 } }, { ssh: { port: 22 } }],
    });
    await move(from, { back: true, retire: 'later' });
    expect(await recordedMove(cluster, read())).toMatchObject({ back: true });
    await move(from, { back: true });
    expect(fake.machines.get('m2')?.files.get(leftEndpointPath)?.content).toContain('local-care');
  });

  test('goes back from an endpoint that never answered', async () => {
    const [from, to] = [fileOf('local-care/nft'), fileOf('vip-on-masters/haproxy')];
    const { fake, move, unserved } = await living(from);
    // A network that drops VRRP or gratuitous ARP: nobody reaches the virtual IP.
    const filtered = (connection: Connection): Connection => ({
      ...connection,
      run: (...args) => {
        for (const name of ['m1', 'm2', 'm3'])
          Object.assign(fake.machines.get(name)?.units.get('keepalived.service') ?? {}, { active: false });
        return connection.run(...args);
      },
    });
    expect((await move(to, { change: filtered })).error).toMatchObject({ message: expect.stringContaining('192.0.2.100:8443 answers') });
    expect([(await move(from, { back: true, change: filtered })).error, unserved]).toEqual([undefined, []]);
    expect(runningOn(fake.machines.get('m1'))).toEqual(['trivet-care']);
  });

  test('a host that dies for good during a move can be removed, and the move goes on', async () => {
    const [from, to] = [fileOf('vip-on-masters/none'), fileOf('local-care/nft')];
    const { fake, move, plan, run, powerOff, unserved } = await living(from);
    const change = (connection: Connection) => (connection.host.name === 'm1' ? crashing(connection, 60, 'after') : connection);
    expect((await move(to, { change })).error).toBeDefined();
    powerOff('w2');
    await expect(move(to)).rejects.toThrow('w2 is off');
    const target = bind(specOf(to), bundle);
    await expect(plan(['m2', 'w2'], target)).rejects.toThrow('is being moved');
    const { cluster: rest, moving } = await plan(['w2'], target);
    expect([moving, (await run(removeWhileMoving, rest)).error]).toEqual([true, undefined]);
    fake.machines.delete('w2');
    expect((await move(to.replace(/.*name: w2,.*\n/, ''))).error).toBeUndefined();
    expect([unserved, runningOn(fake.machines.get('m1'))]).toEqual([[], ['trivet-care']]);
  });

  test('a load balancer that only the old endpoint uses does not block the move when it is off', async () => {
    const { fake, move, powerOff, unserved } = await living(fileOf('external-pair/haproxy'));
    expect((await move(fileOf('local-care/nft'), { retire: 'later' })).error).toBeUndefined();
    powerOff('l1');
    expect((await move(fileOf('local-care/nft'))).error).toBeUndefined();
    expect([unserved, fake.machines.get('l2')?.files.has(receiptPath)]).toEqual([[], false]);
    expect(fake.machines.get('m1')?.files.has(moveRecordPath)).toBe(false);
  });

  test('reset during a move cleans load balancers that are not in the cluster file any more, and names those that are off', async () => {
    const { fake, move, read, run, powerOff } = await living(fileOf('external-pair/haproxy'));
    const { error, target } = await move(fileOf('local-care/nft'), { retire: 'later' });
    expect([error, fake.machines.get('l2')?.files.has(receiptPath)]).toEqual([undefined, true]);
    powerOff('l1');
    // A host that belongs to another cluster by now is not touched.
    const { balancers, warnings, moving } = await unlistedHosts(target, read());
    expect([moving, balancers.map(({ name }) => name), warnings]).toEqual([true, ['l2'], [expect.stringMatching(/^l1 \(192\.0\.2\.31\)/)]]);
    expect(await unlistedHosts({ ...target, name: 'another' }, read())).toMatchObject({ balancers: [] });
    // The control-plane nodes forget the move last: an interrupted reset finds these hosts again.
    const { events } = await run({ ...resetWith(balancers), stages: resetWith(balancers).stages.slice(0, 2) }, target);
    expect(events.filter(({ kind }) => kind === 'step')).not.toContainEqual(expect.objectContaining({ host: 'm1' }));
    expect([fake.machines.get('l2')?.files.has(receiptPath), fake.machines.get('m1')?.files.has(moveRecordPath)]).toEqual([false, true]);
    expect(runs(fake.machines.get('l2'), 'keepalived.service')).toBe(false);
  });

  test('reset names nodes and load balancers whose lines were deleted by hand', async () => {
    const { cluster, read } = await living(fileOf('external-pair/haproxy'));
    expect(await unlistedHosts(cluster, read())).toEqual({ moving: false, balancers: [], warnings: [] });
    const less = { ...cluster, hosts: cluster.hosts.filter(({ name }) => name !== 'w2' && name !== 'l2') };
    expect((await unlistedHosts(less, read())).warnings).toEqual([
      expect.stringMatching(/^w2 \(192\.0\.2\.22\) is a node .* restore its line/),
      expect.stringMatching(/192\.0\.2\.32 may hold the virtual IP.* restore its line/),
    ]);
  });

  test('from the address of one control-plane node to three behind a virtual IP, which stays where it is while they join', async () => {
    const single = fileOf('vip-on-masters/none', { masters: 1, address: '192.0.2.11' });
    const { fake, move, unserved } = await living(single);
    const seen: boolean[] = [];
    let timers = 0;
    const change = (connection: Connection): Connection => ({
      ...connection,
      run: async (...args) => {
        const m1 = fake.machines.get('m1');
        // If this run is killed now, the watcher returns at the next boot, or by a timer.
        if (args[0].some((word) => word.includes('--on-active=20min systemctl start trivet-vip-watch.service'))) {
          timers += 1;
          expect(m1?.units.get('trivet-vip-watch.service')?.enabled).toBe(true);
        }
        if (args[0].includes('etcd-join') && m1 !== undefined) seen.push(isPinned(m1));
        return connection.run(...args);
      },
    });
    expect((await move(fileOf('vip-on-masters/none'), { change })).error).toBeUndefined();
    expect(unserved).toEqual([]);
    expect(timers).toBeGreaterThan(0);
    expect(seen.length).toBeGreaterThan(1);
    expect(new Set(seen)).toEqual(new Set([true]));
    expect([...fake.members.keys()].sort()).toEqual(['m1', 'm2', 'm3']);
    expect(fake.machines.get('m1')?.units.get('trivet-vip-watch.service')?.active).toBe(true);
  });

  test('the old endpoint can stay until it is retired; meanwhile remove is refused', async () => {
    const { fake, move, plan } = await living(fileOf('vip-on-masters/none'));
    expect((await move(fileOf('local-care/nft'), { retire: 'later' })).error).toBeUndefined();
    expect(runningOn(fake.machines.get('m1'))).toEqual(['keepalived', 'trivet-care']);
    await expect(plan(['m3'])).rejects.toThrow('is being moved');
    // Not with a file that names a third endpoint, or the former one.
    await expect(move(fileOf('local-proxy/haproxy'))).rejects.toThrow('the cluster file has local-proxy/haproxy');
    await expect(move(fileOf('vip-on-masters/none'))).rejects.toThrow(Failure);
    const { error, steps } = await move(fileOf('local-care/nft'), { retire: 'now' });
    expect([error, steps('changed')]).toEqual([undefined, expect.arrayContaining(['m3 close-endpoint/stop'])]);
    expect(runningOn(fake.machines.get('m1'))).toEqual(['trivet-care']);
  });
});

test('a rollback does not wait for the endpoint that it leaves, which may never have answered', async () => {
  const read = async <T>(_: unknown, { name }: { readonly name: string }): Promise<T> =>
    JSON.parse(JSON.stringify(answers[name.split(' ')[0] ?? ''] ?? null)) ?? undefined;
  const [cluster, former] = ['local-care/nft', 'vip-on-masters/haproxy'].map((scheme) => bind(specOf(fileOf(scheme)), undefined));
  if (cluster === undefined || former === undefined) throw new Error('no cluster');
  const { move } = await planMove({ cluster, former, back: false, read });
  const stages = moveParts({ ...move, back: true }, { backup: undefined, retire: 'when-unused' }).flatMap((part) => part.stages);
  const [gate] = stages.flatMap((stage) => (stage.kind === 'rolling' && stage.phases[0]?.name === 'endpoint-names' ? [stage.gate] : []));
  // Only the endpoint is silent.
  const health = '\n==section requests\nendpoint 000\napiserver 200\n';
  const silent: ReadFact = async (_, fact) =>
    fact.parse({ code: 0, stdout: fact.name.startsWith('host-health') ? health : '', stderr: '' });
  const problems = await Promise.all((gate ?? []).map(({ run }) => run({ cluster, hosts: cluster.hosts, read: silent })));
  expect([gate?.length, problems.flat()]).toEqual([2, []]);
});

test('with another URL, a backup follows once the clients have moved, and before the old endpoint is retired', async () => {
  const read = async <T>(_: unknown, { name }: { readonly name: string }): Promise<T> =>
    JSON.parse(JSON.stringify(answers[name.split(' ')[0] ?? ''] ?? null)) ?? undefined;
  const [cluster, former] = ['local-care/nft', 'vip-on-masters/haproxy'].map((scheme) => bind(specOf(fileOf(scheme)), undefined));
  if (cluster === undefined || former === undefined) throw new Error('no cluster');
  const { move } = await planMove({ cluster, former, back: false, read });
  const backupAfter = { at: new Date(0), reason: 'after moving the endpoint' };
  const parts = moveParts(move, { backup: undefined, backupAfter, retire: 'when-unused' });
  expect(parts.map(({ stages }) => stages.at(-1)?.phases[0]?.name).indexOf('backup')).toBe(parts.length - 2);
});

function runningOn(machine: FakeMachine | undefined): readonly string[] {
  return ['keepalived', 'trivet-balancer', 'trivet-care'].filter((name) => runs(machine, `${name}.service`));
}

function programsOf(cluster: Cluster, name: string): readonly string[] {
  const { scheme } = cluster;
  if (!scheme.hosts(cluster).some((host) => host.name === name)) return [];
  return [
    ...(scheme.vrrp === undefined ? [] : ['keepalived']),
    ...(scheme.balancer === 'haproxy' || scheme.balancer === 'nginx' ? ['trivet-balancer'] : []),
    ...(scheme.balancer === 'trivet-care' ? ['trivet-care'] : []),
  ];
}

test('every pair of schemes: the stages, the schemes in between, or why it is refused', async () => {
  const read = async <T>(_: unknown, { name }: { readonly name: string }): Promise<T> =>
    JSON.parse(JSON.stringify(answers[name.split(' ')[0] ?? ''] ?? null)) ?? undefined;
  const texts = new Map<string, string>();
  const lines: string[] = [];
  for (const from of everyScheme) {
    for (const to of everyScheme.filter((scheme) => scheme !== from)) {
      const [cluster, former] = [to, from].map(({ variant }) => bind(specOf(fileOf(variant)), undefined));
      if (cluster === undefined || former === undefined) throw new Error('no cluster');
      const result = await planMove({ cluster, former, back: false, read }).then(
        ({ move }) =>
          move.route === undefined
            ? stagesOf(moveParts(move, { backup: undefined, retire: 'when-unused' }))
            : `through ${[move.to, ...move.route.ahead.slice(0, -1).map(layoutOf)].map(({ scheme }) => scheme.variant).join(', ')}`,
        (error: Failure) => `refused: ${error.message.replace(/^.*?: /, '')}. ${error.remedy}`,
      );
      if (!/^(refused|through)/.test(result) && !texts.has(result)) texts.set(result, `stages ${String.fromCodePoint(65 + texts.size)}`);
      lines.push(`${from.variant} → ${to.variant}: ${texts.get(result) ?? result}\n`);
    }
  }
  const stages = [...texts].map(([text, name]) => `\n${name}\n${text}`);
  expectGolden('endpoint-move/pairs.txt', `${lines.join('')}${stages.join('')}`);
});

/** By the name of the fact. */
const answers: Readonly<Record<string, unknown>> = {
  'kubernetes-state': { completed: true },
  'cluster-traces': { hasReceipt: true },
  'endpoint-as-built': {},
};

function stagesOf(parts: readonly MovePart[]): string {
  const line = ({ kind, phases }: MovePart['stages'][number]) =>
    `${kind === 'rolling' ? 'rolling: ' : ''}${phases.map(({ name }) => name).join(', ')}`;
  return parts
    .map(({ title, stages }, index) => `${index + 1} ${title}\n${stages.map((stage) => `    ${line(stage)}\n`).join('')}`)
    .join('');
}
