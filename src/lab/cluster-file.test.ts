import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { exampleClusterFile } from '../spec/render-cluster-file.ts';
import { clusterFile } from './cluster-file.ts';
import { planHosts } from './lab-plan.ts';

const input = {
  lab: 'demo',
  machines: planHosts({ masters: 3, workers: 1, etcd: 0, lb: 0 }),
  keyFile: '/a "b"/key',
  knownHosts: '/k: #',
};

test.each([
  ['v1.34.4', true, ['SystemVerification']],
  ['v1.35.12', true, ['SystemVerification']],
  ['v1.35.12', false, undefined],
])('clusterFile: Kubernetes %s, control groups of version 1: %s', (version, cgroupV1, ignorePreflightErrors) => {
  const { spec } = parse(clusterFile({ ...input, bundle: undefined, version, cgroupV1 }));
  expect(spec.kubernetes).toEqual({ version, ...(ignorePreflightErrors && { ignorePreflightErrors }) });
});

test('clusterFile: has the settings that init writes', () => {
  const { spec } = parse(clusterFile({ ...input, bundle: undefined }));
  expect(spec).toEqual({ ...parse(exampleClusterFile()).spec, lab: 'demo', ssh: spec.ssh, hosts: spec.hosts });
});

test('clusterFile: lists all hosts with their roles', () => {
  const { spec } = parse(clusterFile({ ...input, bundle: undefined }));
  expect(spec.hosts.map((host: { name: string; roles: string[] }) => [host.name, ...host.roles])).toEqual([
    ['m1', 'master'],
    ['m2', 'master'],
    ['m3', 'master'],
    ['w1', 'worker'],
  ]);
  expect(spec).not.toHaveProperty('bundle');
});

test('clusterFile: quotes paths with special characters of YAML', () => {
  const { spec } = parse(clusterFile({ ...input, bundle: '/b: [x] #y' }));
  expect(spec.ssh).toEqual({ user: 'root', keyFile: '/a "b"/key', knownHosts: '/k: #' });
  expect(spec.bundle).toBe('/b: [x] #y');
});

test.each([
  [170, undefined],
  [155, '1Gi'],
  [40, '1Gi'],
])('clusterFile: with %i of 1000 GB free, the kubelet evicts below %s', (bavail, threshold) => {
  const { spec } = parse(clusterFile({ ...input, bundle: undefined, disk: { bavail, blocks: 1000, bsize: 1e9 } }));
  expect(spec.kubernetes.kubeadm?.kubeletConfiguration.evictionHard['imagefs.available']).toBe(threshold);
});
