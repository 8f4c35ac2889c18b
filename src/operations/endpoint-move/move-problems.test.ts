import { expect, test } from 'vitest';
import type { EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import { healthy, testCluster } from '../../health/preflight/healthy-survey.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import { moveProblems } from './move-problems.ts';

const endpoint = { ...testCluster.endpoint, address: '192.0.2.90' };
const layout = { scheme: testCluster.scheme, schemeOptions: testCluster.schemeOptions };
const move: EndpointMove = {
  from: { ...layout, endpoint },
  to: { ...layout, endpoint: testCluster.endpoint },
  back: false,
  servers: { from: 'api:6443', to: 'api:6443' },
  members: testCluster.hosts.map(({ name }) => name),
  former: [],
};
const cluster = { ...testCluster, scheme: { ...testCluster.scheme, ports: () => [{ port: 8443, of: 'haproxy' }] } };
const nothing = { ours: false, configured: false, instances: [], active: false };
const names = [testCluster.endpoint.domain, testCluster.endpoint.address];

const localProxy = (): Cluster => {
  const scheme = schemeOf({ kind: 'local-proxy', proxy: 'haproxy' });
  return { ...testCluster, scheme, endpoint: { ...testCluster.endpoint, address: '127.0.0.1' } };
};

/** Returns the problems if m1 answers so; the other answers are those of a healthy host. */
async function problems(onFirst: Readonly<Record<string, unknown>>, target: Cluster = cluster): Promise<readonly string[]> {
  return (await found(onFirst, target)).map(({ host = '', check, message }) => `${host} ${check}: ${message}`);
}

async function found(onFirst: Readonly<Record<string, unknown>>, target: Cluster, from = move.from): Promise<readonly Problem[]> {
  const read: ReadFact = async (host, { name }) => {
    const kind = name.split(' ')[0] ?? '';
    const answers: Readonly<Record<string, unknown>> = {
      'endpoint-as-built': { certificate: { names } },
      'authority-without-key': false,
      'found-cluster': { configuration: { apiVersion: 'kubeadm.k8s.io/v1beta4' } },
      'host-listeners': [],
      'keepalived-found': nothing,
      'host-network': healthy(host).network,
    };
    const answer = host.name === 'm1' && kind in onFirst ? onFirst[kind] : answers[kind];
    return JSON.parse(JSON.stringify(answer ?? null)) ?? undefined;
  };
  return moveProblems(target, { ...move, from, to: target }, read);
}

test('moveProblems names what would stop the move halfway', async () => {
  expect(await problems({})).toEqual([]);
  const old = { certificate: { names: ['other'] } };
  expect(await problems({ 'endpoint-as-built': old })).toEqual([]);
  expect(await problems({ 'endpoint-as-built': old, 'authority-without-key': true })).toEqual([
    expect.stringMatching(/^m1 authority-key: .* lacks apiserver\.cluster\.local and 192\.0\.2\.100, and the key/),
  ]);
  expect(await problems({ 'host-listeners': [{ port: 8443, address: '10.0.0.1', process: 'java' }] })).toEqual([
    'm1 ports: port 8443 is in use by java, and vip-on-masters/none needs it',
  ]);
  const own = { certificate: { names }, bindAddress: '192.0.2.11' };
  expect(await problems({ 'endpoint-as-built': own })).toEqual([
    'm1 apiserver-address: its apiserver listens on 192.0.2.11 only, and would not answer at the virtual IP',
  ]);
  expect(await problems({ 'keepalived-found': { ...nothing, configured: true, active: true, instances: ['VI_1'] } })).toEqual([
    'm1 own-keepalived: a keepalived that trivet did not configure is running (VI_1)',
  ]);
  expect(await problems({ 'answers-on-link': { mac: '02:00:00:00:00:99', sameAs: [] } })).toEqual([
    ' vip-taken: the virtual IP 192.0.2.100 is in use: 02:00:00:00:00:99 answers ARP requests of m1',
  ]);
  expect(await problems({ 'host-network': { addresses: ['192.0.2.100'], subnets: [] } })).toEqual([
    ' vip-taken: m1 already has the virtual IP 192.0.2.100',
  ]);
  const elsewhere = { addresses: [], subnets: [{ interface: 'eth0', network: '198.51.100.0', prefixLength: 24 }] };
  expect(await problems({ 'host-network': elsewhere })).toEqual([' vip-subnet: the virtual IP 192.0.2.100 is outside the subnets of m1']);
});

test('moveProblems: a balancer of the user has the port beside the apiserver', async () => {
  const apiserver = { port: 6443, address: '*', process: 'kube-apiserver' };
  expect(await problems({ 'host-listeners': [apiserver] }, localProxy())).toEqual([]);
  expect(
    await problems(
      {
        'host-listeners': [
          { ...apiserver, address: '192.0.2.11' },
          { port: 6443, address: '127.0.0.1', process: 'haproxy' },
        ],
      },
      localProxy(),
    ),
  ).toEqual(['m1 ports: port 6443 is in use by haproxy, and local-proxy/haproxy needs it']);
});

test('moveProblems: the user’s own keepalived keeps the endpoint, and can only stop once nobody needs it', async () => {
  const own = { 'keepalived-found': { ...nothing, configured: true, active: true } };
  const from = { ...move.from, scheme: schemeOf({ kind: 'external' }) };
  expect((await found(own, cluster, from)).map(({ remedy }) => remedy)).toEqual([
    'in steps: trivet endpoint move --to local-care; then systemctl disable --now keepalived on every control-plane node; then trivet endpoint move --to vip-on-masters/none --vip 192.0.2.100',
  ]);
});

test('moveProblems names an old configuration of kubeadm, but not one that cannot be read', async () => {
  expect(await problems({ 'found-cluster': { configuration: { apiVersion: 'kubeadm.k8s.io/v1beta3' } } })).toEqual([
    ' kubeadm-config: kubeadm stored its configuration as kubeadm.k8s.io/v1beta3, and trivet reads kubeadm.k8s.io/v1beta4',
  ]);
  expect(await problems({ 'found-cluster': { configuration: {} } })).toEqual([]);
});

test('moveProblems accepts an external CA that has issued a certificate with the new names', async () => {
  expect(await problems({ 'authority-without-key': true })).toEqual([]);
});
