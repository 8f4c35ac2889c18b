import { expect, test } from 'vitest';
import { fakePod, listAnswer, resourceOf } from '../../../test/fake-host/fake-apiserver.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import type { Api } from './cluster-objects.ts';
import { lastAttempts } from './interruptions.ts';
import { podsOn } from './pods.ts';
import { noteKey, noteOn, takeNote, workloadsReturn } from './workloads.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 2 })), undefined);
type Objects = Readonly<Record<string, readonly object[]>>;
const apiOf = (objects: Objects): Api => ({
  master: chosenHost(cluster, 'm1'),
  read: async (_, { argv: [, , , , path = ''], parse }) =>
    parse({ code: 0, stdout: listAnswer(path, objects[resourceOf(path)] ?? []), stderr: '' }),
});
const owned = (kind: string, name: string) => ({ ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }] });
const web = (name: string, node: string, status = {}, hash = 'a') =>
  fakePod(name, node, { status, metadata: { ...owned('ReplicaSet', `web-${hash}`), labels: { 'pod-template-hash': hash } } });
const deployment = (replicas: number, status = {}) => [{ metadata: { name: 'web' }, spec: { replicas }, status }];
const failing: object = { conditions: [], containerStatuses: [{ state: { waiting: { reason: 'ErrImageNeverPull' } } }] };
const homeless = { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] };
const other = web('b', 'w2');
const before = [
  web('a', 'w1'),
  other,
  web('old', '', homeless),
  fakePod('broken', 'w1', { status: failing }),
  fakePod('task', 'w1', { spec: { restartPolicy: 'Never' } }),
];
const note = await takeNote(apiOf({ pods: before }), 'w1', false);
const cordoned = [{ metadata: { name: 'w1', annotations: { [noteKey]: JSON.stringify(note) } }, spec: { unschedulable: true } }];

async function found(objects: Objects, halted = false) {
  const api = apiOf({ deployments: deployment(2), ...objects });
  const problems = await workloadsReturn(api, 'w1', note, halted).run({ cluster, hosts: [], read: api.read });
  return problems.map(({ message }) => message.replace('the Deployment shop/web has 1 of its 2 ready pods ', '')).join();
}

test('a note counts the ready pods on all nodes, and leaves out tasks and what is broken', () => {
  expect(note.ready).toEqual({ 'Deployment shop/web': 2 });
});

test.each([
  ['a successor of a new revision', { pods: [other, web('c', 'w2', {}, 'new')] }, ''],
  ['a successor without its image', { pods: [other, web('c', 'w2', failing)] }, '(c on w2: ErrImageNeverPull)'],
  [
    'no successor',
    { pods: [other], deployments: deployment(2, { conditions: [{ type: 'ReplicaFailure', message: 'quota' }] }) },
    '(quota)',
  ],
  ['fewer replicas', { pods: [other], deployments: deployment(1) }, ''],
  ['a deletion', { pods: [], deployments: [] }, ''],
  ['a pod that waits for a node that is out of service', { pods: [other, web('c', '', homeless)], nodes: cordoned }, ''],
  [
    'a failing successor beside a pod that never had a node',
    { pods: [other, web('old', '', homeless), web('c', 'w2', failing)], nodes: cordoned },
    '(c on w2: ErrImageNeverPull)',
  ],
  ['a pod without a node when all are back', { pods: [other, web('c', '', homeless)] }, '(c: Unschedulable)'],
])('workloadsReturn after %s', async (_, objects, expected) => {
  expect(await found(objects)).toBe(expected);
});

test('the status of a pod from before its host was stopped does not count', async () => {
  const started = { containerStatuses: [{ state: { running: { startedAt: '2027-01-01T00:00:00Z' } } }] };
  expect([await found({ pods: before }, true), await found({ pods: [other, web('a', 'w1', started)] }, true)]).toEqual([
    '(a on w1: it is starting)',
    '',
  ]);
});

const onDisruption = (action: string) => ({ podFailurePolicy: { rules: [{ action, onPodConditions: [{ type: 'DisruptionTarget' }] }] } });

test.each([
  [{ backoffLimit: 0 }, 0, 1],
  [{}, 5, 0],
  [{}, 6, 1],
  [{ backoffLimit: 0, ...onDisruption('Ignore') }, 0, 0],
  [onDisruption('FailJob'), 0, 1],
])('a Job with %j and %i failures has %i pods that a drain waits for', async (spec, failed, count) => {
  const api = apiOf({
    pods: [fakePod('a', 'w1', { metadata: owned('Job', 'a') })],
    jobs: [{ metadata: { name: 'a' }, spec, status: { failed } }],
  });
  expect(await lastAttempts(api, await podsOn(api, ['w1']))).toHaveLength(count);
});

test.each(['x', 'null', '{}', '{"ready":null}'])('the note %s counts as none', (text) => {
  expect(noteOn({ metadata: { name: 'w1', annotations: { [noteKey]: text } } })).toBeUndefined();
});

test.each([
  ['for a while if its node has left', false, 15],
  ['until the timeout if its node is back', true, 400],
])('an operator that makes no new pod is waited for %s', async (_, isBack, expected) => {
  const api = apiOf({});
  const check = workloadsReturn(api, 'w1', { ...note, ready: { 'InstanceManager.longhorn.io shop/a': 1 } }, isBack);
  let rounds = 0;
  while (rounds < 400 && (await check.run({ cluster, hosts: [], read: api.read })).length > 0) rounds++;
  expect(rounds).toBe(expected);
});
