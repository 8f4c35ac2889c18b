/** Runs `trivet upgrade` on fake hosts. After every command, the versions that run together must be supported. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { upgradeKubeProxy } from '../../../src/components/upgrade/upgrade-addons.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import { Failure } from '../../../src/model/failure.ts';
import { remove } from '../../../src/operations/members/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { planRollback, planUpgrade } from '../../../src/operations/upgrade/plan-upgrade.ts';
import { rollback, upgrade } from '../../../src/operations/upgrade/stages.ts';
import { etcdImageTag, versionsToBuild } from '../../../src/versions/versions.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { bind, clusterFile, exampleFile, specOf } from '../../fake-host/rehearsal.ts';
import { runningVersions, watchSkew } from '../../fake-host/upgrade-answers.ts';
import { everyVariant } from '../../parts/every-point.ts';

const [v135 = '', v136 = ''] = ['1.35', '1.36'].map((minor) => versionsToBuild(minor).kubernetes);

let directory = '';
const bundles = new Map<string, Bundle>();

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-upgrade-'));
  for (const version of ['v1.34.4', v135, v136]) {
    bundles.set(version, await fakeBundle(join(directory, version), version));
  }
});
afterAll(() => rm(directory, { recursive: true }));

const plain = clusterFile({ masters: 3, workers: 2, version: 'v1.34.4' });

interface Go {
  readonly drainSeconds?: number;
  readonly change?: (connection: Connection) => Connection;
}

async function living(text = plain) {
  const first = bundles.get('v1.34.4');
  if (first === undefined) throw new Error('no bundle');
  const whole = await livingCluster(text, first);
  const { fake, run, read } = whole;
  const { problems, watched } = watchSkew(fake);
  const at = (version: string) => ({
    ...bind(specOf(text.replace('v1.34.4', version)), bundles.get(version)),
    keptFile: `version: ${version}\n`,
  });
  const go = async (make: typeof upgrade, target: Cluster, { drainSeconds = 60, change = (connection: Connection) => connection }: Go) => {
    fake.restarts.length = 0;
    const own = target.openBundle === undefined ? [] : [target.openBundle];
    const operation = make(target, { backup: undefined, bundles: own, drainSeconds });
    const result = await run(operation, target, (connection) => watched(change(connection)));
    return { ...result, restarts: [...fake.restarts] };
  };
  const upgradeTo = async (version: string, how: Go = {}) => {
    const { from } = await planUpgrade(at('v1.34.4'), version, read());
    return go(upgrade, { ...at(version), transition: { kind: 'upgrade', from } as const }, how);
  };
  const goBack = async (how: Go = {}) => {
    const { from, to } = await planRollback(at('v1.34.4'), read());
    return go(rollback, { ...at(from === 'v1.34.4' ? from : v135), transition: { kind: 'upgrade', from: to } as const }, how);
  };
  return { ...whole, upgradeTo, goBack, problems, at };
}

const all = <T>(count: number, value: T) => Array.from({ length: count }, () => value);

/** Without etcd, whose new patch may stay beside an apiserver that went back. */
const sorted = (versions: Readonly<Record<string, readonly string[]>>) =>
  Object.fromEntries(Object.entries(versions).flatMap(([name, list]) => (name === 'etcd' ? [] : [[name, list.toSorted()]])));

const everything = (version: string) => ({
  apiserver: all(3, version),
  'controller-manager': all(3, version),
  scheduler: all(3, version),
  etcd: all(3, etcdImageTag(versionsToBuild(version).etcd)),
  kubelet: all(5, version),
  'kube-proxy': [version],
});
const [before, after] = [everything('v1.34.4'), everything(v135)];

describe('upgrade', () => {
  test('one component after another, each on one node after another; then up has nothing to change', async () => {
    const { fake, upgradeTo, problems, run, at } = await living();
    const { error, restarts } = await upgradeTo(v135);
    expect(error).toBeUndefined();
    expect([...problems]).toEqual([]);
    // It restarts beside the controllers of m2 and m3.
    const proxy = restarts.findIndex((restart) => restart.includes('kube-proxy'));
    expect(proxy).toBeGreaterThan(restarts.indexOf('m1 kube-scheduler.yaml'));
    expect(proxy).toBeLessThan(restarts.indexOf('m1 drained'));
    expect(restarts.toSpliced(proxy, 1)).toEqual([
      ...['m1', 'm2', 'm3'].flatMap((name) => [`${name} kube-apiserver.yaml`, `${name} etcd.yaml`]),
      ...['m1', 'm2', 'm3'].flatMap((name) => [`${name} kube-controller-manager.yaml`, `${name} kube-scheduler.yaml`]),
      ...['m1', 'm2', 'm3', 'w1', 'w2'].flatMap((name) => [`${name} drained`, `${name} kubelet ${v135}`]),
      `deployment/coredns ${versionsToBuild(v135).coredns}`,
    ]);
    expect(runningVersions(fake)).toEqual(after);
    expect(fake.cordoned.size).toBe(0);
    const stored = fake.configMaps.get('kubeadm-config')?.data.ClusterConfiguration;
    expect(stored).toContain(`kubernetesVersion: ${v135}`);
    expect(stored).toContain(`imageTag: ${after.etcd[0]}`);
    expect((await run(up, at(v135))).steps('changed')).toEqual([]);
  });

  test('two minors, one after the other', async () => {
    const { fake, upgradeTo, problems, run, at } = await living();
    for (const version of [v135, v136]) expect((await upgradeTo(version)).error).toBeUndefined();
    expect([runningVersions(fake), [...problems]]).toEqual([everything(v136), []]);
    // The sandbox image has changed.
    expect(fake.machines.get('w1')?.files.get('/etc/containerd/config.toml')?.content).toContain(`pause:${versionsToBuild(v136).pause}`);
    expect((await run(up, at(v136))).steps('changed')).toEqual([]);
  });

  test('arguments and changes by hand survive', async () => {
    const own =
      'kubernetes: { version: v1.34.4, kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [{ name: profiling, value: "false" }] } } } }';
    const { fake, upgradeTo } = await living(plain.replace('kubernetes: { version: v1.34.4 }', own));
    const path = '/etc/kubernetes/manifests/kube-apiserver.yaml';
    const m2 = fake.machines.get('m2');
    const { content = '' } = m2?.files.get(path) ?? {};
    m2?.put(path, {
      content: content
        .replace('registry.k8s.io/kube-apiserver', 'mirror.example/kube-apiserver')
        .replace('--leader-elect=true', '--by-hand=1'),
    });
    expect((await upgradeTo(v135)).error).toBeUndefined();
    const upgraded = m2?.files.get(path)?.content;
    for (const kept of ['--profiling=false', '--by-hand=1', `image: mirror.example/kube-apiserver:${v135}`])
      expect(upgraded).toContain(kept);
  });

  test('killed anywhere, the same command goes on, and the versions that run together are supported all the time', async () => {
    const { fake, upgradeTo, problems } = await living();
    const interrupted: string[] = [];
    for (const [victim, n] of [
      ['m1', 12],
      ['m2', 8],
      ['m3', 25],
      ['m1', 40],
      ['w1', 14],
      ['m2', 60],
      ['w2', 16],
    ] as const) {
      const { error } = await upgradeTo(v135, {
        change: (one) => (one.host.name === victim ? crashing(one, n, n % 2 === 0 ? 'after' : 'before') : one),
      });
      if (error === undefined) break;
      interrupted.push(victim);
    }
    expect(interrupted.length).toBeGreaterThan(3);
    expect((await upgradeTo(v135)).error).toBeUndefined();
    expect([runningVersions(fake), [...problems], fake.cordoned.size]).toEqual([after, [], 0]);
  });

  test('a continued upgrade does not try the arguments again; 1.35 gets the rights for the kubelets', async () => {
    const { fake, upgradeTo } = await living();
    fake.badSettings.add('drain w2');
    expect((await upgradeTo(v135)).steps('unchanged').join()).toContain('check-arguments');
    fake.badSettings.clear();
    expect((await upgradeTo(v135)).steps('unchanged').join()).not.toContain('check-arguments');
    expect([...fake.bindings]).toEqual(['kubeadm:apiserver-kubelet-client']);
  });

  test('what the new programs refuse is found before anything changes', async () => {
    const own =
      'kubernetes: { version: v1.34.4, kubeadm: { clusterConfiguration: { scheduler: { extraArgs: [{ name: gone, value: "1" }] } } } }';
    const { fake, upgradeTo, run, at } = await living(plain.replace('kubernetes: { version: v1.34.4 }', own));
    fake.badSettings.add('gone');
    const { error, restarts } = await upgradeTo(v135);
    expect([error, restarts]).toEqual([
      expect.objectContaining({
        code: 'STEP_FAILED',
        findings: expect.arrayContaining(['kube-scheduler does not know --gone']),
        remedy: expect.stringContaining('nothing was changed yet'),
      }),
      [],
    ]);
    // up can correct it.
    expect((await run(up, at('v1.34.4'))).error).toBeUndefined();
  });

  test.each([
    [`kube-apiserver:${v135}`, 'm1', { ...before }],
    [
      `kube-scheduler:${v135}`,
      'm1',
      { ...before, apiserver: after.apiserver, etcd: after.etcd, 'controller-manager': [v135, 'v1.34.4', 'v1.34.4'] },
    ],
    [`kubelet ${v135}`, 'm1', { ...after, kubelet: before.kubelet }],
    ['drain w1', 'm1', { ...after, kubelet: [v135, v135, v135, 'v1.34.4', 'v1.34.4'] }],
  ])('%s does not work: the upgrade stops there, and goes on once it does', async (bad, host, expected) => {
    const { fake, upgradeTo, problems } = await living();
    fake.badSettings.add(bad);
    const { error } = await upgradeTo(v135);
    expect(error).toMatchObject({ code: 'STEP_FAILED', host, remedy: expect.stringContaining('trivet upgrade') });
    expect(sorted(runningVersions(fake))).toEqual(sorted(expected));
    fake.badSettings.clear();
    expect((await upgradeTo(v135)).error).toBeUndefined();
    expect([runningVersions(fake), [...problems], fake.cordoned.size]).toEqual([after, [], 0]);
  });

  test.each(['m1 etcd.yaml', `m1 kubelet ${v135}`])('m3 dies after %s: nothing restarts on m2, which the quorum needs', async (last) => {
    const { fake, upgradeTo, powerOff } = await living();
    const change = (connection: Connection): Connection => ({
      ...connection,
      run: (...args) => connection.run(...args).finally(() => fake.restarts.includes(last) && powerOff('m3')),
    });
    const { error, restarts } = await upgradeTo(v135, { change });
    expect(restarts.at(-1)).toBe(last);
    expect(error).toMatchObject({ code: 'WAIT_EXPIRED' });
  });

  test('if no host answers, the error does not suggest removing them', async () => {
    const { upgradeTo, powerOff, at } = await living();
    for (const { name } of at(v135).hosts) powerOff(name);
    await expect(upgradeTo(v135)).rejects.toMatchObject({ remedy: expect.not.stringContaining('trivet remove') });
  });

  test('a control-plane node that dies halfway can be removed; the upgrade goes on without it', async () => {
    const { fake, upgradeTo, goBack, problems, powerOff, plan, run, at } = await living();
    fake.badSettings.add('drain m2');
    expect((await upgradeTo(v135)).error).toMatchObject({ code: 'STEP_FAILED' });
    fake.badSettings.clear();
    powerOff('m2');
    const refusal = { message: expect.stringContaining('m2 cannot be reached'), remedy: expect.stringContaining('trivet remove m2') };
    await expect(upgradeTo(v135)).rejects.toMatchObject(refusal);
    await expect(goBack()).rejects.toMatchObject(refusal);
    const { cluster } = await plan(['m2']);
    expect((await run(remove, cluster)).error).toBeUndefined();
    const whole = at(v135);
    const target = {
      ...whole,
      hosts: whole.hosts.filter(({ name }) => name !== 'm2'),
      transition: { kind: 'upgrade', from: 'v1.34.4' } as const,
    };
    const bundle = whole.openBundle === undefined ? [] : [whole.openBundle];
    expect((await run(upgrade(target, { backup: undefined, bundles: bundle, drainSeconds: 60 }), target)).error).toBeUndefined();
    expect([runningVersions(fake).kubelet, [...problems], [...fake.cordoned.keys()]]).toEqual([all(4, v135), [], ['m2']]);
    const { transition: _, ...upgraded } = target;
    expect((await run(up, upgraded)).steps('changed')).toEqual([]);
  });

  test('a host that was added to the cluster file meanwhile joins later', async () => {
    const { fake, upgradeTo, read, at, machineOf } = await living();
    fake.badSettings.add('drain w1');
    expect((await upgradeTo(v135)).error).toMatchObject({ code: 'STEP_FAILED' });
    const cluster = at('v1.34.4');
    const larger = bind(specOf(`${plain}    - { name: w3, address: 192.0.2.23, roles: [worker] }\n`), cluster.openBundle);
    for (const host of larger.hosts) machineOf(host);
    const refusal = { message: expect.stringContaining('w3 has not joined'), remedy: expect.stringContaining('delete') };
    await expect(planUpgrade(larger, undefined, read())).rejects.toMatchObject(refusal);
    await expect(planRollback(larger, read())).rejects.toMatchObject(refusal);
  });

  test('the same command does not go to the next minor if only the cluster file was not updated any more', async () => {
    const { upgradeTo, read, at } = await living();
    expect((await upgradeTo(v135)).error).toBeUndefined();
    expect(await planUpgrade(at('v1.34.4'), undefined, read())).toEqual({ from: v135, path: [], continues: false });
    expect((await planUpgrade(at(v135), undefined, read())).path).toEqual([v136]);
  });

  test('a version in the cluster file is the goal, also after an interruption; a default is not', async () => {
    const { fake, upgradeTo, read, at } = await living();
    expect((await planUpgrade(at(v136), undefined, read(), { statesVersion: false })).path).toEqual([v135]);
    fake.badSettings.add(`kube-apiserver:${v135}`);
    await upgradeTo(v135);
    expect(await planUpgrade(at(v136), undefined, read())).toMatchObject({ path: [v135, v136], continues: true });
    // An addon that is unavailable during a rollback must not get the new version.
    const cluster = { ...at('v1.34.4'), transition: { kind: 'upgrade', from: v135 } as const };
    const steps = (await Promise.all(cluster.hosts.map((host) => upgradeKubeProxy.plan({ cluster, host, read: read() })))).flat();
    expect([steps.length, JSON.stringify(steps).includes(v135)]).toEqual([1, false]);
  });

  test('one that was decided before another operator went further changes nothing', async () => {
    const { fake, upgradeTo, run, at } = await living();
    const decided = (version: string, from: string) => ({ ...at(version), transition: { kind: 'upgrade', from } as const });
    const options = { backup: undefined, bundles: [], drainSeconds: 60 };
    const refusal = { code: 'PREFLIGHT', message: expect.stringContaining('has changed') };
    expect((await upgradeTo(v135)).error).toBeUndefined();
    const back = decided('v1.34.4', v135);
    expect((await run(rollback(back, options), back)).error).toMatchObject(refusal);
    expect(runningVersions(fake)).toEqual(after);
    expect((await upgradeTo(v136)).error).toBeUndefined();
    expect([...fake.bindings]).toEqual(['kubeadm:apiserver-kubelet-client']);
    const upgraded = runningVersions(fake);
    const outdated = decided(v135, 'v1.34.4');
    expect((await run(upgrade(outdated, options), outdated)).error).toMatchObject(refusal);
    expect(runningVersions(fake)).toEqual(upgraded);
  });

  test('etcd is restored from the backup from before, halfway: the same command completes the upgrade', async () => {
    const { fake, upgradeTo, problems, run, at } = await living();
    const stored = [fake.configMaps, fake.workloads].map((objects) => structuredClone([...objects]));
    fake.badSettings.add('drain w2');
    expect((await upgradeTo(v135)).error).toMatchObject({ code: 'STEP_FAILED' });
    fake.badSettings.clear();
    for (const [index, objects] of [fake.configMaps, fake.workloads].entries()) {
      for (const [name, object] of stored[index] ?? []) Map.prototype.set.call(objects, name, object);
    }
    fake.cordoned.clear();
    expect((await upgradeTo(v135)).error).toBeUndefined();
    expect([runningVersions(fake), [...problems], fake.cordoned.size]).toEqual([after, [], 0]);
    expect((await run(up, at(v135))).steps('changed')).toEqual([]);
  });

  test.each(everyVariant([12, 25, 51]))(
    'killed anywhere, and sent back and forth (%i): one of both versions runs everywhere in the end',
    async (seed) => {
      const { fake, upgradeTo, goBack, problems, run, at } = await living();
      let state = seed * 7919;
      const random = (limit: number) => {
        state = (state * 1103515245 + 12345) % 2 ** 31;
        return Math.floor((state / 2 ** 31) * limit);
      };
      for (let run = 0; run < 8; run += 1) {
        const victim = ['m1', 'm2', 'm3', 'w1', 'w2'][random(5)];
        const calls = 8 + random(victim?.startsWith('m') ? 60 : 16);
        const change = (one: Connection) => (one.host.name === victim ? crashing(one, calls, calls % 2 === 0 ? 'after' : 'before') : one);
        // Refused before an upgrade has begun.
        const back = random(2) === 0 ? await goBack({ change }).catch(() => undefined) : undefined;
        const { error } = back ?? (await upgradeTo(v135, { change }));
        if (error === undefined) break;
      }
      await goBack().catch(() => undefined);
      expect([...problems]).toEqual([]);
      const isUpgraded = runningVersions(fake).apiserver?.includes(v135) === true;
      expect([sorted(runningVersions(fake)), fake.cordoned.size]).toEqual([sorted(isUpgraded ? after : before), 0]);
      expect((await run(up, at(isUpgraded ? v135 : 'v1.34.4'))).steps('changed')).toEqual([]);
    },
  );

  test('rolled back from its last step, with an interruption: the direction stays the same', async () => {
    const { fake, upgradeTo, goBack, problems, read, run, at } = await living();
    const path = '/var/lib/trivet/upgrade.json';
    const isStored = () => fake.configMaps.get('kubeadm-config')?.data.ClusterConfiguration?.includes(v135) === true;
    /** m1 has removed the record already. */
    const change = (one: Connection): Connection => ({
      ...one,
      run: async (argv, options) => {
        if (one.host.name === 'm2' && isStored() && argv.join(' ').includes(path)) {
          throw new Failure('CONNECTION_LOST', 'the test broke the connection', { host: 'm2' });
        }
        return one.run(argv, options);
      },
    });
    expect((await upgradeTo(v135, { change })).error).toMatchObject({ code: 'CONNECTION_LOST' });
    expect(['m1', 'm2', 'm3'].map((name) => fake.machines.get(name)?.files.has(path))).toEqual([false, true, true]);
    fake.badSettings.add('kube-scheduler:v1.34.4');
    expect((await goBack()).error).toMatchObject({ code: 'STEP_FAILED' });
    expect(await planRollback(at('v1.34.4'), read())).toEqual({ from: 'v1.34.4', to: v135 });
    fake.badSettings.clear();
    expect((await goBack()).error).toBeUndefined();
    expect([runningVersions(fake), [...problems], fake.cordoned.size]).toEqual([before, [], 0]);
    expect((await run(up, at('v1.34.4'))).steps('changed')).toEqual([]);
  });

  test('a node that its admins have cordoned stays so', async () => {
    const { fake, upgradeTo } = await living();
    fake.cordoned.set('w1', false);
    expect((await upgradeTo(v135)).error).toBeUndefined();
    expect([...fake.cordoned]).toEqual([['w1', false]]);
  });

  test('pods stay where no other node could run them, and everywhere without a drain', async () => {
    const single = await living(clusterFile({ masters: 1, workers: 1, version: 'v1.34.4' }));
    const { error, restarts } = await single.upgradeTo(v135);
    expect([error, restarts.filter((line) => line.includes('drained'))]).toEqual([undefined, []]);
    const { upgradeTo } = await living();
    expect((await upgradeTo(v135, { drainSeconds: 0 })).restarts.filter((line) => line.includes('drained'))).toEqual([]);
  });
});

const withExternalEtcd = [
  ['etcd-on-masters.yaml', ['m1', 'm2', 'm3']],
  ['etcd-machines.yaml', ['e1', 'e2', 'e3']],
] as const;

test.each(everyVariant(withExternalEtcd))(
  'upgrade with an external etcd (%s): its members come first, and go back too',
  async (example, members) => {
    const text = exampleFile(example, 'v1.34.4');
    const { upgradeTo, goBack, problems, run, at, fake } = await living(text);
    const { error, restarts } = await upgradeTo(v135);
    expect([error, restarts.slice(0, 4)]).toEqual([
      undefined,
      [...members.map((name) => `${name} etcd ${v135}`), 'm1 kube-apiserver.yaml'],
    ]);
    expect((await run(up, at(v135))).steps('changed')).toEqual([]);
    fake.badSettings.add('drain m1');
    expect((await upgradeTo(v136)).error).toMatchObject({ code: 'STEP_FAILED' });
    fake.badSettings.clear();
    const back = await goBack();
    expect([back.error, [...problems]]).toEqual([undefined, []]);
    expect(back.restarts).toEqual(expect.arrayContaining(members.map((name) => `${name} etcd ${v135}`)));
    expect((await run(up, at(v135))).steps('changed')).toEqual([]);
  },
);

describe('rollback', () => {
  test.each([
    ['an apiserver', `kube-apiserver:${v135}`, 'm2'],
    ['a scheduler', `kube-scheduler:${v135}`, 'm3'],
    ['a kubelet', 'drain w2', ''],
  ])('from an upgrade that stopped at %s: everything runs as before, and up has nothing to change', async (_, bad, only) => {
    const { fake, upgradeTo, goBack, problems, run, at } = await living();
    const change = (connection: Connection): Connection => ({
      ...connection,
      run: (...args) => {
        if (only === '' || connection.host.name === only) fake.badSettings.add(bad);
        else fake.badSettings.clear();
        return connection.run(...args);
      },
    });
    expect((await upgradeTo(v135, { change })).error).toMatchObject({ code: 'STEP_FAILED' });
    fake.badSettings.clear();
    expect((await goBack()).error).toBeUndefined();
    expect([runningVersions(fake), [...problems], fake.cordoned.size]).toEqual([before, [], 0]);
    expect((await run(up, at('v1.34.4'))).steps('changed')).toEqual([]);
    await expect(goBack()).rejects.toThrow('no upgrade is under way');
  });
});
