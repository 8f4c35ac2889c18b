import { expect, test } from 'vitest';
import type { EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { completedMarker } from '../../model/receipt.ts';
import { clientProblems } from './client-problems.ts';

const layout = { scheme: testCluster.scheme, schemeOptions: testCluster.schemeOptions, endpoint: testCluster.endpoint };
const move: EndpointMove = {
  from: { ...layout, endpoint: { ...testCluster.endpoint, domain: '192.0.2.11', address: '192.0.2.11' } },
  to: layout,
  back: false,
  servers: { from: '192.0.2.11:6443', to: 'apiserver.cluster.local:6443' },
  members: ['m1', 'w1'],
  former: [],
};
const cluster: Cluster = { ...testCluster, hosts: testCluster.hosts.map((host) => ({ ...host, adopted: true })) };

const slice = (service: string, ...nodes: readonly string[]) => ({
  metadata: { namespace: 'default', labels: { 'kubernetes.io/service-name': service } },
  endpoints: nodes.map((nodeName) => ({ nodeName, conditions: { ready: true } })),
});

const map = (name: string, key: string, server: string) =>
  JSON.stringify({
    kind: 'ConfigMapList',
    items: [{ metadata: { name }, data: { [key]: `clusters:\n- cluster:\n    server: https://${server}\n` } }],
  });

const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
const user = (key: string, certificate = '', present = pem) =>
  `\n==section keys\nusers:\n    ${key}:\n==section certificate\n${certificate}\n==section present\n${present}\n`;

async function problems({
  credentials = user('client-certificate', pem),
  hosts = '',
  server = '192.0.2.11:6443',
  slices = [slice('web', 'w1', 'm1')],
  kubeProxy = '192.0.2.11:6443',
  clusterInfo = '192.0.2.11:6443',
} = {}) {
  const answers: Readonly<Record<string, string>> = {
    'kubernetes-state': completedMarker,
    'kubelet-credentials': credentials,
    'hosts-file': hosts,
    'cluster-traces': `\n==section server\n    server: https://${server}\n`,
    'recorded-servers': `${map('kube-proxy', 'kubeconfig.conf', kubeProxy)}\n${map('cluster-info', 'kubeconfig', clusterInfo)}\n`,
    'services-on-one-node': `${JSON.stringify({ kind: 'EndpointSliceList', items: slices })}\n`,
  };
  const read: ReadFact = async (host, fact) => fact.parse({ code: 0, stdout: answers[fact.name] ?? '', stderr: '' }, host);
  return (await clientProblems(cluster, move, read)).map(({ host, severity, message }) => `${severity} ${host}: ${message}`);
}

test('clientProblems: none where all clients follow', async () => {
  expect(await problems()).toEqual([]);
  expect(await problems({ hosts: '# BEGIN trivet cluster\n192.0.2.1 apiserver.cluster.local\n# END trivet cluster\n' })).toEqual([]);
});

test('clientProblems names a line in /etc/hosts and a kubelet that would stay behind', async () => {
  expect(await problems({ hosts: '192.0.2.90 apiserver.cluster.local\n' })).toEqual([
    expect.stringMatching(/^error m1: your line in \/etc\/hosts leads apiserver\.cluster\.local to 192\.0\.2\.90/),
    expect.stringMatching(/^error w1: your line/),
  ]);
  expect(await problems({ server: 'other:6443' })).toEqual([
    expect.stringMatching(/^error w1: its kubelet uses https:\/\/other:6443, not/),
  ]);
});

test('clientProblems warns of Services without a replica on another node than the one whose kubelet restarts', async () => {
  const slices = [slice('web', 'w1'), slice('api', 'w1'), slice('api', 'm1'), slice('own', 'm1'), slice('none')];
  expect(await problems({ slices })).toEqual([
    expect.stringMatching(/^warning w1: its kubelet restarts, and all ready pods of default\/web are there/),
  ]);
});

test('clientProblems names a kube-proxy that uses another endpoint, as after a move by hand', async () => {
  expect(await problems({ kubeProxy: 'apiserver.cluster.local:6443' })).toEqual([]);
  expect(await problems({ kubeProxy: '192.0.2.12:6443', clusterInfo: '192.0.2.12:6443' })).toEqual([
    expect.stringMatching(/^error undefined: kube-proxy uses https:\/\/192\.0\.2\.12:6443, not the endpoint https:\/\/192\.0\.2\.11:6443/),
    expect.stringMatching(/^warning undefined: hosts that join by kubeadm are sent to https:\/\/192\.0\.2\.12:6443/),
  ]);
});

test.each([
  ['a token', user('token')],
  ['a token', user('tokenFile')],
  ['a credential plugin', user('exec')],
  ['a certificate that is embedded', user('client-certificate-data')],
  ['the certificate /etc/ssl/node.crt', user('client-certificate', '"/etc/ssl/node.crt"')],
  ['a certificate whose file is missing', user('client-certificate', pem, '')],
])('clientProblems names kubelets that authenticate with %s', async (how, credentials) => {
  expect(await problems({ credentials })).toEqual(
    ['m1', 'w1'].map((host) => expect.stringContaining(`error ${host}: its kubelet authenticates with ${how}`)),
  );
});
