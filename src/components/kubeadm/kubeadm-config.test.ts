import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { fakeBundle } from '../../../test/fake-host/fake-bundle.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { clusterSettings, initDocuments, renewalDocuments, uploadCertsDocuments } from './kubeadm-config.ts';

test('renewalDocuments: the same for commands with a bundle and without one', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-kubeadm-config-'));
  try {
    const spec = specOf(clusterFile({ masters: 3, workers: 1 }));
    const [withBundle, without] = [bind(spec, await fakeBundle(directory)), bind(spec, undefined)];
    const [host] = spec.hosts;
    if (host === undefined) throw new Error('no host');
    expect(uploadCertsDocuments(withBundle)).toContain('imageTag');
    expect(renewalDocuments(withBundle, host)).toBe(renewalDocuments(without, host));
  } finally {
    await rm(directory, { recursive: true });
  }
});

test('clusterSettings: leaves out feature gates that are always on: later versions of kubeadm do not know them', () => {
  const gates = (version: string) => {
    const kubeadm =
      'kubeadm: { clusterConfiguration: { featureGates: { ControlPlaneKubeletLocalMode: true, RootlessControlPlane: false } } }';
    const text = clusterFile({ masters: 1, workers: 0, version: `${version}, ${kubeadm}` });
    return clusterSettings(bind(specOf(text), undefined), { cgroupV1: false, insideContainer: false }).cluster.featureGates;
  };
  expect(gates('v1.34.4')).toEqual({ ControlPlaneKubeletLocalMode: true, RootlessControlPlane: false });
  expect(gates('v1.35.12')).toEqual({ RootlessControlPlane: false });
});

/** nodeRegistration of the first control-plane node. `kubernetes`: keys of spec.kubernetes. */
function registration(kubernetes: string): unknown {
  const cluster = bind(specOf(clusterFile({ masters: 1, workers: 0, version: `v1.34.4, ${kubernetes}` })), undefined);
  const [documents = ''] = cluster.hosts.map((host) => initDocuments(cluster, host, { cgroupV1: false, insideContainer: false }));
  return parseAllDocuments(documents)[0]?.toJS().nodeRegistration;
}

test('initDocuments: lists of the user keep the name and address of the node, and lost+found in the directory of etcd', () => {
  const lists = 'kubeletExtraArgs: [{ name: v, value: "2" }], ignorePreflightErrors: [NumCPU]';
  expect(registration(`kubeadm: { initConfiguration: { nodeRegistration: { ${lists} } } }`)).toMatchObject({
    kubeletExtraArgs: [
      { name: 'node-ip', value: '192.0.2.11' },
      { name: 'hostname-override', value: 'm1' },
      { name: 'v', value: '2' },
    ],
    ignorePreflightErrors: ['NumCPU', 'DirAvailable--var-lib-etcd'],
  });
});

test('initDocuments: names no other check beside "all", which kubeadm would refuse', () => {
  expect(registration('ignorePreflightErrors: [all]')).toMatchObject({ ignorePreflightErrors: ['all'] });
});
