/** One fault for each judgement of doctor, in the output of the commands that it reads. */

import { describe, expect, test } from 'vitest';
import { doctorChecks } from '../checks.ts';
import { parseObjects } from './cluster-objects.ts';
import { examinedCluster, found, type Seen } from './examined.ts';
import { explanations } from './explanations.ts';
import { subjects } from './subjects.ts';

const manifest = (name: string, version = 'v1.34.4', more = '') =>
  `${name}.yaml:  name: ${name}\n${name}.yaml:    - --leader-elect=true\n${more}${name}.yaml:    image: registry.k8s.io/${name}:${version}\n`;
const manifests = (change = (text: string) => text) =>
  change(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((name) => manifest(name)).join(''));
const forwardChain = (rules: string) => `chain ip filter FORWARD
table ip filter {
\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy drop;
${rules}\t}
}`;
const inputChain = (rules: string, policy = 'accept') => `chain inet fw in
table inet fw {
\tchain in {
\t\ttype filter hook input priority filter; policy ${policy};
\t\t${rules}
\t}
}`;
const node = (name: string, more: object) => ({
  name,
  internalAddress: '192.0.2.21',
  podCidr: undefined,
  ready: true,
  labels: {},
  taints: [],
  annotations: {},
  kubeletVersion: 'v1.34.4',
  runtimeVersion: 'containerd://1.7.24',
  cordoned: false,
  pressures: [],
  ...more,
});
const member = (name: string, more: object) => ({
  id: 'a1',
  name,
  clientUrl: '',
  peerUrl: '',
  learner: false,
  healthy: true,
  leader: false,
  version: '3.6.5',
  dbBytes: 5e6,
  dbBytesInUse: 4e6,
  quotaBytes: 0,
  errors: [],
  ...more,
});
const haproxy = (more: string, server = 'check inter 1s fall 3') => `
defaults
  timeout client 24h
  timeout server 24h
listen kube
  bind 127.0.0.1:6443
  option httpchk GET /readyz
  ${more}
  server m1 192.0.2.11:6443 ${server}
  server m2 192.0.2.12:6443 ${server}
  server m3 192.0.2.13:6443 ${server}
`;
const unit = (id: string, active: string, enabled: string, type = 'simple') =>
  `Type=${type}\nRemainAfterExit=no\nId=${id}\nActiveState=${active}\nUnitFileState=${enabled}`;

const w1 = (texts: Readonly<Record<string, string>>): Seen => ({ texts: { w1: texts } });
const m1 = (texts: Readonly<Record<string, string>>): Seen => ({ texts: { m1: texts } });
const everywhere = (
  texts: Readonly<Record<string, string>>,
  on: Readonly<Record<string, Readonly<Record<string, string>>>> = {},
): Seen => ({
  texts: { all: texts, ...on },
});

const faults: readonly (readonly [check: string, fault: string, seen: Seen, says: RegExp])[] = [
  [
    'units',
    'disabled',
    w1({ units: unit('kubelet.service', 'active', 'disabled') }),
    /^w1: kubelet.service runs, but does not start at boot/,
  ],
  [
    'units',
    'failed',
    m1({ units: `${unit('containerd.service', 'active', 'enabled')}\n\n${unit('trivet-api-gate.service', 'failed', 'enabled')}` }),
    /^m1: trivet-api-gate.service is not running \(failed/,
  ],
  [
    'vrrp-filter',
    'protocol 112 dropped',
    m1({ 'base-chains': inputChain('ip protocol vrrp drop') }),
    /^m1: the firewall drops VRRP.*inet fw in/,
  ],
  [
    'endpoint-agreement',
    'kubelet at one host',
    w1({ servers: '/etc/kubernetes/kubelet.conf:    server: https://192.0.2.11:6443' }),
    /^w1: .*kubelet.conf uses .* m1 alone/,
  ],
  [
    'endpoint-agreement',
    'cluster-info',
    { objects: { clusterInfoServer: 'https://192.0.2.11:6443' } },
    /^the ConfigMap cluster-info .* names https:\/\/192.0.2.11:6443, not the endpoint/,
  ],
  ['endpoint-agreement', 'kube-proxy', { objects: { kubeProxyServer: 'https://m1:6443' } }, /^the ConfigMap kube-proxy/],
  ['endpoint-agreement', 'no endpoint', { objects: { controlPlaneEndpoint: '' } }, /without a controlPlaneEndpoint/],
  [
    'endpoint-name',
    'no line in /etc/hosts',
    everywhere({ 'endpoint-addresses': '192.0.2.100' }, { w1: { 'endpoint-addresses': '' } }),
    /^w1: cannot resolve the endpoint's name/,
  ],
  [
    'endpoint-name',
    'a wrong line',
    everywhere({ 'endpoint-addresses': '192.0.2.100' }, { w1: { 'endpoint-addresses': '192.0.2.11' } }),
    /^w1: .* resolves to 192.0.2.11 instead of 192.0.2.100/,
  ],
  [
    'endpoint-name',
    'cloud-init',
    everywhere(
      { 'endpoint-addresses': '192.0.2.100' },
      { w1: { 'endpoint-addresses': '192.0.2.100', 'managed-hosts-file': '/etc/cloud/cloud.cfg:manage_etc_hosts: true\n0' } },
    ),
    /^w1: cloud-init rewrites \/etc\/hosts/,
  ],
  [
    'balancer-files',
    'a missing backend',
    m1({ haproxy: haproxy('').replace(/.*m3 .*\n/, '') }),
    /^m1: haproxy does not know the control-plane node m3/,
  ],
  [
    'balancer-files',
    'a stale backend',
    m1({ lvscare: '- --rs\n- 192.0.2.11:6443\n- --rs\n- 192.0.2.12:6443\n- --rs\n- 192.0.2.13:6443\n- --rs\n- 192.0.2.19:6443' }),
    /^m1: lvscare still sends connections to 192.0.2.19/,
  ],
  [
    'balancer-files',
    'idle connections are cut',
    m1({ haproxy: haproxy('').replaceAll('24h', '10m') }),
    /^m1: haproxy cuts connections that are idle for 10 minutes/,
  ],
  [
    'balancer-files',
    'TCP checks only',
    m1({ haproxy: haproxy('').replace(/option httpchk.*/, '') }),
    /^m1: haproxy only checks that a port is open/,
  ],
  ['balancer-files', 'slow checks', m1({ haproxy: haproxy('', 'check inter 10s fall 2 rise 2') }), /^m1: haproxy needs 20 s/],
  ['balancer-files', 'no checks', m1({ haproxy: haproxy('', 'weight 1') }), /^m1: haproxy does not check its servers/],
  ['balancer-files', 'nbproc', m1({ haproxy: `global\n  nbproc 1\n${haproxy('')}` }), /nbproc/],
  [
    'balancer-files',
    'bound to the VIP',
    m1({ 'nonlocal-bind': '0', haproxy: haproxy('').replace('127.0.0.1', '192.0.2.100') }),
    /^m1: haproxy listens on 192.0.2.100, which this host may not have/,
  ],
  [
    'balancer-files',
    'nginx cuts idle connections',
    m1({ nginx: 'upstream a {\n server 192.0.2.11:6443;\n server 192.0.2.12:6443;\n server 192.0.2.13:6443;\n}' }),
    /^m1: nginx cuts connections that are idle for 10 minutes/,
  ],
  [
    'etcd-state',
    'nearly full',
    { facts: { members: [member('m1', { dbBytes: 1.9e9 })] } },
    /^m1: the database has 1900 MB, 1896 MB of it unused, and etcd refuses writes from 2147 MB/,
  ],
  [
    'etcd-disk',
    'slow',
    m1({ 'etcd-fsync': 'x_bucket{le="0.064"} 4000\nx_bucket{le="0.128"} 4600\nx_bucket{le="0.256"} 5000\nx_bucket{le="+Inf"} 5000' }),
    /^m1: 5 % of etcd's writes take longer than 128 ms/,
  ],
  [
    'static-pods',
    'missing',
    everywhere({ manifests: manifests() }, { m2: { manifests: manifests((text) => text.replace(/^kube-scheduler.*\n/gm, '')) } }),
    /^m2: there is no static pod kube-scheduler/,
  ],
  [
    'static-pods',
    'a copy',
    everywhere(
      { manifests: manifests() },
      { m2: { manifests: `${manifests()}${manifest('kube-scheduler').replaceAll('kube-scheduler.yaml', 'kube-scheduler.yaml.bak')}` } },
    ),
    /^m2: kube-scheduler.yaml and kube-scheduler.yaml.bak .* both define kube-scheduler/,
  ],
  [
    'static-pods',
    'another flag',
    everywhere(
      { manifests: manifests() },
      { m3: { manifests: `${manifests()}kube-apiserver.yaml:    - --audit-policy-file=/etc/audit.yaml\n` } },
    ),
    /^kube-apiserver has --audit-policy-file=\S+ on m3 only/,
  ],
  [
    'static-pods',
    'the VIP as its own address',
    everywhere(
      { manifests: manifests() },
      { m1: { manifests: `${manifests()}kube-apiserver.yaml:    - --advertise-address=192.0.2.100\n` } },
    ),
    /^m1: kube-apiserver uses the endpoint's address for itself/,
  ],
  [
    'versions',
    'a newer kubelet',
    { ...everywhere({ manifests: manifests() }), facts: { nodes: [node('w1', { kubeletVersion: 'v1.35.0' })] } },
    /^w1: the kubelet is v1.35.0, newer than an apiserver \(1.34/,
  ],
  [
    'versions',
    'a newer kubelet after the next start',
    everywhere({ manifests: manifests() }, { w1: { 'kubelet-program': 'Kubernetes v1.35.0' } }),
    /^w1: the kubelet runs v1.34.4, and after its next restart it is v1.35.0/,
  ],
  [
    'versions',
    'a very old kubelet',
    { ...everywhere({ manifests: manifests() }), facts: { nodes: [node('w1', { kubeletVersion: 'v1.30.1' })] } },
    /^w1: the kubelet v1.30.1 is more than three minor/,
  ],
  [
    'versions',
    'half an upgrade',
    everywhere({ manifests: manifests() }, { m1: { manifests: manifests((text) => text.replace(/(kube-apiserver:v1\.3)4.4/, '$15.1')) } }),
    /^the apiservers have different versions: v1.35.1 on m1; v1.34.4 on m2, m3/,
  ],
  ['versions', 'etcd 3.5.1', { facts: { members: [member('m1', { version: '3.5.1' })] } }, /can lose data/],
  ['node-state', 'cordoned', { facts: { nodes: [node('w1', { cordoned: true })] } }, /^w1: the node is cordoned/],
  ['node-state', 'full', { facts: { nodes: [node('w1', { pressures: ['DiskPressure'] })] } }, /^w1: the node is short of disk space/],
  ['addons', 'no DNS', { objects: { workloads: [{ name: 'coredns', wanted: 2, available: 0 }] } }, /^no replica of DNS/],
  ['addons', 'DNS at 0', { objects: { workloads: [{ name: 'coredns', wanted: 0, available: 0 }] } }, /^DNS is scaled to 0/],
  [
    'addons',
    'a kube-proxy fails',
    { objects: { workloads: [{ name: 'kube-proxy', wanted: 4, available: 3 }] } },
    /^kube-proxy runs on 3 of 4/,
  ],
  [
    'name-servers',
    'none',
    everywhere({ 'resolv-conf': 'nameserver 192.0.2.1' }, { m1: { 'resolv-conf': '# empty' } }),
    /^m1: there is no name server/,
  ],
  [
    'name-servers',
    'itself',
    everywhere({ 'resolv-conf': 'nameserver 192.0.2.1' }, { m1: { 'resolv-conf': 'nameserver 127.0.0.53' } }),
    /^m1: the name server 127.0.0.53 is the host itself/,
  ],
  [
    'forwarding',
    'Docker',
    w1({ 'base-chains': forwardChain(''), firewalls: 'docker' }),
    /^w1: the firewall drops forwarded packets \(ip filter FORWARD, probably by docker\)/,
  ],
  [
    'forwarding',
    'iptables-legacy',
    w1({ 'legacy-forward': '-P FORWARD DROP' }),
    /^w1: the firewall drops forwarded packets \(ip filter FORWARD \(legacy\)\)/,
  ],
  [
    'ports',
    'silence',
    w1({ ports: 'https://192.0.2.11:6443/ 28 0.000000\nhttps://192.0.2.12:6443/ 7 0.000000\nhttps://192.0.2.13:6443/ 0 0.001' }),
    /^w1: gets no answer from m1 on TCP port 6443 \(apiserver\)/,
  ],
  ['firewall-reload', 'nftables.service', w1({ 'flushing-nftables': 'flush ruleset' }), /^w1: nftables.service is enabled/],
  [
    'routes',
    'no default route',
    everywhere({ 'default-route': 'default via 192.0.2.1 dev eth0\nknown' }, { w1: { 'default-route': 'known' } }),
    /^w1: there is no default route/,
  ],
  [
    'address-ranges',
    'a name server in the range of Services',
    w1({ 'resolv-conf': 'nameserver 10.100.0.53' }),
    /^w1: its name server \(10.100.0.53\) is in the range of Services 10.96.0.0\/12/,
  ],
  [
    'sysctls',
    'another file',
    w1({ 'sysctl-files': '/usr/lib/sysctl.d/50-a.conf:net.ipv4.ip_forward = 1\n/etc/sysctl.d/99-hard.conf:net/ipv4/ip_forward=0' }),
    /^w1: \/etc\/sysctl.d\/99-hard.conf sets net.ipv4.ip_forward to 0/,
  ],
  [
    'sysctls',
    'off now',
    w1({ 'sysctl-values': 'net.ipv4.ip_forward 0\nnet.bridge.bridge-nf-call-iptables 1' }),
    /^w1: net.ipv4.ip_forward is 0/,
  ],
  ['swap', 'on', w1({ swaps: '/dev/sda2 partition 1 0 -2', 'swap-at-boot': '/etc/fstab' }), /^w1: swap is on \(\/dev\/sda2\)/],
  [
    'swap',
    'at the next boot',
    w1({ 'swap-at-boot': '/etc/systemd/zram-generator.conf' }),
    /^w1: swap returns at the next boot \(\/etc\/systemd\/zram/,
  ],
  [
    'kubelet-flags',
    'of an earlier installation',
    w1({ 'kubelet-flags': '/etc/default/kubelet:--container-runtime' }),
    /^w1: \/etc\/default\/kubelet sets --container-runtime/,
  ],
  [
    'container-runtime',
    'cgroupfs',
    w1({ 'kubelet-config': 'cgroupDriver: systemd', 'containerd-config': 'SystemdCgroup = false' }),
    /^w1: the kubelet uses the cgroup driver systemd/,
  ],
  ['container-runtime', 'k8s.gcr.io', w1({ 'containerd-config': 'sandbox_image = "k8s.gcr.io/pause:3.6"' }), /^w1: .*k8s.gcr.io/],
  [
    'package-holds',
    'none',
    w1({ packages: 'install installed kubelet\nhold installed kubeadm' }),
    /^w1: the packages kubelet are not held back/,
  ],
  ['time-service', 'none', everywhere({ 'time-services': 'chrony' }, { w1: { 'time-services': '' } }), /^w1: no time service runs/],
  ['join-tokens', 'for ever', { objects: { eternalTokens: 1 } }, /^a bootstrap token never expires/],
  [
    'keys',
    'another service account key',
    everywhere(
      { digests: `${'a'.repeat(64)}  /etc/kubernetes/pki/sa.pub` },
      { m2: { digests: `${'b'.repeat(64)}  /etc/kubernetes/pki/sa.pub` } },
    ),
    /^m2: \/etc\/kubernetes\/pki\/sa.pub differs from that of m1, m3/,
  ],
  [
    'keys',
    'readable',
    m1({ modes: '600 /etc/kubernetes/pki/ca.key\n644 /etc/kubernetes/admin.conf' }),
    /^m1: every user of the host can read \/etc\/kubernetes\/admin.conf/,
  ],
];

describe('each fault has one finding', () => {
  test.each(faults)('%s: %s', (check, _, seen, says) => {
    const subject = subjects[check];
    expect(subject === undefined ? [] : found(subject, seen)).toEqual([expect.stringMatching(says)]);
  });
});

test('the endpoint is the address of one of several control-plane nodes', () => {
  const cluster = { ...examinedCluster, endpoint: { ...examinedCluster.endpoint, address: '192.0.2.11' } };
  expect(found(subjects['endpoint-agreement'] ?? fail(), { cluster })).toEqual([
    expect.stringMatching(/^the endpoint is the address of m1/),
  ]);
});

test('a firewall that accepts pods, VRRP that is accepted, a check by the pod network: no findings', () => {
  const rules = (text: string) => w1({ 'base-chains': forwardChain(text) });
  expect(found(subjects.forwarding ?? fail(), rules('ip saddr 10.244.0.0/16 accept\n'))).toEqual([]);
  expect(found(subjects.forwarding ?? fail(), rules('jump FLANNEL-FWD\n'))).toEqual([]);
  expect(found(subjects['vrrp-filter'] ?? fail(), m1({ 'base-chains': inputChain('ip protocol 112 accept', 'drop') }))).toEqual([]);
});

test('etcd-founder: only an adopted node that neither has the flag nor gets it at boot', () => {
  const cluster = { ...examinedCluster, hosts: examinedCluster.hosts.map((host) => ({ ...host, adopted: true as const })) };
  const founder = { manifests: manifest('etcd') };
  const joined = { manifests: manifest('etcd', '3.6.5', 'etcd.yaml:- --initial-cluster-state=existing\n') };
  const texts = { m1: founder, m2: joined, m3: { ...founder, 'etcd-founded': 'enabled' } };
  expect(found(subjects['etcd-founder'] ?? fail(), { cluster, texts })).toEqual([expect.stringMatching(/^m1: .*found an empty cluster/)]);
  expect(found(subjects['etcd-founder'] ?? fail(), { texts })).toEqual([]);
});

test('a closed chain for IPv6, as Docker and ufw have it: no findings', () => {
  expect(found(subjects.forwarding ?? fail(), w1({ 'base-chains': forwardChain('').replaceAll('ip filter', 'ip6 filter') }))).toEqual([]);
});

test('every check is explained: those of status in explanations.ts', () => {
  expect(doctorChecks.map(({ name }) => name).filter((name) => explanations[name] === undefined)).toEqual([]);
  for (const [name, { means, see }] of Object.entries(explanations))
    expect([name, means.endsWith('.'), see !== '']).toEqual([name, true, true]);
});

test('parseObjects: endpoints, DNS and tokens without their values', () => {
  const object = (name: string, data: object) => JSON.stringify({ kind: 'ConfigMap', metadata: { name }, data });
  const stdout = [
    object('cluster-info', { kubeconfig: 'clusters:\n- cluster:\n    server: https://api.example:6443\n' }),
    object('kubeadm-config', { ClusterConfiguration: 'controlPlaneEndpoint: api.example:6443\nnetworking:\n  podSubnet: 10.244.0.0/16\n' }),
    JSON.stringify({
      kind: 'DeploymentList',
      items: [{ metadata: { name: 'coredns' }, spec: { replicas: 2 }, status: { availableReplicas: 1 } }],
    }),
    '      1 "expiration":',
    '      3 "token-id":',
  ].join('\n');
  expect(parseObjects(stdout)).toMatchObject({
    clusterInfoServer: 'https://api.example:6443',
    controlPlaneEndpoint: 'api.example:6443',
    podSubnet: '10.244.0.0/16',
    workloads: [{ name: 'coredns', wanted: 2, available: 1 }],
    eternalTokens: 2,
  });
});

function fail(): never {
  throw new Error('there is no such subject');
}
