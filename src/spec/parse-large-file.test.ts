import { expect, test } from 'vitest';
import { largeClusterFile } from '../../test/fake-host/large-cluster.ts';
import { withoutHosts } from './edit-hosts.ts';
import { parseClusterFile } from './parse-cluster-file.ts';
import { problemsFailure } from './problem.ts';
import { decodeClusterFile } from './read-spec.ts';

const options = { path: 'cluster.yaml', directory: '/clusters', home: '/home/operator' };

test('parseClusterFile accepts 5,000 hosts, and refuses one more by that limit', () => {
  const text = largeClusterFile(5001);
  expect(parseClusterFile(text, options)).toMatchObject({
    problems: [{ path: 'spec.hosts', message: '5001 hosts are too many for one cluster', expected: 'at most 5000' }],
  });
  expect(parseClusterFile(text.replace(/.*\n$/, ''), options).kind).toBe('ok');
});

test('withoutHosts removes many hosts at once', () => {
  const names = Array.from({ length: 400 }, (_, index) => `worker-${101 + index}`);
  expect(withoutHosts(largeClusterFile(500), names)).toBe(largeClusterFile(100));
});

function cpuSeconds(work: () => void): number {
  const before = process.cpuUsage();
  work();
  return process.cpuUsage(before).user / 1e6;
}

test.each([
  ['below spec', '  key-N: 1\n'],
  ['in labels that are not text', '        a-N: []\n'],
])('20,000 wrong keys %s are refused in a time that grows only with their number', (_, line) => {
  const start = 'apiVersion: trivet.dev/v1alpha1\nkind: Cluster\nspec:\n  hosts:\n    - name: m1\n      labels:\n        a: b\n';
  const text = start + Array.from({ length: 20_000 }, (__, index) => line.replace('N', String(index))).join('');
  expect(cpuSeconds(() => expect(parseClusterFile(text, options).kind).toBe('problems'))).toBeLessThan(10);
});

test('of 20,000 problems in one line, the first 100 are shown', () => {
  const spec = Object.fromEntries(Array.from({ length: 19_999 }, (_, index) => [`key-${index}`, 1]));
  const text = JSON.stringify({ apiVersion: 'trivet.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'a' }, spec });
  const seconds = cpuSeconds(() => {
    const result = parseClusterFile(text, options);
    expect(result.kind === 'problems' && problemsFailure(result.problems).findings.slice(100)).toEqual(['and 19900 more']);
  });
  expect(seconds).toBeLessThan(10);
});

test('a file of 48 MB is refused by its size alone', () => {
  const bytes = Buffer.alloc(48e6, 'a\n');
  expect(cpuSeconds(() => expect(() => decodeClusterFile(bytes, 'big.yaml')).toThrow('big.yaml is too large'))).toBeLessThan(0.5);
});
