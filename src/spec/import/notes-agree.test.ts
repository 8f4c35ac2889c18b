/** Whatever an import drops or changes gets one note, and the notes agree with the cluster that is written. */

import { expect, test } from 'vitest';
import { schemeOf } from '../../schemes/schemes.ts';
import type { ImportedCluster } from './import-cluster.ts';
import { importSample, notesOf, oneHost } from './sample-source.ts';

const hosts = [oneHost, { ...oneHost, address: '192.0.2.21', roles: ['worker' as const] }];
const config = (text: string) => ({ 'kubeadm.yaml': `apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\n${text}` });
const kubeadm = (text: string) => importSample(config(text), { hosts });
const scheme = ({ spec }: ImportedCluster) => schemeOf(spec.schemeOptions).variant;
const roles = ({ spec }: ImportedCluster) => spec.hosts.map((host) => host.roles.join('+'));
const about = (imported: ImportedCluster, pattern: RegExp) => notesOf(imported).filter((note) => pattern.test(note));

test.each([
  ['[--enable-worker, --no-taints]', 'master+worker'],
  ['["--debug --enable-worker=true --no-taints"]', 'master+worker'],
  ['[--enable-worker], noTaints: true', 'master+worker'],
  ['[--single]', 'master+worker'],
  ['[--enable-worker]', 'master'],
  ['[--enable-worker, --no-taints=false]', 'master'],
  ['[--no-taints]', 'master'],
])('k0sctl: a controller with the flags %s is %s', async (flags, expected) => {
  const list = `{role: controller, ssh: {address: 192.0.2.11}, installFlags: ${flags}}, {role: worker, ssh: {address: 192.0.2.21}}`;
  const imported = await importSample({ 'k.yaml': `apiVersion: k0sctl.k0sproject.io/v1beta1\nkind: Cluster\nspec: {hosts: [${list}]}` });
  expect(roles(imported)).toEqual([expected, 'worker']);
});

test('without a worker, the control-plane nodes run pods', async () => {
  const imported = await importSample(config(''), { hosts: [oneHost] });
  expect([roles(imported), notesOf(imported)]).toEqual([['master+worker'], [expect.stringMatching(/^roles: there is no worker/)]]);
});

test.each([
  ['apiServer', 'service-cluster-ip-range', '10.96.0.0/16,fd00::/112'],
  ['apiServer', 'advertise-address', '192.0.2.11'],
  ['apiServer', 'bind-address', '192.0.2.11'],
  ['apiServer', 'etcd-servers', 'http://192.0.2.31:2379'],
  ['apiServer', 'insecure-port', '0'],
  ['apiServer', 'authorization-mode', 'Node,Webhook'],
  ['apiServer', 'enable-admission-plugins', 'NodeRestriction,PodSecurityPolicy'],
  ['apiServer', 'encryption-provider-config-automatic-reload', 'true'],
  ['apiServer', 'anonymous-auth', 'false'],
  ['controllerManager', 'node-cidr-mask-size-ipv6', '64'],
  ['controllerManager', 'node-cidr-mask-size', '64'],
  ['controllerManager', 'cluster-cidr', '10.244.0.0/16'],
  ['scheduler', 'config', 'scheduler.yaml'],
])('kubeadm: %s loses %s=%s with a note, and keeps its other arguments', async (component, name, value) => {
  const imported = await kubeadm(`${component}: {extraArgs: {${name}: "${value}", v: "2"}}`);
  expect(imported.spec.kubernetes.kubeadm.cluster).toEqual({ [component]: { extraArgs: [{ name: 'v', value: '2' }] } });
  expect(about(imported, new RegExp(` ${name}: `))).toHaveLength(1);
});

test('kubeadm: settings that are off or 0 on purpose stay', async () => {
  const { spec } = await kubeadm(`---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, failSwapOn: false, serializeImagePulls: no, syncFrequency: 0s}
---
{apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration, conntrack: {maxPerCore: 0}}`);
  expect(spec.kubernetes.kubeadm.kubelet).toEqual({ failSwapOn: false, serializeImagePulls: false });
  expect(spec.kubernetes.kubeadm.kubeProxy).toEqual({ conntrack: { maxPerCore: 0 } });
});

test.each(['127.0.0.1:8443', 'localhost:16443', '[::1]:8443', '169.254.0.9:8443', '192.0.2.11:8443'])(
  'kubeadm: the endpoint %s becomes a node-local scheme, with one note',
  async (endpoint) => {
    const imported = await kubeadm(`controlPlaneEndpoint: "${endpoint}"`);
    expect(imported.spec.endpoint).toEqual((await kubeadm('')).spec.endpoint);
    expect([scheme(imported), notesOf(imported)]).toEqual([expect.stringMatching(/^local-care/), [expect.stringContaining('local-care')]]);
  },
);

test.each(['http://192.0.2.31:2379', 'https://192.0.2.31:2379, https://192.0.2.32:2379'])(
  'kubeadm: for etcd at %s, the note fits the topology',
  async (endpoints) => {
    const imported = await kubeadm(`etcd: {external: {endpoints: [${endpoints}]}}`);
    const isStacked = imported.spec.etcdOptions.kind === 'stacked';
    expect(about(imported, /etcd is now stacked/)).toHaveLength(isStacked ? 1 : 0);
    expect(about(imported, /copy its CA/)).toHaveLength(isStacked ? 0 : 1);
  },
);

test('kubespray: every value that only Ansible can compute is named once, and reaches no file', async () => {
  const imported = await importSample({
    'inventory.ini':
      '[kube_control_plane]\na ansible_host=192.0.2.11\n[kube_node]\nb ansible_host=192.0.2.21 ip="{{ facts.ip }}" ansible_port="{{ p | int }}"\n[spare]\nc',
    'group_vars/all.yml':
      'ansible_user: "{{ lookup(\'env\', \'USER\') }}"\nkube_version: "{{ v }}"\nnode_labels: {a: "{{ x }}", host: "{{ inventory_hostname }}"}',
  });
  expect(about(imported, /Ansible/)).toEqual([expect.stringMatching(/^ansible_user, kube_version, node_labels, ip, ansible_port: only/)]);
  expect(about(imported, /^c: left out/)).toHaveLength(1);
  expect(imported.spec.hosts.map(({ labels }) => labels)).toEqual([{ host: 'a' }, { host: 'b' }]);
  expect(JSON.stringify(imported)).not.toContain('{{');
});

const kubeasz = (balancers: string, vip = '192.0.2.100') =>
  importSample({
    hosts: `[kube-master]\n192.0.2.11\n[kube-node]\n192.0.2.21\n[lb]\n${balancers}\n[all:vars]\nMASTER_IP="${vip}" # virtual
KUBE_APISERVER="https://{{ MASTER_IP }}:9443"\nCLUSTER_DNS_DOMAIN="Shop.example."\nPROXY_MODE=nftables\nINSECURE_REG='["r.example"]'`,
  });

test.each([
  ['192.0.2.41\n192.0.2.42', 'external-pair/haproxy'],
  ['192.0.2.11', 'vip-on-masters/haproxy'],
  ['', 'external'],
])('kubeasz 1: the group lb with %j is %s', async (balancers, expected) => {
  const imported = await kubeasz(balancers);
  expect([scheme(imported), imported.spec.endpoint.address, imported.spec.endpoint.port]).toEqual([expected, '192.0.2.100', 9443]);
  expect(imported.spec.network.dnsDomain).toBe('shop.example');
  expect(about(imported, /PROXY_MODE|MASTER_IP|INSECURE_REG/)).toEqual([expect.stringContaining('spec.registries')]);
});

test('a virtual IP that cannot work takes its scheme and its load balancers with it, in one note', async () => {
  const imported = await kubeasz('192.0.2.41\n192.0.2.42', '203.0.113.9');
  expect(roles(imported)).toEqual(['master', 'worker']);
  expect(about(imported, /scheme/)).toEqual([expect.stringMatching(/the host l1, the host l2: left out, so the scheme is now local-care/)]);
});

test.each([
  ['apiVersion: apps.sealos.io/v1beta1\nkind: Cluster\nspec:\n  {{- range .Hosts }}\n  a: b\n  {{- end }}', /sealos keeps/],
  ['apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nclusterName: {{ name }}', /made from it/],
])('a template is named as one: %j', async (text, remedy) => {
  await expect(importSample({ file: text })).rejects.toMatchObject({
    message: 'file is a template',
    remedy: expect.stringMatching(remedy),
  });
});

test.each([
  ['Zürich_1', 'zurich-1'],
  ['生产', 'kubernetes'],
])('the name %s becomes %s, with a note', async (given, name) => {
  const imported = await kubeadm(`clusterName: ${given}`);
  expect([imported.spec.name, notesOf(imported)]).toEqual([name, [expect.stringContaining(`${given} → ${name}`)]]);
});
