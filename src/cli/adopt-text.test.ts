import { expect, test } from 'vitest';
import { adopted, kubeadmRecords } from '../../test/fake-host/by-hand-cluster.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { type OwnSoftware, ownSoftware } from '../operations/adopt/own-software.ts';
import { adoptText, endpointLine } from './adopt-text.ts';

const section = (name: string, text: string) => `\n==section ${name}\n${text}\n`;
const { parse } = ownSoftware({ address: '192.0.2.100', port: 8443 });
const plain: OwnSoftware = { keepers: [], podNetwork: undefined, lacksAuthorityKey: false, missingPrograms: [] };

test('ownSoftware: what keeps the endpoint beside kubeadm’s own pods', () => {
  const stdout = [
    section('keepalived', '/etc/keepalived/keepalived.conf'),
    section('listeners', 'haproxy'),
    section('pods', '/etc/kubernetes/manifests/kube-apiserver.yaml\n/etc/kubernetes/manifests/kube-vip.yaml'),
    section('cni', '/etc/cni/net.d/10-calico.conflist'),
    section('authority', '/etc/kubernetes/pki/ca.crt'),
    section('missing', 'curl'),
  ].join('');
  expect(parse({ code: 0, stdout, stderr: '' })).toEqual({
    keepers: ['keepalived', 'haproxy', 'kube-vip'],
    podNetwork: '/etc/cni/net.d/10-calico.conflist',
    lacksAuthorityKey: true,
    missingPrograms: ['curl'],
  });
  expect(parse({ code: 0, stdout: section('listeners', 'kube-apiserver'), stderr: '' })).toEqual(plain);
});

const { spec } = adopted(kubeadmRecords({ controlPlaneEndpoint: '192.0.2.11:6443' }));
const hostsOf = ({ hosts }: ClusterSpec, software: Readonly<Record<string, OwnSoftware | string>> = {}) =>
  hosts.map((host) => ({ host, software: software[host.name] ?? plain }));

test('endpointLine: who keeps the endpoint', () => {
  expect(endpointLine({ spec, hosts: hostsOf(spec) })).toContain('the address of m1: without that host, clients cannot reach the API');
  const named = { ...spec, endpoint: { domain: 'k8s.example.org', address: '192.0.2.100', port: 8443, extraSans: [] } };
  const url = 'https://k8s.example.org:8443 (192.0.2.100)';
  expect(endpointLine({ spec: named, hosts: hostsOf(named) })).toBe(`${url}, kept by a load balancer outside these hosts`);
  const pair = { ...plain, keepers: ['keepalived', 'haproxy'] };
  expect(endpointLine({ spec: named, hosts: hostsOf(named, { m1: pair, w1: pair }) })).toBe(
    `${url}, kept by your own keepalived on m1, w1 and haproxy on m1, w1`,
  );
});

test('adoptText: lists the hosts, and what the user must know', () => {
  const etcdOptions: ClusterSpec['etcdOptions'] = {
    ...{ kind: 'foreign', endpoints: ['https://192.0.2.31:2379'], caFile: '/home/a/etcd-ca.crt', certFile: 'c', keyFile: 'k' },
    onHosts: { caFile: '/etc/kubernetes/pki/etcd/ca.crt', certFile: 'x', keyFile: 'y' },
  };
  const hosts = hostsOf(spec, { m1: { ...plain, lacksAuthorityKey: true, missingPrograms: ['curl'] }, w2: 'no route to host' });
  const text = adoptText({ spec: { ...spec, etcdOptions }, left: ['maxPods: 110'], hosts });
  expect(text).toContain('  w2  192.0.2.22       worker  not read: no route to host\n');
  expect(text).toContain('  m1: install curl, which trivet runs there\n');
  expect(text).toMatch(/m1: ca.key is not there/);
  expect(text).toContain('trivet up would set maxPods: 110');
  expect(text).toContain('scp root@192.0.2.11:/etc/kubernetes/pki/etcd/ca.crt /home/a/etcd-ca.crt');
});
