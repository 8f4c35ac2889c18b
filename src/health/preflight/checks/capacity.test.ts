import { expect, test } from 'vitest';
import { healthy, healthySurvey, testCluster } from '../healthy-survey.ts';
import type { SurveyedHost } from '../survey.ts';
import { capacity } from './capacity.ts';

function having(name: string, change: Partial<NonNullable<SurveyedHost['capacity']>>): Partial<SurveyedHost> {
  const host = testCluster.hosts.find((each) => each.name === name);
  const capacity = host && healthy(host).capacity;
  return capacity ? { capacity: { ...capacity, ...change } } : {};
}

function disk(freeBytes: number) {
  return { disks: [{ mount: '/', totalBytes: 20e9, freeBytes, paths: ['/', '/var/lib'] }] };
}

test('capacity: no problem on hosts with enough space', () => {
  expect(capacity(healthySurvey())).toEqual([]);
});

test('capacity: less than 2 GB free is an error DISK_FULL, less than 10 GB a warning', () => {
  const findings = capacity(healthySurvey({ m1: having('m1', disk(1.5e9)), m2: having('m2', disk(9e9)) }));
  expect(findings).toMatchObject([
    { severity: 'error', host: 'm1', check: 'disk', code: 'DISK_FULL', message: '1.5 GB free on / (for /, /var/lib)' },
    { severity: 'warning', host: 'm2', check: 'disk' },
  ]);
});

test('capacity: no warning about 9 GB on a host of this cluster', () => {
  const traces = { hasReceipt: true, clusterName: 'test', kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined };
  expect(capacity(healthySurvey({ m1: { ...having('m1', disk(9e9)), traces } }))).toEqual([]);
});

test('capacity: memory under 1 GB is an error, under 1.7 GB a warning on control-plane nodes only', () => {
  const findings = capacity(
    healthySurvey({
      m1: having('m1', { memoryBytes: 0.9e9 }),
      m2: having('m2', { memoryBytes: 1.5e9 }),
      w1: having('w1', { memoryBytes: 1.5e9 }),
    }),
  );
  expect(findings).toMatchObject([
    { severity: 'error', host: 'm1', check: 'memory' },
    { severity: 'warning', host: 'm2', check: 'memory' },
  ]);
});

test('capacity: one processor is a warning on control-plane nodes', () => {
  const findings = capacity(healthySurvey({ m1: having('m1', { processors: 1 }), w1: having('w1', { processors: 1 }) }));
  expect(findings).toMatchObject([{ severity: 'warning', host: 'm1', check: 'processors' }]);
});

test("capacity: a new node is refused below the kubelet's threshold for the disk that will have its directories", () => {
  const large = (mount: string, freeBytes: number, ...paths: string[]) => ({ mount, totalBytes: 1000e9, freeBytes, paths });
  const hosts = {
    m1: having('m1', { disks: [large('/', 140e9, '/', '/var/lib')] }),
    m2: having('m2', { disks: [large('/', 140e9, '/', '/var/lib'), large('/data', 160e9, '/var/lib/containerd')] }),
    w1: having('w1', { disks: [large('/', 20e9, '/'), large('/var', 500e9, '/var/lib')] }),
  };
  expect(capacity(healthySurvey(hosts))).toMatchObject([
    { severity: 'error', host: 'm1', message: expect.stringContaining('below 150.0 GB') },
  ]);
  const { kubernetes } = testCluster;
  const kubelet = { mergeDefaultEvictionSettings: true, evictionHard: { 'nodefs.available': '2Gi', 'imagefs.available': '2Gi' } };
  const lowered = { ...testCluster, kubernetes: { ...kubernetes, kubeadm: { ...kubernetes.kubeadm, kubelet } } };
  expect(capacity(healthySurvey(hosts, lowered))).toEqual([]);
});

test('capacity: a separate /opt needs room for the programs, until they are there', () => {
  const small = having('m1', { disks: [{ mount: '/opt', totalBytes: 1e9, freeBytes: 0.3e9, paths: ['/opt'] }] });
  expect(capacity(healthySurvey({ m1: small }))).toMatchObject([{ severity: 'error', remedy: expect.stringContaining('0.6 GB') }]);
  const traces = { hasReceipt: true, clusterName: 'test', kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined };
  expect(capacity(healthySurvey({ m1: { ...small, traces } }))).toEqual([]);
});
