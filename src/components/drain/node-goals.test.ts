import { expect, test } from 'vitest';
import { fakePod, listAnswer, resourceOf } from '../../../test/fake-host/fake-apiserver.ts';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import type { ReadFact } from '../../model/fact.ts';
import { evicted } from './evictions.ts';
import { cordoned, detached, type Goal, returned, uncordoned } from './node-goals.ts';

const mark = 'trivet.dev/upgrade';
const refusal =
  '{"kind":"Status","message":"Cannot evict pod.","details":{"causes":[{"message":"The disruption budget web needs 2"}]}}\n429';

const nodeWith = (unschedulable: boolean, annotations: object = {}) => ({
  metadata: { name: 'w1', annotations },
  spec: { unschedulable },
  status: {
    nodeInfo: { kubeletVersion: 'v2', bootID: 'new' },
    conditions: [{ type: 'Ready', status: 'True' }],
    volumesAttached: [{ name: 'csi/x^a' }, { name: 'csi/x^bb' }],
  },
});

async function ask(goal: Goal, { node = nodeWith(true, { [mark]: 'cordoned' }), pods = [] as object[], acts = true, answers = true } = {}) {
  const writes: string[] = [];
  const read: ReadFact = async (_, { argv: [, , , name, path = '', , target = ''], stdin, parse }) => {
    if (name === 'api-write') writes.push(target.endsWith('eviction') ? (target.split('/')[6] ?? '') : String(stdin));
    const stdout =
      name === 'api-write'
        ? target.endsWith('eviction')
          ? refusal
          : '{}\n200'
        : listAnswer(path, resourceOf(path) === 'nodes' ? [node] : pods);
    return parse({ code: 0, stdout: answers ? stdout : '', stderr: '' });
  };
  const lacks = await goal({ api: { master: fakeHost('m1'), read }, name: 'w1', mark, acts }).catch(() => 'no answer');
  return { lacks, writes };
}

test('cordoned marks the node in the same request, unless its owner has cordoned it', async () => {
  expect((await ask(cordoned, { node: nodeWith(false) })).writes).toEqual([
    `{"metadata":{"annotations":{"${mark}":"cordoned"}},"spec":{"unschedulable":true}}`,
  ]);
  expect(await ask(cordoned, { node: nodeWith(true) })).toEqual({ lacks: undefined, writes: [] });
  expect(await ask(cordoned, { node: nodeWith(false), acts: false })).toEqual({ lacks: expect.any(String), writes: [] });
});

test('uncordoned opens only what trivet has cordoned, and only with the new kubelet', async () => {
  expect((await ask(uncordoned('v2'))).writes).toEqual([`{"metadata":{"annotations":{"${mark}":null}},"spec":{"unschedulable":null}}`]);
  expect((await ask(uncordoned(), { node: nodeWith(true, { [mark]: 'kept' }) })).writes).toEqual([
    `{"metadata":{"annotations":{"${mark}":null}},"spec":{}}`,
  ]);
  expect(await ask(uncordoned('v2'), { node: nodeWith(true) })).toEqual({ lacks: undefined, writes: [] });
  expect(await ask(uncordoned('v3'))).toEqual({ lacks: 'w1 is not Ready with v3', writes: [] });
});

test('detached waits only for the given volumes, and returned for the boot and the pods', async () => {
  expect([(await ask(detached(['csi/x^a']))).lacks, (await ask(detached(['csi/x^b']))).lacks]).toEqual(['csi/x^a is attached', undefined]);
  const pods = [fakePod('agent', 'w1', { status: { containerStatuses: [{ state: { running: { startedAt: '2027-01-02' } } } as never] } })];
  const lacks = async (boot: string, since: string) => (await ask(returned(boot, since, ['uid-agent']), { pods })).lacks;
  expect([await lacks('old', ''), await lacks('new', '2027-01-03'), await lacks('new', '2027-01-01')]).toEqual([
    'w1 is not Ready',
    'the pod shop/agent is not ready',
    undefined,
  ]);
});

const deleting = { metadata: { deletionTimestamp: '2027-01-01T00:00:00Z' } };
const all = (...names: readonly string[]) => evicted(names.map((name) => ({ uid: `uid-${name}` })));

test('evicted asks for each pod that is not terminating yet, and names the budget that refuses', async () => {
  const pods = [fakePod('web-1', 'w1'), fakePod('web-2', 'w1', deleting)];
  expect(await ask(all('web-1', 'web-2'), { pods })).toEqual({
    lacks: '2 left; shop/web-1: The disruption budget web needs 2; shop/web-2: terminating',
    writes: ['web-1'],
  });
  expect(await ask(all('web-1'), { pods, acts: false })).toEqual({ lacks: '1 left; shop/web-1: it still runs', writes: [] });
});

test('evicted is reached although a successor has returned to the node, or a finalizer keeps a pod that has stopped', async () => {
  const pods = [
    fakePod('web-9', 'w1'),
    fakePod('held', 'w1', { metadata: { deletionGracePeriodSeconds: 0 } }),
    fakePod('job', 'w1', { status: { phase: 'Succeeded' } }),
  ];
  expect(await ask(all('web-1', 'held', 'job'), { pods })).toEqual({ lacks: undefined, writes: [] });
});

test('an apiserver that does not answer is no answer', async () => {
  for (const goal of [cordoned, all('a'), uncordoned('v2')])
    expect(await ask(goal, { answers: false })).toEqual({ lacks: 'no answer', writes: [] });
});

const starting = { status: { conditions: [] } };
const homeless = { status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] } };

test.each([
  ['both are ready', [fakePod('web-1', 'w1')], 'web-1'],
  ['the successor starts', [fakePod('web-3', 'w2', starting), fakePod('web-4', '', homeless)], ''],
  ['there is no successor yet', [fakePod('db-0', 'w2')], ''],
  ['another drain has evicted the other', [fakePod('web-3', 'w2', deleting)], ''],
  ['the successor is ready', [fakePod('web-3', 'w2')], 'web-2'],
  ['a new revision serves', [fakePod('new-3', 'w2')], 'web-2'],
  ['only a broken one has a node', [fakePod('web-3', '', homeless), fakePod('web-broken', 'w2', starting)], 'web-2'],
  ['no node can run the successor', [fakePod('web-3', '', homeless)], 'web-2'],
])('evicted keeps the last replica while another may start: %s', async (_, others, gone) => {
  const goal = evicted([
    { uid: 'uid-web-1', kin: ['web'] },
    { uid: 'uid-web-2', kin: ['web', 'new', 'uid-web-broken'] },
  ]);
  expect((await ask(goal, { pods: [...others, fakePod('web-2', 'w1')] })).writes.join()).toBe(gone);
});
