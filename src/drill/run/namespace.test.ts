import { expect, it, vi } from 'vitest';
import type { JsonObject } from '../../model/json.ts';
import { makeNamespace, removeLeftovers, removeNamespace } from './namespace.ts';

const signal = new AbortController().signal;

function fakeApi(left: readonly string[] = []) {
  const created = new Map<string, JsonObject>();
  const deleted: string[] = [];
  const client = {
    list: async () => left.map((name) => ({ metadata: { name } })),
    async create(path: string, object: JsonObject) {
      created.set(`${path} ${object.kind} ${created.size}`, object);
      return { status: { token: `token of ${path.split('/').at(-2)}` } };
    },
    update: vi.fn(async () => ({})),
    async delete(path: string) {
      deleted.push(path);
      return true;
    },
  };
  return { client, created, deleted };
}

it('makeNamespace: returns a token that may only watch one object, and one limited to the namespace', async () => {
  const { client, created } = fakeApi();
  const tokens = await makeNamespace(client, { name: 'trivet-drill-d1', run: 'd1', seconds: 900, signal });
  expect(tokens.onHosts.reveal()).toBe('token of on-hosts');
  const objects = [...created.values()];
  const roles = objects.filter(({ kind }) => kind === 'Role');
  expect(roles.find(({ metadata }) => JSON.stringify(metadata).includes('on-hosts'))?.rules).toEqual([
    { apiGroups: [''], resources: ['configmaps'], resourceNames: ['counter-d1'], verbs: ['watch'] },
  ]);
  // Nothing is cluster-wide, so deleting the namespace removes everything.
  expect(objects.map(({ kind }) => kind).filter((kind) => String(kind).startsWith('Cluster'))).toEqual([]);
  expect(objects.find(({ kind }) => kind === 'Namespace')).toMatchObject({
    metadata: { labels: { 'trivet.dev/drill': 'true', 'pod-security.kubernetes.io/enforce': 'baseline' } },
  });
  expect(objects.filter(({ kind }) => kind === 'TokenRequest').map(({ spec }) => spec)).toEqual([
    { expirationSeconds: 900 },
    { expirationSeconds: 900 },
  ]);
});

it('makeNamespace: removes leftovers of killed drills; removeNamespace invalidates the tokens', async () => {
  const { client, deleted } = fakeApi(['trivet-drill-old']);
  await makeNamespace(client, { name: 'trivet-drill-d1', run: 'd1', seconds: 1, signal });
  const old = '/api/v1/namespaces/trivet-drill-old';
  expect(deleted).toEqual([old, `${old}/serviceaccounts`]);
  await removeNamespace(client, 'trivet-drill-d1');
  expect(deleted).toContain('/api/v1/namespaces/trivet-drill-d1/serviceaccounts');
});

it('removeLeftovers: releases a namespace only if an API that is down is all that keeps it', async () => {
  const held = (name: string, ...types: string[]) => ({
    metadata: { name, deletionTimestamp: 'now' },
    spec: { finalizers: ['example.com/audit', 'kubernetes'] },
    status: { conditions: [...types.map((type) => ({ type, status: 'True' })), { type: 'NamespaceFinalizersRemaining', status: 'False' }] },
  });
  const down = 'NamespaceDeletionDiscoveryFailure';
  const left = [held('empty', down), held('full', down, 'NamespaceContentRemaining'), held('new')];
  const { client } = fakeApi();
  await removeLeftovers({ ...client, list: async () => left }, signal);
  const released = { ...left[0], spec: { finalizers: ['example.com/audit'] } };
  expect(client.update.mock.calls).toEqual([['/api/v1/namespaces/empty/finalize', released, { signal }]]);
});
