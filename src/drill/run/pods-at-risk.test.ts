import { expect, test } from 'vitest';
import type { Host } from '../../model/host.ts';
import { lostPods, podsAtRisk } from './pods-at-risk.ts';

const { signal } = new AbortController();
const pod = (name: string, kind?: string, metadata = {}, phase = 'Running') => ({
  metadata: { name, uid: name, namespace: 'shop', ownerReferences: kind ? [{ kind, name, controller: true }] : [], ...metadata },
  status: { phase },
});
const marked = { annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false' } };
const atRisk = (...pods: ReturnType<typeof pod>[]) => podsAtRisk({ list: async () => pods }, [{ name: 'w1' } as Host], signal);

test('podsAtRisk: names running pods without a controller, of Jobs, and marked ones', async () => {
  const others = [pod('web', 'ReplicaSet'), pod('etcd', 'Node'), pod('done', 'Job', {}, 'Succeeded')];
  const found = await atRisk(pod('bare'), pod('report', 'Job'), pod('marked', 'ReplicaSet', marked), ...others);
  expect(found.map(({ name }) => name)).toEqual(['bare', 'report', 'marked']);
});

test('lostPods: finds deleted and failed pods, but not that of a Job that has finished', async () => {
  const before = await atRisk(...['kept', 'gone', 'going', 'failed'].map((name) => pod(name)), pod('open', 'Job'), pod('done', 'Job'));
  const objects: Record<string, object> = {
    'pods/kept': pod('kept'),
    'pods/going': pod('going', undefined, { deletionTimestamp: 'now' }),
    'pods/failed': pod('failed', undefined, {}, 'Failed'),
    'jobs/open': { status: {} },
    'jobs/done': { status: { completionTime: 'now' } },
  };
  const lost = await lostPods({ get: async (path) => objects[path.replace(/.*shop\//, '')] as never }, before, signal);
  expect(lost.map(({ pod, state }) => `${pod} ${state}`)).toEqual([
    'shop/gone deleted',
    'shop/going deleted',
    'shop/failed ended',
    'shop/open deleted',
  ]);
});
