import { describe, expect, test } from 'vitest';
import { fakePod, listAnswer, resourceOf } from '../../../test/fake-host/fake-apiserver.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { downNodeProblems } from '../../health/down-nodes.ts';
import type { Problem } from '../../model/check.ts';
import { type LeavingHost, workers } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { onlyCopies, refuseOnlyCopies } from '../../operations/members/only-copies.ts';
import { interruptedTasks, removalEffects, turnEffects } from './drain-effects.ts';
import { cordonPhase } from './drain-phases.ts';
import { milli } from './objects.ts';
import { podsOn } from './pods.ts';
import { switchover } from './replicas/instances.ts';
import { noteKey } from './workloads.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 2 })), undefined);
const hostname = 'kubernetes.io/hostname';

const node = (name: string, spec: object = {}, ready = 'True') => ({
  metadata: { name, labels: { [hostname]: name } },
  spec,
  status: { conditions: [{ type: 'Ready', status: ready }], allocatable: { cpu: '2', pods: '110' } },
});
const m1 = node('m1', { taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] });
const budget = (app: string, [expectedPods, currentHealthy, desiredHealthy]: readonly number[], name = app, spec: object = {}) => ({
  metadata: { name, namespace: 'shop' },
  spec: { selector: { matchLabels: { app } }, ...spec },
  status: { observedGeneration: 1, expectedPods, currentHealthy, desiredHealthy },
});
const volume = (name: string, on: string) => ({
  metadata: { name },
  spec: {
    claimRef: { namespace: 'shop', name },
    local: { path: `/data/${name}` },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostname, operator: 'In', values: [on] }] }] } },
  },
});
const claiming = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });
const bare = { metadata: { ownerReferences: [] } };
const cache = { spec: { volumes: [{ name: 'cache', emptyDir: {} }] } };
const tolerant = { tolerations: [{ operator: 'Exists' as const }] };

type Objects = Readonly<Record<string, readonly object[]>>;

function reading(objects: Objects): ReadFact {
  const all: Objects = { nodes: [m1, node('w1'), node('w2')], ...objects };
  return async (_, { argv: [, , , , path = ''], parse }) =>
    parse({ code: 0, stdout: listAnswer(path, all[resourceOf(path)] ?? []), stderr: '' });
}

const leaving = (more: Partial<LeavingHost>) =>
  workers(cluster)
    .slice(0, 1)
    .map((host): LeavingHost => ({ host, state: 'serving', drainSeconds: 300, ...more }));
const removal = (objects: Objects, more: Partial<LeavingHost> = {}) => removalEffects(cluster, leaving(more), reading(objects));
const upgrade = (objects: Objects, seconds = 300) => turnEffects(cluster, () => true, seconds, reading(objects));
/** The warnings about interruptions have a test of their own. */
const others = (problems: readonly Problem[]) => problems.filter(({ check }) => check !== 'drain-workloads');
const found = async (objects: Objects, effects: (objects: Objects) => ReturnType<typeof upgrade> = removal) =>
  others((await effects(objects)).problems).map(({ severity, message, remedy }) => `${severity}: ${message}; ${remedy}`);
const one = (pattern: RegExp) => [expect.stringMatching(pattern)];

describe('what is destroyed', () => {
  const objects = {
    pods: [
      fakePod('debug', 'w1', bare),
      fakePod('done', 'w1', { ...bare, status: { phase: 'Succeeded' } }),
      fakePod('static', 'w1', { metadata: { ownerReferences: [], annotations: { 'kubernetes.io/config.mirror': 'x' } } }),
      fakePod('web-1', 'w1', cache),
      fakePod('db-0', 'w1', { spec: claiming('loose') }),
      fakePod('other', 'w2', { ...bare, ...cache }),
    ],
    persistentvolumes: [
      volume('here', 'w1'),
      volume('there', 'w2'),
      { metadata: { name: 'loose' }, spec: { claimRef: { namespace: 'shop', name: 'loose' }, hostPath: { path: '/srv' } } },
    ],
  };
  const lines = [
    'the pod shop/debug on w1: no controller starts it again',
    'the emptyDir data of the pod shop/web-1 on w1: cache',
    'access to the PersistentVolume here of the claim shop/here: its data exist only on w1, in /data/here',
    'access to the PersistentVolume loose of the claim shop/loose: its data exist only on w1, in /srv',
  ];

  test.each(['serving', 'unreachable'] as const)('refuseOnlyCopies: -y is not enough for the volumes of a %s node', async (state) => {
    const volumes = await onlyCopies(cluster, leaving({ state }), reading(objects));
    expect([volumes, await onlyCopies(cluster, leaving({ state: 'reinstalled' }), reading(objects))]).toEqual([lines.slice(2), []]);
    const warnings: unknown[] = [];
    const emit = (event: unknown) => void warnings.push(event);
    expect(() => refuseOnlyCopies(volumes, {}, emit)).toThrow('nothing was changed');
    for (const consent of [{ discardVolumes: true }, { dryRun: true }]) refuseOnlyCopies(volumes, consent, emit);
    expect(warnings).toMatchObject([{ message: expect.stringContaining('--discard-volumes') }]);
  });

  test('interruptedTasks names the pods that a start does not continue', async () => {
    const pods = [fakePod('web', 'w1'), fakePod('task', 'w1', { spec: { restartPolicy: 'Never' } })];
    expect(await interruptedTasks({ master: Object(cluster.hosts[0]), read: reading({ pods }) })).toEqual(one(/the pod shop\/task on w1/));
  });

  test('removalEffects names bare pods, emptyDir data and local volumes, also of a node that is dead or deleted', async () => {
    expect(await removal(objects)).toEqual({
      destroys: lines,
      volumes: lines.slice(2),
      evicts: ['db', 'web'].map((name) => `the ReplicaSet shop/${name}: pods are evicted, and start again where they can`),
      problems: [expect.objectContaining({ check: 'drain-workloads' })],
    });
    for (const nodes of [
      [m1, node('w1', {}, 'Unknown'), node('w2')],
      [m1, node('w2')],
    ]) {
      const blocking = { ...objects, nodes, poddisruptionbudgets: [budget('web', [1, 1, 1])] };
      expect(await removal(blocking, { state: 'unreachable', drainSeconds: 0 })).toEqual({
        destroys: lines,
        volumes: lines.slice(2),
        evicts: [],
        problems: [],
      });
    }
  });

  test('removalEffects names the budgets that a removal without a drain ignores', async () => {
    const { destroys, problems } = await removal(
      { pods: [fakePod('web-1', 'w1')], poddisruptionbudgets: [budget('web', [1, 1, 1])] },
      { drainSeconds: 0 },
    );
    expect([destroys, problems]).toEqual([one(/budget shop\/web: its pods stop without an eviction/), []]);
  });

  test('turnEffects names emptyDir data, volumes that do not keep their pod on the node, and the bare pods, which stay', async () => {
    expect((await upgrade(objects)).destroys).toEqual([lines[1], lines[3]]);
    expect(await found(objects, upgrade)).toEqual([...one(/^warning: the pod shop\/debug .* stays/), ...one(/shop\/other/)]);
    expect(await upgrade(objects, 0)).toEqual({ destroys: [], problems: [] });
  });
});

describe('what blocks a drain', () => {
  const pair = (spec: object) => ({
    pods: ['web-1', 'web-2'].map((name) => fakePod(name, 'w1', { spec })),
    poddisruptionbudgets: [budget('web', [2, 2, 1])],
  });
  const repelling = {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostname, labelSelector: { matchLabels: { app: 'web' } } }],
      },
    },
  };

  test.each([
    [
      'a budget that never allows it',
      [budget('web', [1, 1, 1])],
      /^error: .*never allows the eviction of shop\/web-1.*kubectl -n shop edit pdb web/,
    ],
    ['a budget that is used up', [budget('web', [3, 2, 2])], /^error: .*now: 2 of 3 pods are healthy/],
    ['two budgets', [budget('web', [3, 3, 1]), budget('web', [3, 3, 1], 'all')], /^error: .*several disruption budgets.*edit pdb all/],
  ])('%s', async (_, poddisruptionbudgets, pattern) => {
    for (const effects of [removal, upgrade])
      expect(await found({ pods: [fakePod('web-1', 'w1')], poddisruptionbudgets }, effects)).toEqual(one(pattern));
  });

  test('no budget blocks pods that are not evicted, are pending, or are unready and free to go', async () => {
    const pods = [
      fakePod('web-1', 'w1', {
        metadata: { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'web', uid: 'd', controller: true }] },
      }),
      fakePod('web-2', 'w1', { status: { phase: 'Pending' } }),
      fakePod('web-3', 'w1', { status: { conditions: [] } }),
    ];
    const strict = (spec: object) => ({ pods, poddisruptionbudgets: [budget('web', [3, 1, 3], 'web', spec)] });
    expect(await found(strict({ unhealthyPodEvictionPolicy: 'AlwaysAllow' }))).toEqual([]);
    expect(await found(strict({}))).toEqual(one(/shop\/web-3/));
  });

  test.each([
    [{ nodeSelector: { [hostname]: 'w1' } }, {}, 'it selects no other node'],
    [claiming('here'), { persistentvolumes: [volume('here', 'w1')] }, 'no other node can use its volume'],
    [{}, { nodes: [m1, node('w1'), node('w2', { unschedulable: true })] }, 'no other node is ready, uncordoned'],
    [{ containers: [{ resources: { requests: { cpu: '1500m' } } }] }, {}, 'no other node has room'],
    [repelling, {}, 'its anti-affinity'],
  ])('a pod with nowhere to go uses up the budget of the next one (%#)', async (spec, more, reason) => {
    expect(await found({ ...pair(spec), ...more })).toEqual(one(new RegExp(`^error: .*has nowhere to go: ${reason}`)));
  });

  test('pods that can move one after another, and replicas that each wait for their own node, block nothing', async () => {
    expect(await found(pair({}))).toEqual([]);
    const pods = ['w1', 'w2'].map((name) => fakePod(`web-${name}`, name, { spec: claiming(name) }));
    const spread = { ...pair({}), pods, persistentvolumes: [volume('w1', 'w1'), volume('w2', 'w2')] };
    expect([await found(spread), await found(spread, upgrade)]).toEqual([[], []]);
  });

  test('a pod that tolerates everything blocks nothing, unless more return to a leaving node than their budget can lose', async () => {
    expect(await found({ ...pair({}), pods: [fakePod('web-1', 'w1', { spec: tolerant })] })).toEqual(one(/^warning: .*tolerates a cordon/));
    expect(await found(pair(tolerant), upgrade)).toEqual([]);
    expect((await found(pair(tolerant)))[0]).toMatch(/^error: .*tolerate a cordon/);
  });

  test('a pod that is stuck terminating is an error; a finalizer and a long grace period are warnings', async () => {
    const pods = [
      fakePod('held', 'w1', { metadata: { finalizers: ['example.org/hold'] } }),
      fakePod('job', 'w1', { metadata: { finalizers: ['batch.kubernetes.io/job-tracking'] } }),
      fakePod('slow', 'w1', { spec: { terminationGracePeriodSeconds: 3600 } }),
      fakePod('stuck', 'w1', { metadata: { deletionTimestamp: '2020-01-01T00:00:00Z' } }),
    ];
    expect(await found({ pods })).toEqual([
      ...one(/^error: .*kubectl -n shop delete pod stuck --force/),
      ...one(/^warning: .*example.org\/hold.*patch pod held/),
      ...one(/^warning: .*--drain-timeout 3660/),
    ]);
  });

  const webhook = (resource: string, spec: object, more: object = {}, serving = ['uid-hook-1']) => ({
    pods: [fakePod('hook-1', 'w1', { spec })],
    endpointslices: [{ endpoints: serving.map((uid) => ({ targetRef: { uid } })) }],
    namespaces: [{ metadata: { name: 'shop', labels: { own: 'yes' } } }],
    validatingwebhookconfigurations: [
      {
        metadata: { name: 'policy' },
        webhooks: [
          {
            name: 'policy.example.org',
            clientConfig: { service: { namespace: 'shop', name: 'hook' } },
            rules: [{ apiGroups: [''], operations: ['*'], resources: [resource] }],
            ...more,
          },
        ],
      },
    ],
  });

  test('a webhook for pods that is down would leave evicted pods without successors; a denial of the sample says nothing', async () => {
    const objects = { ...webhook('pods', {}, { clientConfig: { url: 'https://example.org' } }), pods: [fakePod('web-1', 'w1')] };
    const answering =
      (message: string, status = '500'): ReadFact =>
      async (host, fact) =>
        fact.name === 'trial-writes POST /api/v1/namespaces/shop/pods'
          ? fact.parse({ code: 0, stdout: `0 ${status} ${JSON.stringify({ message })}`, stderr: '' }, host)
          : reading(objects)(host, fact);
    const down = answering('failed calling webhook "policy.example.org": connection refused');
    const refusal = {
      severity: 'error',
      message: expect.stringMatching(/successor of the pod shop\/web-1: the webhook policy.example.org/),
    };
    expect(others((await removalEffects(cluster, leaving({}), down)).problems)).toMatchObject([refusal]);
    await expect(removalEffects(cluster, leaving({}), answering('timeout', '504'))).rejects.toMatchObject({ code: 'KUBERNETES_BUSY' });
    expect(others((await turnEffects(cluster, () => true, 300, down)).problems)).toMatchObject([refusal]);
    expect(others((await removalEffects(cluster, leaving({}), answering('admission webhook "a" denied the request'))).problems)).toEqual(
      [],
    );
  });

  test('a budget that never allows an eviction names the replicas that help, if any do', async () => {
    const strict = (spec: object) =>
      found({ pods: [fakePod('web-1', 'w1')], poddisruptionbudgets: [budget('web', [2, 2, 2], 'web', spec)] });
    expect(await strict({ minAvailable: 2 })).toEqual(one(/; run 3 replicas, or relax/));
    expect(await strict({ maxUnavailable: '0%' })).toEqual(one(/; relax the budget/));
  });

  test('a webhook whose only pod is evicted: an error if it blocks its own successor, or cannot move and covers what trivet writes', async () => {
    const pinned = { nodeSelector: { [hostname]: 'w1' } };
    expect(await found(webhook('pods', {}), upgrade)).toEqual(
      one(/^error: .*block the replacement.*validatingwebhookconfigurations\/policy/),
    );
    expect(await found(webhook('secrets', pinned))).toEqual(one(/^error: .*cannot move/));
    expect(await found(webhook('services', pinned))).toEqual(one(/^warning: .*cannot move/));
    const exempt = { namespaceSelector: { matchExpressions: [{ key: 'own', operator: 'DoesNotExist' }] } };
    const harmless = [
      webhook('pods', {}, exempt),
      webhook('pods', {}, { failurePolicy: 'Ignore' }),
      webhook('pods', {}, {}, ['uid-hook-1', 'elsewhere']),
    ];
    for (const objects of harmless) expect(await found(objects)).toEqual([]);
  });
});

test('milli reads the quantities of Kubernetes', () => {
  expect(['100m', '1.1', 2, '1Ki', '1k', '1e3', '1Gi', '1n', undefined].map(milli)).toEqual([
    100,
    1100,
    2000,
    1024e3,
    1e6,
    1e6,
    2 ** 30 * 1000,
    1,
    0,
  ]);
});

test('single replicas are named, and pods that no other node can run', async () => {
  const pods = [fakePod('web-1', 'w1', { spec: { nodeSelector: { [hostname]: 'w1' } } }), fakePod('web-2', 'w2'), fakePod('db-0', 'w1')];
  expect((await removal({ pods })).problems.map(({ message }) => message)).toEqual([
    'the pod shop/web-1 stays down: it selects no other node',
    'down until the only replica has started again: ReplicaSet shop/db',
  ]);
});

test('an only replica that stays down is not said to start again', async () => {
  const pods = [fakePod('db-0', 'w1', { spec: { nodeSelector: { [hostname]: 'w1' } } })];
  expect((await removal({ pods })).problems.map(({ message }) => message)).toEqual([
    'the pod shop/db-0 stays down: it selects no other node',
  ]);
});

describe('with an operator', () => {
  const ownerReferences = [{ apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'pg', uid: 'pg', controller: true }];
  const instance = (name: string, on: string, role: string) =>
    fakePod(name, on, {
      metadata: { ownerReferences, labels: { app: role, 'cnpg.io/cluster': 'pg', 'cnpg.io/instanceRole': role } },
      spec: claiming(name),
    });
  const closed = budget('primary', [1, 1, 1]);
  const objects = (...pods: object[]) => ({
    pods,
    poddisruptionbudgets: [{ ...closed, metadata: { ...closed.metadata, ownerReferences } }],
    persistentvolumes: [volume('pg-1', 'w1'), volume('pg-2', 'w2')],
    persistentvolumeclaims: ['pg-1', 'pg-2'].map((name) => ({
      metadata: { name, namespace: 'shop', labels: { 'cnpg.io/cluster': 'pg' } },
    })),
  });
  const [primary, replica] = [instance('pg-1', 'w1', 'primary'), instance('pg-2', 'w2', 'replica')];

  test('its closed budget is refused only if no other pod can take over', async () => {
    expect(await found(objects(primary, replica))).toEqual([]);
    expect(await found(objects(primary), upgrade)).toEqual(one(/^error: .*Cluster pg has no other pod to take over/));
  });

  test('a volume is no only copy while another instance serves, unless that of a dead primary', async () => {
    expect(await removal(objects(primary, replica))).toMatchObject({ volumes: [], destroys: one(/shop\/pg-1, which holds a replica/) });
    const dead = (...pods: object[]) =>
      removal({ ...objects(...pods), nodes: [m1, node('w1', {}, 'Unknown'), node('w2')] }, { state: 'unreachable' });
    expect((await dead(primary, replica)).volumes).toEqual(one(/pg-1/));
    expect((await dead(instance('pg-2', 'w2', 'primary'))).volumes).toEqual([]);
  });

  test.for([
    ['unhealthy', 'replica', 'the Cluster.postgresql.cnpg.io shop/pg is getting a new primary'],
    ['unhealthy', 'primary', undefined],
    ['primary', 'replica', undefined],
  ] as const)('switchover: with %s here and %s elsewhere', async ([here, there, why]) => {
    const api = {
      master: cluster.hosts[0] ?? expect.fail(),
      read: reading(objects(instance('pg-1', 'w1', here), instance('pg-2', 'w2', there))),
    };
    expect(await switchover(api, await podsOn(api, ['w1']))).toBe(why);
  });

  test('cordonPhase: waits for replicas unless the node is drained, or its turn has begun', async () => {
    const rules = { hosts: workers, leaves: false, concerns: () => true, seconds: () => 1, remedy: () => '' };
    const waits = async (w1: object, ...pods: object[]) => {
      const input = { cluster, host: workers(cluster)[0] ?? expect.fail(), read: reading({ pods, nodes: [m1, w1] }) };
      return (await cordonPhase('cordon', rules).awaits?.(input)) !== undefined;
    };
    const cordoned = node('w1', { unschedulable: true });
    const begun = {
      ...cordoned,
      metadata: { name: 'w1', annotations: { [noteKey]: '{"formatVersion":1,"started":"","ready":{},"uids":{}}' } },
    };
    expect([await waits(node('w1')), await waits(cordoned, primary)]).toEqual([true, true]);
    expect([await waits(cordoned), await waits(begun, primary)]).toEqual([false, false]);
  });

  test.for([
    [[instance('pg-2', 'w2', 'replica')], /lost their primary.*shop\/pg; wait/],
    [[], /only on this node.*shop\/pg; wait/],
  ] as const)('downNodeProblems: a dead primary, case %#', async ([others, says]) => {
    const read = reading({ ...objects(instance('pg-1', 'w1', 'primary'), ...others), nodes: [m1, node('w1', {}, 'Unknown'), node('w2')] });
    const problems = await downNodeProblems({ master: cluster.hosts[0] ?? expect.fail(), read }, ['w1']);
    expect(problems.map(({ message, remedy }) => `${message}; ${remedy}`)).toEqual(one(says));
  });

  test('downNodeProblems: tells whether to wait or to fence', async () => {
    const stateful = (name: string, on: string) =>
      fakePod(name, on, {
        metadata: { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid: name, controller: true }] },
        spec: claiming(name),
      });
    const all = objects(instance('pg-1', 'w1', 'replica'), instance('pg-2', 'w2', 'primary'), stateful('san', 'w1'), stateful('disk', ''));
    const read = reading({
      ...all,
      pods: [...all.pods, fakePod('web-1', 'w1'), fakePod('debug', 'w1', bare), fakePod('fine', 'w2')],
      persistentvolumes: [...all.persistentvolumes, volume('disk', 'w1')],
      nodes: [m1, node('w1', {}, 'Unknown'), node('w2')],
    });
    const problems = await downNodeProblems({ master: cluster.hosts[0] ?? expect.fail(), read }, ['w1']);
    expect(problems.map(({ message, remedy }) => `${message}; ${remedy}`)).toEqual([
      ...one(/only on this node: StatefulSet shop\/disk; wait/),
      ...one(/known to be off: StatefulSet shop\/san; if it is off: trivet fence w1/),
      ...one(/lost a replica.*shop\/pg; wait/),
      ...one(/interrupted: Pod shop\/debug;/),
      ...one(/by themselves.*: ReplicaSet shop\/web; wait/),
    ]);
  });
});
