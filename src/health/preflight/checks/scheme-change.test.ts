import { describe, expect, test } from 'vitest';
import type { EndpointAsBuilt } from '../../../components/host/endpoint-as-built.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { Scheme } from '../../../model/scheme.ts';
import { healthySurvey, testCluster } from '../healthy-survey.ts';
import { schemeChange } from './scheme-change.ts';

const traces = { hasReceipt: true, clusterName: 'test', kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined };
const built: EndpointAsBuilt = {
  scheme: 'vip-on-masters/none',
  server: { host: 'apiserver.cluster.local', port: 6443 },
  bindAddress: undefined,
  certificate: { sha256: 'a'.repeat(64), names: ['apiserver.cluster.local', '192.0.2.100'] },
  serves: true,
};
const localProxy: Cluster = {
  ...testCluster,
  endpoint: { ...testCluster.endpoint, address: '127.0.0.1' },
  scheme: {
    ...testCluster.scheme,
    variant: 'local-proxy/haproxy',
    apiserverBindAddress: (host) => host.internalAddress,
    vipHosts: () => [],
  },
};

const messages = (more: Partial<EndpointAsBuilt>, cluster: Cluster = testCluster, own = true) =>
  schemeChange(
    healthySurvey({ m1: { built: { ...built, ...more }, traces: own ? traces : { ...traces, clusterName: 'other' } } }, cluster),
  ).map(({ host, message }) => `${host}: ${message}`);

describe('schemeChange', () => {
  test('no problem on a new host, on a host of another cluster, or without a change', () => {
    expect(schemeChange(healthySurvey())).toEqual([]);
    expect(messages({ scheme: 'external' }, testCluster, false)).toEqual([]);
    expect(messages({})).toEqual([]);
    expect(messages({ scheme: undefined })).toEqual([]);
  });

  test('refuses every change while the endpoint moves, except the move itself', () => {
    expect(messages({ moving: true })).toEqual(['undefined: the endpoint of this cluster is being moved, or its former endpoint is kept']);
    expect(messages({ moving: true }, { ...testCluster, transition: { kind: 'move' } as const })).toEqual([]);
  });

  test('local-care may change between nft and ipvs, but not to proxy, which binds the apiservers', () => {
    const to = (variant: string): Cluster => ({ ...testCluster, scheme: { ...testCluster.scheme, variant } });
    expect(messages({ scheme: 'local-care/ipvs' }, to('local-care/nft'))).toEqual([]);
    expect(messages({ scheme: 'local-care/nft' }, to('local-care/proxy'))).toHaveLength(1);
    expect(messages({ scheme: 'vip-on-masters/none' }, to('local-care/nft'))).toHaveLength(1);
  });

  test('refuses another scheme, also before the cluster exists', () => {
    expect(messages({ scheme: 'external-pair/haproxy', server: undefined, certificate: undefined })).toEqual([
      'm1: it was built with the scheme external-pair/haproxy, and the cluster file says vip-on-masters/none',
    ]);
    expect(messages({ scheme: 'vip-on-masters/haproxy' })).toHaveLength(1);
  });

  test('one proxy may replace another', () => {
    const local = {
      ...built,
      scheme: 'local-proxy/nginx',
      bindAddress: '192.0.2.11',
      certificate: { sha256: '', names: ['apiserver.cluster.local', '127.0.0.1'] },
    };
    expect(messages(local, localProxy)).toEqual([]);
  });

  test('refuses another port or name in the kubeconfigs', () => {
    expect(messages({ scheme: undefined, server: { host: 'api.old', port: 8443 } })).toEqual([
      'm1: its clients use https://api.old:8443, and the cluster file says https://apiserver.cluster.local:6443',
    ]);
  });

  test('refuses another bind address if no scheme is recorded', () => {
    expect(messages({ scheme: undefined }, localProxy)).toEqual([
      'm1: its apiserver does not listen on 192.0.2.11 only, as local-proxy/haproxy requires',
    ]);
    expect(messages({ scheme: undefined, bindAddress: '192.0.2.11' })).toEqual([
      'm1: its apiserver listens on its own address only, as local-proxy and local-care/proxy require, and the cluster file says vip-on-masters/none',
    ]);
  });

  test('an adopted host keeps the bind address that the user chose, unless the apiserver has to answer at the virtual IP', () => {
    const adopted = (variant: string, balancer: Scheme['balancer']): Cluster => ({
      ...testCluster,
      scheme: { ...testCluster.scheme, variant, balancer },
      hosts: testCluster.hosts.map((host) => ({ ...host, adopted: true })),
    });
    const bound = (scheme: string, balancer: Scheme['balancer']) =>
      messages({ scheme, bindAddress: '192.0.2.11' }, adopted(scheme, balancer));
    expect(bound('local-care/nft', 'trivet-care')).toEqual([]);
    expect(bound('vip-on-masters/haproxy', 'haproxy')).toEqual([]);
    expect(bound('vip-on-masters/none', undefined)).toEqual([
      'm1: its apiserver listens on 192.0.2.11 only, so it does not answer at the virtual IP',
    ]);
  });

  test('refuses a cluster file from before a move, although the certificate still has that address', () => {
    const named = { address: '192.0.2.101', domain: 'apiserver.cluster.local' };
    expect(messages({ named })).toEqual([
      'm1: its clients find apiserver.cluster.local at 192.0.2.101, and the cluster file says 192.0.2.100',
    ]);
    expect(messages({ named: { ...named, address: '192.0.2.100' } })).toEqual([]);
    // A single damaged host: up repairs it.
    const damaged = healthySurvey({
      m1: { built: { ...built, named }, traces },
      m2: { built: { ...built, named: { ...named, address: '192.0.2.100' } }, traces },
    });
    expect(schemeChange(damaged)).toEqual([]);
    // A host without an endpoint's name: the first line names another host.
    expect(messages({ named: { address: '192.0.2.11', domain: 'm1' } })).toEqual([]);
  });

  test('ignores a host that leaves and joins again, as its apiserver listens on its former address', () => {
    const survey = healthySurvey();
    const [first] = survey.cluster.hosts;
    if (first === undefined) throw new Error('no host');
    const hosts = survey.hosts.map((one) => ({
      ...one,
      traces: one.traces && { ...one.traces, hasReceipt: true, clusterName: survey.cluster.name },
      built: one.built && { ...one.built, scheme: one.host === first ? 'external' : undefined },
    }));
    const leaving = [{ host: { ...first, internalAddress: '192.0.2.99' }, state: 'serving' as const, drainSeconds: 0 }];
    expect(schemeChange({ ...survey, hosts })).toHaveLength(1);
    expect(schemeChange({ ...survey, hosts, cluster: { ...survey.cluster, leaving } })).toEqual([]);
  });

  test('leaves a certificate without the endpoint’s address to up, on a host that uses this endpoint', () => {
    const named = { address: '192.0.2.100', domain: 'apiserver.cluster.local' };
    expect(messages({ named, certificate: { sha256: '', names: ['apiserver.cluster.local'] } })).toEqual([]);
  });

  test('refuses a certificate without the endpoint’s address', () => {
    expect(messages({ certificate: { sha256: '', names: ['apiserver.cluster.local', '192.0.2.99'] } })).toEqual([
      'm1: the certificate of its apiserver lacks 192.0.2.100',
    ]);
  });
});
