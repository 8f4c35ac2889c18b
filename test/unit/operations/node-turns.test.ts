/** The rolling loop on fake hosts: overlapping turns, and kubelet settings on nodes that run pods. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { nodeTurns } from '../../../src/components/drain/node-turns.ts';
import { detachVolumes } from '../../../src/components/nodes/leaving-nodes.ts';
import { kubeletRoom, podsMemory } from '../../../src/components/settings/kubelet-room.ts';
import type { PodObject } from '../../../src/model/api-objects.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import { workers } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { drainsOf } from '../../../src/operations/upgrade/drains.ts';
import { fakePod, listAnswer, resourceOf } from '../../fake-host/fake-apiserver.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { connectTo } from '../../fake-host/fake-machine.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';
import { phase } from '../../fake-host/small-operation.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-turns-'));
  bundle = await fakeBundle(directory, 'v1.34.4');
});
afterAll(() => rm(directory, { recursive: true }));

const file = clusterFile({ masters: 1, workers: 4, version: 'v1.34.4' });

describe('nodeTurns', () => {
  /** The nodes in `sharing` have one pod each of a budget that allows one to be missing, and that pod runs only on its own node. */
  async function turns(atOnce: number, sharing: readonly string[], interrupted?: string) {
    const { fake, cluster, run } = await livingCluster(file, bundle);
    if (interrupted !== undefined) {
      fake.cordoned.set(interrupted, true);
      fake.drained.add(interrupted);
    }
    const cordoned: string[] = [];
    const budgeted = (connection: Connection): Connection => ({
      ...connection,
      run: async (argv, options) => {
        await new Promise(setImmediate);
        const node = /app-(\w+)\/eviction/.exec(argv.at(-1) ?? '')?.[1] ?? '';
        if (sharing.includes(node) && sharing.some((other) => fake.drained.has(other))) return { code: 0, stdout: '{}\n429', stderr: '' };
        cordoned.push([...fake.cordoned.keys()].join());
        return connection.run(argv, options);
      },
    });
    const mark = { kind: 'file', path: '/changed', content: '', mode: 0o600, owner: 'root:root' } as const;
    const change = phase('change', { mark }, { hosts: workers });
    const stage = nodeTurns({ change, concerns: () => true, drainSeconds: 600, gate: [], atOnce: () => atOnce });
    const { error, steps } = await run({ name: 'test', summary: '', needs: 'every-host', stages: [stage] }, cluster, budgeted);
    const changed = steps('changed').flatMap((step) => /^w\d(?= change)/.exec(step) ?? []);
    return { error, changed, cordoned: [...new Set(cordoned)].filter(Boolean), left: fake.cordoned.size };
  }

  test('one node alone, then overlapping turns; nodes that share a budget do not wait for each other for ever', async () => {
    const { error, changed, cordoned, left } = await turns(2, ['w2', 'w3']);
    expect([error, changed.toSorted(), left]).toEqual([undefined, ['w1', 'w2', 'w3', 'w4'], 0]);
    expect(cordoned.filter((names) => names.includes('w1'))).toEqual(['w1']);
    expect(Math.max(...cordoned.map((names) => names.split(',').length))).toBe(2);
  });

  test('a node that an interrupted run has drained comes first, as the others may need its pods', async () => {
    expect(await turns(1, ['w1', 'w3'], 'w3')).toMatchObject({ error: undefined, changed: ['w3', 'w1', 'w2', 'w4'], left: 0 });
  });
});

describe('kubelet settings', () => {
  const withKubelet = (settings: string) =>
    bind(specOf(file.replace('kubernetes: {', `kubernetes: { kubeadm: { kubeletConfiguration: { ${settings} } },`)), bundle);
  const spec = { containers: [{ name: 'web', resources: { requests: { cpu: '100m', memory: '200Mi' } } }] };
  const pods = Array.from({ length: 13 }, (_, index) => fakePod(`web-${index}`, 'w2', { spec }));

  test.each([
    ['maxPods: 10', 'it runs 14 pods, and the new maxPods would leave room for 10'],
    ['podsPerCore: 6', 'room for 12'],
    ['kubeReserved: { cpu: 500m }, systemReserved: { cpu: 300m }', 'request 1300m of cpu'],
    ['reservedSystemCPUs: "0"', 'room for 1000m'],
    ['systemReserved: { memory: 1400Mi }', 'room for 2596Mi'],
    ['maxPods: 14, kubeReserved: { cpu: 700m }', undefined],
  ])('kubeletRoom with %s', async (settings, message) => {
    const { fake, read } = await livingCluster(file, bundle);
    fake.objects.set('pods', pods);
    const cluster = withKubelet(settings);
    const expected = message === undefined ? [] : [{ severity: 'error', host: 'w2', message: expect.stringContaining(message) }];
    expect(await kubeletRoom.run({ cluster, hosts: cluster.hosts, read: read() })).toMatchObject(expected);
  });

  test.each([
    ['1400Mi', 0, 'its pods request 2600Mi of memory, and the new reservedMemory would leave room for 2596Mi'],
    ['1Gi', 3000, 'its pods use 3000Mi of memory'],
    ['7600Mi', 0, 'reservedMemory 7600Mi would leave its pods less than 256Mi'],
    ['1Gi', 2000, undefined],
    ['none', 4000, undefined],
  ])('kubeletRoom with reservedMemory %s, and %i MiB in use', async (size, used, message) => {
    const stat = `file 9999999999\nanon ${used * 2 ** 20}\n`;
    const { fake, read } = await livingCluster(file, bundle, [
      (argv, { host }) => (argv[2] === podsMemory.argv[2] && host.name === 'w2' ? { stdout: stat } : undefined),
    ]);
    fake.objects.set('pods', pods);
    const cluster = bind(specOf(file.replace('  hosts:', `  reservedMemory: ${size}\n$&`)), bundle);
    const found = await kubeletRoom.run({ cluster, hosts: cluster.hosts, read: read() });
    expect(found.filter(({ host }) => host === 'w2')).toMatchObject(
      message ? [{ severity: 'error', message: expect.stringContaining(message) }] : [],
    );
  });

  test('kubeletRoom lists nothing while these settings stay', async () => {
    const { read, cluster } = await livingCluster(file, bundle);
    const names: string[] = [];
    const recording: ReadFact = (host, fact) => {
      names.push(fact.name);
      return read()(host, fact);
    };
    expect(await kubeletRoom.run({ cluster, hosts: cluster.hosts, read: recording })).toEqual([]);
    expect(names.filter((name) => name.startsWith('cluster-objects'))).toEqual([]);
  });

  test.each<[string, readonly PodObject[], string | undefined]>([
    ['is rejected', [fakePod('web-1', 'w2', { status: { phase: 'Failed', reason: 'SysctlForbidden' } })], 'has ended the pod shop/web-1'],
    [
      'is gone, and its successor finds no node',
      [fakePod('web-2', '', { status: { phase: 'Pending', conditions: [] } })],
      'shop/web-2 is not ready',
    ],
    ['completes', [fakePod('web-1', 'w2', { status: { phase: 'Succeeded', conditions: [] } })], undefined],
  ])('up, when a pod %s after its kubelet has restarted', async (_, after, message) => {
    const { fake, run } = await livingCluster(file, bundle);
    fake.objects.set('pods', [fakePod('web-1', 'w2')]);
    fake.restarts.length = 0;
    const { error } = await run(up, withKubelet('maxPods: 100'), (connection) => ({
      ...connection,
      run: (...args) => {
        if (fake.restarts.includes('w2 config.yaml')) fake.objects.set('pods', after);
        return connection.run(...args);
      },
    }));
    expect(error).toEqual(
      message && expect.objectContaining({ code: 'STEP_FAILED', host: 'w2', message: expect.stringContaining(message) }),
    );
    expect(fake.restarts.map((line) => line.slice(0, 2)).join()).toBe(message === undefined ? 'm1,w1,w2,w3,w4' : 'm1,w1,w2');
  });
});

test('detachVolumes waits for the volumes of a leaving node, except those of pods that stay on it', async () => {
  const cluster = bind(specOf(file), undefined);
  const [host] = workers(cluster);
  if (host === undefined) throw new Error('no worker');
  const volumesAttached = ['moved', 'used'].map((handle) => ({ name: `kubernetes.io/csi/disk^${handle}` }));
  const objects: Readonly<Record<string, readonly object[]>> = {
    nodes: [{ metadata: { name: 'w1' }, status: { conditions: [{ type: 'Ready', status: 'True' }], volumesAttached } }],
    pods: [fakePod('agent', 'w1', { spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] } })],
    persistentvolumes: [{ spec: { claimRef: { namespace: 'shop', name: 'data' }, csi: { driver: 'disk', volumeHandle: 'used' } } }],
  };
  const read: ReadFact = async (_, { argv: [, , , , path = ''], parse }) =>
    parse({ code: 0, stdout: listAnswer(path, objects[resourceOf(path)] ?? []), stderr: '' });
  const steps = await detachVolumes.plan({ cluster: { ...cluster, leaving: [{ host, state: 'serving', drainSeconds: 60 }] }, host, read });
  const lacking = () => Promise.all(steps.map(({ action }) => action.kind === 'request' && action.lacks(read, false)));
  expect(await lacking()).toEqual(['kubernetes.io/csi/disk^moved is attached']);
  volumesAttached.shift();
  expect(await lacking()).toEqual([undefined]);
});

test('drainsOf refuses a new upgrade for a budget; one that has begun goes on, even without an API', async () => {
  const { fake, cluster, read, powerOff } = await livingCluster(file, bundle);
  const status = { observedGeneration: 1, expectedPods: 1, currentHealthy: 1, desiredHealthy: 1 };
  fake.objects.set('poddisruptionbudgets', [
    { metadata: { name: 'db', namespace: 'shop' }, spec: { selector: { matchLabels: { app: 'db' } } }, status },
  ]);
  fake.objects.set('pods', [fakePod('db-0', 'w2', { spec: { volumes: [{ name: 'cache', emptyDir: {} }] } })]);
  const site = siteOf(cluster, connectTo());
  const drains = (begun: boolean, goal = 'v1.35.0') => drainsOf(site, { goal, drainSeconds: 300, begun }, read());
  await expect(drains(false)).rejects.toMatchObject({
    code: 'PREFLIGHT',
    findings: [expect.stringMatching(/shop\/db never.*--drain-timeout 0/)],
  });
  expect(await drains(false, 'v1.34.4')).toEqual({ destroys: [], evicts: [] });
  expect([(await drains(true)).destroys, site.warnings]).toEqual([
    ['the emptyDir data of the pod shop/db-0 on w2: cache'],
    ['only replica', 'budget shop/db', 'only replica'].map((text) => expect.stringContaining(text)),
  ]);
  powerOff('m1');
  expect((await drains(true)).destroys).toEqual([expect.stringContaining('still to be evicted')]);
});
