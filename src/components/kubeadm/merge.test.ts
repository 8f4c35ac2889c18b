import { expect, test } from 'vitest';
import { merge } from './merge.ts';

test('merge: a value of another type never replaces what trivet sets', () => {
  const ours = { extraArgs: [{ name: 'shutdown-delay-duration', value: '5s' }], timeouts: { etcdAPICall: '5m0s' } };
  expect(merge(ours, { extraArgs: null, timeouts: null })).toEqual(ours);
  expect(() => merge(ours, { extraArgs: { profiling: 'false' } })).toThrow('kubeadm expects a list as extraArgs');
  expect(() => merge(ours, { timeouts: '5m' })).toThrow('kubeadm expects a map as timeouts');
});
