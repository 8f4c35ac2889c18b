import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { clusterWith } from '../../../test/fake-host/addon-input.ts';
import { hooksIn, replacedIn } from './chart-hooks.ts';
import { deletedByHooks } from './held-data.ts';
import { planRemoval } from './plan-removal.ts';

const hook = (kind: string, events: string, name: object = { name: 'a' }) => ({
  apiVersion: 'v1',
  kind,
  metadata: { ...name, namespace: 'shop', annotations: { 'helm.sh/hook': events } },
});

test('an upgrade destroys the claims and Secrets that its hooks replace, but no Job counts', async () => {
  const all = [
    hook('PersistentVolumeClaim', 'pre-install, pre-upgrade'),
    hook('Secret', 'post-upgrade'),
    hook('Job', 'pre-upgrade'),
    hook('Pod', 'pre-upgrade', { generateName: 'a-' }),
    hook('ConfigMap', 'pre-install'),
    hook('CustomResourceDefinition', 'pre-upgrade'),
  ];
  const hooks = hooksIn(all.map((one) => JSON.stringify(one)).join('\n---\n'), 'shop');
  expect(await deletedByHooks(clusterWith([]), replacedIn(['upgrade'], hooks))).toEqual([
    'PersistentVolumeClaim shop/a, with its data',
    'Secret shop/a',
  ]);
});

test('planRemoval refuses if a hook of the removal replaces a claim, and names a claim that another hook leaves', async () => {
  const remove = (events: string) => {
    const [claim] = hooksIn(JSON.stringify(hook('PersistentVolumeClaim', events)), 'shop');
    const release = btoa(gzipSync(JSON.stringify({ hooks: [{ manifest: JSON.stringify(claim) }] })).toString('base64'));
    const revision = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'v1', labels: { 'trivet.dev/addon': 'shop' } },
      data: { release },
    };
    const record = { name: 'shop', kind: 'chart', namespace: 'shop', objects: [], bundled: [], worked: true } as const;
    return planRemoval(clusterWith([revision, claim ?? revision]), record, false);
  };
  await expect(remove('pre-install,pre-delete')).rejects.toMatchObject({ findings: ['PersistentVolumeClaim shop/a, with its data'] });
  expect((await remove('pre-install')).stays).toEqual(['PersistentVolumeClaim shop/a']);
});
