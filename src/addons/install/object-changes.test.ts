import { expect, test } from 'vitest';
import { chartChanges, created, outdatedVariables } from './object-changes.ts';

const metadata = { name: 'shop', namespace: 'shop' };
const deployment = (spec: object = {}, image = 'shop:v1') => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata,
  spec: {
    replicas: 2,
    ...spec,
    template: {
      spec: {
        containers: [{ name: 'web', image, envFrom: [{ secretRef: { name: 'shop' } }] }],
        volumes: [{ name: 'cache', emptyDir: {} }],
      },
    },
  },
});
const secret = (password: string) => ({ apiVersion: 'v1', kind: 'Secret', metadata, data: { password: btoa(password) } });
const live = [deployment(), secret('first')];
const effectsOf = (...objects: typeof live) => chartChanges({ objects, live, secrets: [] }, live, objects);

test.each([
  [{}, undefined],
  [{ strategy: { rollingUpdate: { maxUnavailable: 1 } } }, undefined],
  [{ strategy: { type: 'Recreate' } }, 'until its new pods are ready'],
  [{ strategy: { rollingUpdate: { maxUnavailable: '100%' } } }, 'until its new pods are ready'],
  [{ replicas: 1, strategy: { rollingUpdate: { maxUnavailable: 1 } } }, 'until its new pods are ready'],
  [{ replicas: 0 }, 'which keeps no pod'],
])('who is interrupted depends on the workload as it will be: %j', (spec, why) => {
  expect(effectsOf(deployment(spec, 'shop:v2')).interrupts).toEqual(why ? [`the clients of the Deployment shop/shop, ${why}`] : []);
});

test('pods that restart lose their emptyDir data, and the others keep their variables', () => {
  const restarting = effectsOf(deployment({}, 'shop:v2'), secret('second'));
  expect(restarting.restarts?.[0]?.what).toBe('the pods of the Deployment shop/shop, without their emptyDir data (cache)');
  expect([outdatedVariables(live, restarting), outdatedVariables(live, effectsOf(deployment({ replicas: 3 })))]).toEqual([[], []]);
  expect(outdatedVariables(live, effectsOf(deployment(), secret('second')))).toEqual([
    'the pods of the Deployment shop/shop keep the old values of the Secret shop/shop until they restart: kubectl -n shop rollout restart deployment/shop',
  ]);
});

test('a new object tells what will run, but no secret', () => {
  expect(created(deployment({}, 'private.example/shop:v1'), ['private.example']).changes?.[0]?.fields).toEqual([
    { path: 'replicas', to: '2' },
    { path: 'images', to: '«secret»/shop:v1' },
  ]);
  expect(created(secret('first'), []).changes).toEqual([{ verb: 'create', object: 'Secret shop/shop', hosts: [] }]);
});
