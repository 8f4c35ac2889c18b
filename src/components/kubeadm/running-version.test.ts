/** Reads the version of the control plane, and refuses any other. */

import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { sampleManifest } from '../../bundle/sample-bundle.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { apiserverVersion, kubernetesVersion } from './running-version.ts';

const file = clusterFile({ masters: 3, workers: 1, version: 'v1.34.4' });

/** `kubelets`: of hosts that have not joined. */
async function problems(
  text: string,
  versions: Readonly<Record<string, string>>,
  kubelets: Readonly<Record<string, string>> = {},
  { bundle, etcd = '', record = '' }: { readonly bundle?: Bundle; readonly etcd?: string; readonly record?: string } = {},
) {
  const cluster = bind(specOf(text), bundle);
  const read: ReadFact = async <T>({ name }: Host, fact: Fact<T>) => {
    if (fact.name === 'kubernetes-state')
      return fact.parse({ code: 0, stdout: name in kubelets ? '' : '/var/lib/trivet/completed\n', stderr: '' });
    if (fact.name === 'installed-kubelet') return fact.parse({ code: 0, stdout: `Kubernetes ${kubelets[name]}\n`, stderr: '' });
    if (fact.name === 'etcd-image') return fact.parse({ code: 0, stdout: name in kubelets ? '' : `    image: ${etcd}\n`, stderr: '' });
    if (fact.name === 'upgrade-record') return fact.parse({ code: record === '' ? 1 : 0, stdout: record, stderr: '' });
    const version = versions[name];
    const stdout = version === undefined ? '' : `    image: registry.k8s.io/kube-apiserver:${version}\n`;
    return fact.parse({ code: version === undefined ? 2 : 0, stdout, stderr: '' });
  };
  return kubernetesVersion.run({ cluster, hosts: cluster.hosts, read });
}

test('apiserverVersion: from any registry, with a digest, or none', () => {
  const parse = (stdout: string) => apiserverVersion.parse({ code: 0, stdout, stderr: '' });
  expect(parse('    image: registry.example:5000/k8s/kube-apiserver:v1.34.4@sha256:abc\n')).toBe('v1.34.4');
  expect(parse('    image: "registry.k8s.io/kube-apiserver:v1.35.0-rc.1"\n')).toBe('v1.35.0-rc.1');
  expect(parse('')).toBeUndefined();
});

test('kubernetesVersion: refuses a changed version for a running cluster, and names the running one', async () => {
  const running = { m1: 'v1.34.4', m2: 'v1.34.4', m3: 'v1.34.4' };
  expect(await problems(file, running)).toEqual([]);
  expect(await problems(file, {})).toEqual([]);
  expect(await problems(file.replace('v1.34.4', 'v1.35.0'), running)).toMatchObject([
    {
      severity: 'error',
      message: 'the cluster runs Kubernetes v1.34.4 (m1, m2, m3), and the cluster file asks for v1.35.0',
      remedy:
        'to upgrade the cluster: trivet upgrade v1.35.0, or trivet plan --out FILE and trivet up --plan FILE; to keep its version: set spec.kubernetes.version to v1.34.4',
    },
  ]);
  // Nor can a minor be skipped by editing the file.
  expect(await problems(file.replace('v1.34.4', 'v1.36.0'), running)).toMatchObject([
    { remedy: expect.stringContaining('trivet upgrade') },
  ]);
  expect(await problems(file.replace('v1.34.4', 'v1.34.2'), running)).toMatchObject([{ remedy: 'set spec.kubernetes.version to v1.34.4' }]);
});

test('kubernetesVersion: leaves the versions of an unfinished upgrade to the guard', async () => {
  const record = '{"from":"v1.34.4","to":"v1.35.12"}\n';
  for (const text of [file, file.replace('v1.34.4', 'v1.35.12')]) {
    expect(await problems(text, { m1: 'v1.35.12', m2: 'v1.34.4' }, {}, { record })).toEqual([]);
  }
});

test('kubernetesVersion: a joining host with installed programs must have the running version', async () => {
  const running = { m1: 'v1.34.4' };
  expect(await problems(file, running, { w1: 'v1.34.4' })).toEqual([]);
  expect(await problems(file, running, { w1: 'v1.35.0' })).toMatchObject([
    { host: 'w1', message: 'its kubelet is v1.35.0, and the cluster runs v1.34.4', remedy: 'install Kubernetes v1.34.4 there' },
  ]);
});

test('kubernetesVersion: a joining control-plane node needs the image of the running etcd', async () => {
  const bundle = { directory: '/bundle', manifest: sampleManifest(), packageArchives: [] };
  const running = { m1: 'v1.34.4', m2: 'v1.34.4' };
  const found = (etcd: string, joining: Readonly<Record<string, string>>) => problems(file, running, joining, { bundle, etcd });
  expect(await found('registry.k8s.io/etcd:3.6.4-0', { m3: '' })).toMatchObject([
    { severity: 'error', message: 'the cluster runs registry.k8s.io/etcd:3.6.4-0, which is not in the bundle' },
  ]);
  expect(await found('registry.k8s.io/etcd:3.6.5-0', { m3: '' })).toEqual([]);
  expect(await found('registry.example.org/etcd:3.6.4-0', { m3: '' })).toEqual([]);
  expect(await found('registry.k8s.io/etcd:3.6.4-0', { w1: '' })).toEqual([]);
});
