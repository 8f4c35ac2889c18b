import { expect, test } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { connectionFlags } from '../../cli/cluster-options.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { findCluster } from './find-cluster.ts';

const kept = portableClusterFile(specOf(clusterFile({ masters: 3, workers: 1, name: 'office' })));
const section = (name: string, text: string) => `\n==section ${name}\n${text}\n`;
const node = (name: string, address: string, labels: object) => ({
  metadata: { name, labels },
  status: { addresses: [{ type: 'InternalIP', address }] },
});
const byHand = [
  {
    kind: 'ConfigMap',
    metadata: { name: 'kubeadm-config' },
    data: {
      ClusterConfiguration:
        'controlPlaneEndpoint: cluster-endpoint:6443\nkubernetesVersion: v1.25.4\nnetworking: { podSubnet: 10.244.0.0/16 }',
    },
  },
  {
    kind: 'NodeList',
    items: [node('local-110', '192.0.2.110', { 'node-role.kubernetes.io/control-plane': '' }), node('local-111', '192.0.2.111', {})],
  },
];

/** 203.0.113.7 is the host with the address 192.0.2.12 in the cluster; the others are off. */
function reading(stdout: string): Connect {
  return async (host) => {
    if (host.address !== '203.0.113.7') throw new Failure('CONNECTION_TIMEOUT', 'no route to host', { host: host.name });
    const unused = async () => expect.unreachable();
    const run = async () => ({ code: 0, stdout, stderr: '' });
    return { host, run, write: unused, read: unused, upload: unused, download: unused, hold: unused, close: async () => undefined };
  };
}

const [template] = specOf(clusterFile({ masters: 1, workers: 0 })).hosts;
const named = (...addresses: readonly string[]) => {
  const spec = specOf(clusterFile({ masters: 1, workers: 0 }));
  return {
    ...spec,
    hosts: addresses.flatMap((address, index) =>
      template === undefined ? [] : [{ ...template, name: `m${index + 1}`, address, internalAddress: address }],
    ),
  };
};

test('findCluster: the kept cluster file, through the first host that answers', async () => {
  const stdout = section('file', kept) + section('addresses', '192.0.2.12') + section('server', 'https://apiserver.cluster.local:6443');
  const options = { master: ['192.0.2.11', '203.0.113.7'], user: 'admin' };
  const spec = await findCluster({
    given: named('192.0.2.11', '203.0.113.7'),
    withLogin: (found) => connectionFlags(found, options),
    connect: reading(stdout),
  });
  expect(spec.name).toBe('office');
  expect(spec.hosts.map(({ name, address, ssh }) => [name, address, ssh.user])).toEqual([
    ['m1', '192.0.2.11', 'admin'],
    ['m2', '203.0.113.7', 'admin'],
    ['m3', '192.0.2.13', 'admin'],
    ['w1', '192.0.2.21', 'admin'],
  ]);
});

test('findCluster: a cluster that was set up by hand, from the records of kubeadm', async () => {
  const stdout =
    section('addresses', '192.0.2.110') +
    section('server', 'https://cluster-endpoint:6443') +
    section('server-address', '192.0.2.220') +
    section('nodes', `${JSON.stringify(byHand.at(-1))}\n==list listed`) +
    section('objects', byHand.map((object) => JSON.stringify(object)).join('\n'));
  const spec = await findCluster({ given: named('203.0.113.7'), withLogin: async (found) => found, connect: reading(stdout) });
  expect(spec).toMatchObject({
    endpoint: { domain: 'cluster-endpoint', address: '192.0.2.220', port: 6443 },
    schemeOptions: { kind: 'external' },
    hosts: [
      { name: 'local-110', address: '203.0.113.7', internalAddress: '192.0.2.110', roles: ['master', 'worker'], adopted: true },
      { name: 'local-111', address: '192.0.2.111', roles: ['worker'] },
    ],
  });
});

test('findCluster: says why no host helps', async () => {
  const finding = (address: string, stdout = '') =>
    findCluster({ given: named(address), withLogin: async (found) => found, connect: reading(stdout) });
  await expect(finding('192.0.2.11')).rejects.toMatchObject({ code: 'CONNECTION_TIMEOUT' });
  await expect(finding('203.0.113.7')).rejects.toThrow('not a control-plane node');
  const worker = section('kubelet', 'https://192.0.2.100:6443');
  await expect(finding('203.0.113.7', worker)).rejects.toThrow('its kubelet connects to https://192.0.2.100:6443');
  await expect(finding('203.0.113.7', section('other', 'k3s'))).rejects.toThrow('this host runs k3s');
});
