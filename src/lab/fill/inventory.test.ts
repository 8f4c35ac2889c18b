import { expect, test } from 'vitest';
import { describeDifference, differences, type Item, nodeItems, objectItem, replicasItem } from './inventory.ts';

const secret = {
  kind: 'Secret',
  metadata: { name: 'web', namespace: 'shop', uid: 'u1', resourceVersion: '1' },
  data: { word: 'dmlzaWJsZQ==' },
};
const compare = (before: readonly Item[], after: readonly Item[], hosts = ['w1']) =>
  differences({ hosts: ['w1'], items: [...before] }, { hosts, items: [...after] }).map(describeDifference);

test('objectItem ignores what controllers write, and stores no content', () => {
  const later = { ...secret, metadata: { ...secret.metadata, resourceVersion: '2' }, status: { phase: 'Active' } };
  expect(objectItem(later)).toEqual(objectItem(secret));
  expect(JSON.stringify(objectItem(secret))).not.toContain(secret.data.word);
});

test.each([
  ['uid', { metadata: { ...secret.metadata, uid: 'u2' } }],
  ['data', { data: {} }],
  ['deletionTimestamp', { metadata: { ...secret.metadata, deletionTimestamp: 'now' } }],
])('differences names a change of %s', (field, change) => {
  expect(compare([objectItem(secret)], [objectItem({ ...secret, ...change })])).toEqual([
    expect.stringContaining(`Secret shop/web has changed (${field}: `),
  ]);
});

test('differences ignores the defaults that an upgrade adds to a spec, but not a change of it', () => {
  const set = (generation: number, spec: object) => [
    objectItem({ kind: 'StatefulSet', metadata: { name: 'db', uid: 'u', generation }, spec }),
  ];
  expect(compare(set(1, { replicas: 2 }), set(1, { replicas: 2, maxUnavailable: 1 }))).toEqual([]);
  expect(compare(set(1, { replicas: 2 }), set(2, { replicas: 1 }))).toEqual(['StatefulSet db has changed (generation: 1 → 2)']);
});

test('differences tells a file that is gone from one on a host that is off, and ignores additions', () => {
  const file = { kind: 'file', name: '/etc/a', host: 'w1', state: { content: '1' } };
  expect(compare([file], [{ ...file, host: 'w2' }])).toEqual(['file /etc/a on w1 is gone']);
  expect(compare([file], [], [])).toEqual(['file /etc/a on w1 cannot be read: the host is off']);
});

test('nodeItems has only the labels and taints of users', () => {
  const labels = { 'kubernetes.io/os': 'linux', 'node-role.kubernetes.io/worker': '', disk: 'ssd' };
  const taints = [
    { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
    { key: 'example.com/gpu', effect: 'NoSchedule' },
  ];
  expect(nodeItems({ metadata: { name: 'w1', labels }, spec: { taints } })).toEqual([
    { kind: 'label', name: 'disk', host: 'w1', state: { value: 'ssd' } },
    { kind: 'taint', name: 'example.com/gpu:NoSchedule', host: 'w1', state: { value: '' } },
  ]);
});

test.each([
  ['may follow new nodes', {}, 4, 0],
  ['must stay on the same nodes', {}, 2, 1],
  ['must stay if they were scaled by hand', { 'example.com/scaled': 'by-hand' }, 4, 1],
])('the replicas of DNS %s', (_, annotations, nodesAfter, found) => {
  const dns = (replicas: number, nodes: number) => ({
    hosts: [],
    items: [replicasItem({ metadata: { name: 'coredns', annotations }, spec: { replicas } }, nodes)],
  });
  expect(differences(dns(1, 2), dns(3, nodesAfter))).toHaveLength(found);
});
