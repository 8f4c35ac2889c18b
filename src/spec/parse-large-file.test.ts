import { expect, test } from 'vitest';
import { largeClusterFile } from '../../test/fake-host/large-cluster.ts';
import { withoutHosts } from './edit-hosts.ts';
import { parseClusterFile } from './parse-cluster-file.ts';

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
