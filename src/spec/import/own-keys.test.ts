/** An import takes what the cluster file has a key for, and names what it leaves out. */

import { expect, test } from 'vitest';
import { renderClusterFile } from '../render-cluster-file.ts';
import type { ImportedCluster } from './import-cluster.ts';
import { importSample, notesOf, oneHost } from './sample-source.ts';

const kubespray = (variables: string, ofWorker = '') =>
  importSample({
    'hosts.ini': `[kube_control_plane]\na1 ansible_host=198.51.100.11\n[etcd]\na1\n[kube_node]\nb1 ansible_host=198.51.100.21 ${ofWorker}`,
    'group_vars/all.yml': variables,
  });
const k0sctl = (each: string, config = '{}') =>
  importSample({
    'k0sctl.yaml': `apiVersion: k0sctl.k0sproject.io/v1beta1
spec:
  k0s: { config: { spec: ${config} } }
  hosts: [{ role: controller, ssh: { address: 203.0.113.11 }, ${each} }, { role: worker, ssh: { address: 203.0.113.21 }, ${each} }]`,
  });
const kubeadm = (extraArgs: Readonly<Record<string, string>>) =>
  importSample(
    { 'k.yaml': JSON.stringify({ apiVersion: 'kubeadm.k8s.io/v1beta3', kind: 'ClusterConfiguration', apiServer: { extraArgs } }) },
    { hosts: [oneHost] },
  );
const about = (imported: ImportedCluster, setting: string) => notesOf(imported).filter((note) => note.split(': ')[0]?.includes(setting));
const url = 'http://proxy.example.org:3128';
const issuer = 'https://id.example.org/realms/main';

test('kubespray: the proxy, OIDC, Pod Security, reserved memory and the quota get their keys', async () => {
  const imported = await kubespray(`https_proxy: ${url}
additional_no_proxy: .example.org, 10.0.0.0/8
kube_oidc_auth: true
kube_oidc_url: ${issuer}
kube_oidc_client_id: kubernetes
kube_oidc_ca_file: "{{ kube_cert_dir }}/ca.pem"
kubernetes_audit: true
kube_encrypt_secret_data: true
kube_pod_security_use_default: true
kube_pod_security_default_enforce: restricted
system_reserved: true
system_memory_reserved: 2Gi
kube_reserved: true
kube_memory_reserved: 512Mi
system_cpu_reserved: 500m
etcd_quota_backend_bytes: "4294967296"
enable_dual_stack_networks: true`);
  expect(imported.spec).toMatchObject({
    proxy: { url, noProxy: ['.example.org', '10.0.0.0/8'] },
    oidc: { issuer, clientId: 'kubernetes' },
    security: 'strict',
    reservedMemory: '2560Mi',
    etcdOptions: { kind: 'stacked', quota: '4096Mi' },
  });
  for (const [setting, text] of Object.entries({
    https_proxy: 'now spec.proxy',
    kube_oidc_url: 'now spec.oidc. Users and groups have the prefix oidc:',
    kube_oidc_ca_file: 'spec.oidc.certificate',
    kubernetes_audit: 'spec.security',
    kube_encrypt_secret_data: 'spec.security',
    kube_pod_security_default_enforce: 'now spec.security',
    system_memory_reserved: 'now spec.reservedMemory',
    system_cpu_reserved: 'kubeletConfiguration',
    enable_dual_stack_networks: 'IPv4 only',
  }))
    expect(about(imported, setting)).toEqual([expect.stringContaining(text)]);
});

test.each([
  ['https_proxy', 'proxy', `https_proxy: ${url}`, 'https_proxy=http://other.example.org'],
  ['https_proxy', 'proxy', "https_proxy: \"{{ lookup('env', 'https_proxy') }}\"", ''],
  ['https_proxy', 'proxy', 'https_proxy: socks5://proxy.example.org', ''],
  ['kube_oidc_url', 'oidc', `kube_oidc_url: ${issuer}\nkube_oidc_client_id: a`, ''],
  ['kube_oidc_url', 'oidc', 'kube_oidc_auth: true\nkube_oidc_url: http://id.example.org\nkube_oidc_client_id: a', ''],
  ['kube_pod_security_use_default', 'security', 'kube_pod_security_use_default: true', ''],
  ['system_memory_reserved', 'reservedMemory', 'system_reserved: true\nsystem_memory_reserved: much', ''],
  ['containerd_storage_dir', 'directories', 'containerd_storage_dir: /etc', ''],
])('kubespray: %s is left to the operator, with the key %s: %j %s', async (setting, key, variables, ofWorker) => {
  const imported = await kubespray(variables, ofWorker);
  expect(renderClusterFile(imported.spec, {})).not.toContain(`${key}:`);
  expect(about(imported, setting)).toEqual([expect.stringMatching(new RegExp(`: (?!now).*spec\\.${key}`))]);
});

test.each(['hunter2', 'hun%2Fter2', '123/hunter2', 'hunter2#a'])("the proxy's password %s is not copied", async (password) => {
  const imported = await kubespray(`https_proxy: "http://ana:${password}@proxy.example.org:3128"`);
  expect(JSON.stringify(imported)).not.toMatch(/ter2|123/);
  expect(about(imported, 'https_proxy')).toEqual([expect.stringContaining('spec.proxy')]);
});

test('k0sctl: the proxy gets its key, and a private interface needs its addresses', async () => {
  const imported = await k0sctl(`privateInterface: wg0, environment: { HTTPS_PROXY: "${url}", LANG: C }`);
  expect(imported.spec.proxy).toMatchObject({ url });
  expect(about(imported, 'environment')).toEqual([
    expect.stringMatching(/^environment.HTTPS_PROXY: now spec.proxy/),
    expect.stringMatching(/^environment.LANG: left out/),
  ]);
  expect(about(imported, 'privateInterface wg0')).toEqual([
    expect.stringContaining('set internalAddress of 203.0.113.11, 203.0.113.21 to the address of wg0'),
  ]);
});

test('k0sctl: the quota gets its key, and the options of a virtual IP that have none are named', async () => {
  const balancing = '{ enabled: true, keepalived: { vrrpInstances: [{ virtualIPs: [203.0.113.100/24], advertIntervalSeconds: 3 }] } }';
  const imported = await k0sctl(
    'os: debian',
    `{ storage: { etcd: { extraArgs: { quota-backend-bytes: 8589934592 } } }, network: { controlPlaneLoadBalancing: ${balancing} } }`,
  );
  expect(imported.spec.etcdOptions).toMatchObject({ quota: '8192Mi' });
  expect(notesOf(imported).filter((note) => /quota|advertIntervalSeconds/.test(note))).toHaveLength(2);
});

test('kubeadm: the OIDC arguments stay or go together, and the audit log keeps its age', async () => {
  const oidc = { 'oidc-issuer-url': issuer, 'oidc-client-id': 'kubernetes' };
  const kept = ({ spec }: ImportedCluster) => JSON.stringify(spec.kubernetes.kubeadm.cluster).match(/(?<="name":")[\w-]+/g);
  expect(kept(await kubeadm(oidc))).toEqual(Object.keys(oidc));
  const imported = await kubeadm({
    ...oidc,
    'oidc-ca-file': '/etc/kubernetes/pki/id-ca.crt',
    'audit-log-path': '/var/log/audit.log',
    'audit-log-maxage': '365',
    'encryption-provider-config': '/etc/kubernetes/keys.yaml',
  });
  expect(kept(imported)).toEqual(['audit-log-maxage']);
  expect(about(imported, 'apiServer')).toEqual([
    expect.stringMatching(/oidc-issuer-url.*oidc-client-id.*oidc-ca-file.*spec\.oidc\.certificate/),
    expect.stringMatching(/audit-log-path.*encryption-provider-config.*spec\.security/),
  ]);
});

test('numbers stay as they are written', async () => {
  const oidc = `kube_oidc_auth: true\nkube_oidc_url: ${issuer}\nkube_oidc_client_id: 290341765432198765`;
  const { spec } = await kubespray(`${oidc}\nnode_labels: { version: 1.10, rack: 010 }`);
  expect([spec.oidc?.clientId, spec.hosts.at(-1)?.labels]).toEqual(['290341765432198765', { version: '1.10', rack: '010' }]);
});

test('an inventory that is cut off is refused, and an undefined child group is named', async () => {
  const cut = { findings: [expect.stringContaining('hosts.ini:7 the section name has no closing ]')] };
  await expect(kubespray('', '\n[kube_no')).rejects.toMatchObject(cut);
  expect(notesOf(await kubespray('', '\n[kube_node:children]\nwokers')).join()).toContain('names wokers, which is not a group');
});
