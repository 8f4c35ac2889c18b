import { expect, test } from 'vitest';
import { retimed } from './replaceable-pods.ts';

const marked = { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false' };

test.for([
  ['without a controller', undefined, {}, 15, 338],
  ['of a Job', 'Job', {}, 15, 338],
  ['of a StatefulSet', 'StatefulSet', {}, 15, 338],
  ['that is marked', 'ReplicaSet', marked, 15, 338],
  ['of a Deployment', 'ReplicaSet', {}, 338, 15],
  ['of a Deployment that has its time', 'ReplicaSet', {}, 15, undefined],
  ['with a time of its own', undefined, {}, 20, undefined],
] as const)('retimed: a pod %s', ([, kind, annotations, has, gets]) => {
  const metadata = { name: 'one', namespace: 'shop', annotations, ownerReferences: kind ? [{ kind, controller: true }] : [] };
  const tolerations = ['example.com/other', 'node.kubernetes.io/unreachable'].map((key) => ({ key, tolerationSeconds: has }));
  const patches = retimed({ metadata, spec: { tolerations } } as never).map(({ patch }) => patch);
  expect(patches).toEqual(gets ? [[{ op: 'replace', path: '/spec/tolerations/1/tolerationSeconds', value: gets }]] : []);
});
