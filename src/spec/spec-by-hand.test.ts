import { expect, test } from 'vitest';
import { parseClusterFile } from './parse-cluster-file.ts';
import { renderClusterFile } from './render-cluster-file.ts';
import { type KubeadmRecords, specByHand } from './spec-by-hand.ts';

const ssh = { user: 'root', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined };
const role = 'node-role.kubernetes.io/control-plane';
const nodes = [
  { name: 'm1', internalAddress: '192.0.2.11', labels: { [role]: '' }, taints: [`${role}:NoSchedule`] },
  { name: 'm2', internalAddress: '192.0.2.12', labels: { [role]: '' }, taints: [`${role}:NoSchedule`] },
  { name: 'w1', internalAddress: '192.0.2.21', labels: {}, taints: [] },
];

/** On m1. `named`: kubeadm's controlPlaneEndpoint. */
function endpointOf(named: string | undefined, server: string, serverAddress: string, namedAddress?: string) {
  const records: KubeadmRecords = {
    ...{ server, serverAddress, namedAddress, nodes, addresses: ['192.0.2.11', '10.244.0.1'] },
    configuration: {
      kubernetesVersion: 'v1.34.4',
      networking: { podSubnet: '10.244.0.0/16' },
      ...(named === undefined ? {} : { controlPlaneEndpoint: named }),
    },
  };
  const spec = specByHand(records, ssh);
  if (spec === undefined) throw new Error('no nodes');
  const parsed = parseClusterFile(renderClusterFile(spec), { path: 'cluster.yaml', directory: '/', allowEven: true });
  const { domain, address, port } = spec.endpoint;
  return [`${domain}:${port}`, address, parsed.kind === 'problems' ? parsed.problems.map(({ message }) => message) : 'valid'];
}

test.each([
  ['no endpoint', undefined, 'https://192.0.2.11:6443', '192.0.2.11', '192.0.2.11:6443', '192.0.2.11'],
  ['its own address', '192.0.2.11:6443', 'https://192.0.2.11:6443', '192.0.2.11', '192.0.2.11:6443', '192.0.2.11'],
  ['a name without a port', 'k8s.example', 'https://k8s.example:6443', '192.0.2.100', 'k8s.example:6443', '192.0.2.100'],
  ['the name of the host itself, as Debian writes it', 'm1:6443', 'https://m1:6443', '127.0.1.1', 'm1:6443', '192.0.2.11'],
  [
    'admin.conf for the apiserver beside it',
    '192.0.2.100:8443',
    'https://192.0.2.11:6443',
    '192.0.2.11',
    '192.0.2.100:8443',
    '192.0.2.100',
  ],
  ['a load balancer on every node (guide B)', '127.0.0.1:6443', 'https://127.0.0.1:6443', '127.0.0.1', '127.0.0.1:6443', '127.0.0.1'],
  [
    'clients that were moved by hand (guide A)',
    '192.0.2.11:6443',
    'https://cluster-endpoint:6443',
    '192.0.2.100',
    'cluster-endpoint:6443',
    '192.0.2.100',
  ],
])('specByHand: the endpoint of a cluster with %s', (_, named, server, serverAddress, url, address) => {
  expect(endpointOf(named, server, serverAddress)).toEqual([url, address, 'valid']);
});

test('specByHand: admin.conf is for the apiserver beside it, and the endpoint has a name', () => {
  const seen = endpointOf('lb.example:8443', 'https://127.0.0.1:6443', '127.0.0.1', '192.0.2.100');
  expect(seen).toEqual(['lb.example:8443', '192.0.2.100', 'valid']);
});
