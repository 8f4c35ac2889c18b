/** Each setting is read as its own tool reads it, and is carried over or gets a note. */

import { expect, test } from 'vitest';
import { renderClusterFile } from '../render-cluster-file.ts';
import { importCluster } from './import-cluster.ts';
import { importSample, notesOf, oneHost, sampleOptions } from './sample-source.ts';

const ansible = (text: string, files: Record<string, string> = {}) => ({
  hosts: `[kube_control_plane]\na ansible_host=192.0.2.11 ${text}`,
  ...files,
});
const variables = (text: string) => ansible('', { 'group_vars/all.yml': text });
const kubeasz = (port: string) => ({ hosts: `[kube-master]\n192.0.2.11\n[all:vars]\nMASTER_IP=192.0.2.100\nMASTER_PORT=${port}` });
const config = (group: string, kind: string) => (text: string) => ({
  kubeadm: `apiVersion: ${group}.k8s.io/v1\nkind: ${kind}Configuration\n${text}`,
});
const cluster = config('kubeadm', 'Cluster');
const init = config('kubeadm', 'Init');
const kubelet = config('kubelet.config', 'Kubelet');
const proxy = config('kubeproxy.config', 'KubeProxy');
const named = (address: string) => init(`nodeRegistration: {name: cp-a}\nlocalAPIEndpoint: {advertiseAddress: ${address}}`);
const k0sctl = (host: string) => ({
  k0sctl: `apiVersion: k0sctl.k0sproject.io/v1beta1\nspec: {hosts: [{role: single, ssh: {address: 192.0.2.11}}, {role: worker, ${host}}]}`,
});
const sealos = (text: string) => ({
  Clusterfile: `apiVersion: apps.sealos.io/v1beta1\nkind: Cluster\nspec: {hosts: [{ips: [192.0.2.11], roles: [master]}]}\n---\nkind: ClusterConfiguration\n${text}`,
});
const k0s = (embedded: string, second: string) => ({
  k0sctl: `apiVersion: k0sctl.k0sproject.io/v1beta1\nspec: {hosts: [{role: single, ssh: {address: 192.0.2.11}}], k0s: {config: {spec: {${embedded}}}}}\n---\napiVersion: k0s.k0sproject.io/v1beta1\nspec: {${second}}`,
});
const sealosNode = (ips: string, more = '') => ({
  Clusterfile: `apiVersion: apps.sealos.io/v1beta1\nkind: Cluster\nspec: {hosts: [{ips: [192.0.2.11], roles: [master]}, {ips: ${ips}, roles: node}], ${more}}`,
});
const groups = '\n[zone]\na\n[dc]\na\n[zone:vars]\nansible_port=2201\n[dc:vars]\nansible_port=2202';

async function imported(files: Record<string, string>) {
  const result = await importSample(files, { hosts: 'kubeadm' in files ? [oneHost] : [] });
  return { text: renderClusterFile(result.spec, {}), notes: notesOf(result) };
}

test.each(['all/all.yml.old', 'all/z~', 'all/.z.yml', 'all/z.d/z.yml', 'README.md', 'all.yml'])(
  'importCluster ignores group_vars/%s, as Ansible does',
  async (path) => {
    const { text } = await imported(ansible('', { 'group_vars/all/all.yml': 'ansible_port: 2222', [`group_vars/${path}`]: 'a: b: [' }));
    expect(text).toContain('port: 2222');
  },
);

test.each<[string, Record<string, string>]>([
  ['port: 2222', ansible('\n[all:vars]\nansible_port=2222 # ssh')],
  ['port: 8443', kubeasz('8443 # vip')],
  ['port: 2201', ansible(groups)],
  ['port: 2202', ansible(`${groups}\nansible_group_priority=2`)],
  ['api.example.com', variables('apiserver_loadbalancer_domain_name: api.example.com')],
  ['registryPullQPS: 0', kubelet('registryPullQPS: 0')],
  ['enforceNodeAllocatable: []', kubelet('enforceNodeAllocatable: []')],
  ['tcpEstablishedTimeout: 0s', proxy('conntrack: {tcpEstablishedTimeout: 0s}')],
  ['0.0.0.0:10249', proxy('metricsBindAddress: 0.0.0.0:10249')],
  ['name: cp-a', named('192.0.2.11')],
  ['10.9.0.0/16', sealos('networking: {podSubnet: 10.9.0.0/16}')],
  ['192.0.2.21', sealosNode('192.0.2.21')],
  ['user: ops', sealosNode('[ops@192.0.2.21]')],
  ['v1.35.', sealosNode('[]', 'image: ["labring/kubernetes:v1.35.0@sha256:ab"]')],
  ['containerd: /data', variables('containerd_storage_dir: /data/')],
  ['kubelet: /data', kubeasz('8443\nKUBELET_ROOT_DIR=/data')],
  ['gpu', variables('node_taints: gpu=1:NoSchedule')],
  ['b.example.com', ansible(`\n[all:vars]\nsupplementary_addresses_in_ssl_keys='["a.example.com", "b.example.com"]'`)],
  ['10.7.0.0/16', k0s('network: {podCIDR: 10.7.0.0/16}', 'network: {provider: calico}')],
])('importCluster carries over %s', async (expected, files) => {
  expect((await imported(files)).text).toContain(expected);
});

test.each<[note: RegExp, absent: string, files: Record<string, string>]>([
  [/ansible_port: only Ansible/, 'VAULT', variables('ansible_port: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3132')],
  [/^ip: |NAME=VALUE/, '{{', ansible('ip={{ x }}')],
  [/kube_api_anonymous_auth: left out/, 'anonymous', variables('kube_api_anonymous_auth: false')],
  [/kubelet_fail_swap_on/, 'failSwapOn', variables('kubelet_fail_swap_on: false')],
  [/^kube_vip_address/, '192.0.2.100', variables('kube_vip_enabled: true\nkube_vip_address: 192.0.2.100')],
  [/controlPlaneEndpoint.port/, '.nan', kubeasz('https')],
  [/SSH port of w1/, '.nan', k0sctl('ssh: {address: 192.0.2.21, port: "{{ p }}"}')],
  [/192.0.2.30.*Windows/, '192.0.2.30', k0sctl('winRM: {address: 192.0.2.30}')],
  [/address: .*one host/, '192.0.2.12', kubelet('address: 192.0.2.12')],
  [/metricsBindAddress/, '10249', proxy('metricsBindAddress: 192.0.2.11:10249')],
  [/maxPods.*placeholders/, 'maxPods', kubelet('maxPods: $PODS')],
  [/port-range.*placeholders/, 'PORTS', cluster(`apiServer: {extraArgs: {service-node-port-range: "\${PORTS}"}}`)],
  [/oidc-client-id/, 'oidc', cluster('apiServer: {extraArgs: {oidc-issuer-url: "{{ oidc }}", oidc-client-id: a}}')],
  [/bindPort 8443/, '8443', init('localAPIEndpoint: {bindPort: 8443}')],
  [/the host cp-a/, 'cp-a', named('192.0.2.12')],
  [/name cp-a/, 'cp-a', named('0.0.0.0')],
  [/controlPlaneEndpoint/, '8443', sealos('controlPlaneEndpoint: 192.0.2.100:8443')],
  [/dataDir: .*mount/, '/data', cluster('etcd: {local: {dataDir: /data}}')],
  [/^etcdPrefix/, 'tenant', k0s('', 'storage: {etcd: {externalCluster: {endpoints: ["https://192.0.2.5:2379"], etcdPrefix: tenant}}}')],
  [/^ssh.username/, 'user: ops', sealosNode('[]', 'ssh: {username: ops}')],
  [/nodePortAddresses/, 'fd00', proxy('nodePortAddresses: ["fd00::/64"]')],
  [/bootstrap tokens/, 'bootstrap', cluster('apiServer: {extraArgs: {enable-bootstrap-token-auth: "false"}}')],
  [
    /^the endpoint lb.example.com/,
    'scheme: external',
    variables('apiserver_loadbalancer_domain_name: lb.example.com\nloadbalancer_apiserver: {port: 8443}'),
  ],
])('importCluster gives one note %s', async (note, absent, files) => {
  const { text, notes } = await imported(files);
  expect(notes.filter((each) => note.test(each))).toHaveLength(1);
  expect(text).not.toContain(absent);
});

test('importCluster points from the kubeadm-config ConfigMap to adopt', async () => {
  const files = { map: 'apiVersion: v1\nkind: ConfigMap\ndata: {ClusterConfiguration: "kind: ClusterConfiguration"}' };
  await expect(imported(files)).rejects.toMatchObject({ remedy: expect.stringContaining('trivet adopt') });
});

test('importCluster names the other inventory files of a folder', async () => {
  const texts = ansible('', { 'workers.ini': '[kube_node]\n192.0.2.21', 'ansible.cfg': '[defaults]' });
  const files = Object.entries(texts).map(([path, text]) => ({ path, text }));
  const result = await importCluster(
    { source: { path: 'prod', folder: 'prod', files }, candidates: files, below: async () => [] },
    sampleOptions,
  );
  expect(notesOf(result)[0]).toMatch(/^workers.ini: not read/);
});

test('importCluster hides the password in an address', async () => {
  await expect(imported(sealosNode('["root:secret@192.0.2.21"]'))).rejects.toMatchObject({ findings: ['root:***@192.0.2.21'] });
});

test('importCluster finds the hosts of a Clusterfile whose kind is mistyped', async () => {
  const { text } = await imported({
    Clusterfile: sealos('apiVersion: kubeadm.k8s.io/v1beta3').Clusterfile.replace('Cluster\n', 'CLUSTER\n'),
  });
  expect(text).toContain('192.0.2.11');
});
