/** For tests: three healthy control-plane nodes and a worker. */

import type { HostSettings } from '../../components/host/host-settings.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { VrrpOptions } from '../../model/cluster-spec.ts';
import type { Host, Role } from '../../model/host.ts';
import type { Survey, SurveyedHost } from './survey.ts';

export const testCluster: Cluster = {
  name: 'test',
  hosts: [host('m1', 11, 'master'), host('m2', 12, 'master'), host('m3', 13, 'master'), host('w1', 21, 'worker')],
  kubernetes: {
    version: 'v1.34.4',
    ignorePreflightErrors: [],
    kubeadm: { cluster: {}, init: {}, join: {}, kubelet: {}, kubeProxy: {} },
    files: [],
  },
  endpoint: { domain: 'apiserver.cluster.local', address: '192.0.2.100', port: 6443, extraSans: [] },
  schemeOptions: { kind: 'vip-on-masters' },
  etcdOptions: { kind: 'stacked' },
  profile: 'standard',
  certificates: 'upload',
  dns: { on: 'masters', as: 'deployment' },
  network: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', podNetwork: { kind: 'builtin' } },
  bundle: undefined,
  lab: undefined,
  backup: { everyHours: 6, keep: 28, keepDays: 30, copies: undefined },
  drillBudgets: {},
  scheme: {
    name: 'vip-on-masters',
    variant: 'vip-on-masters/none',
    summary: '',
    survives: [],
    costs: [],
    budgets: { newConnections: 650, frozen: 4000 },
    address: { kind: 'one-host', role: 'master' },
    port: { kind: 'any', default: 6443 },
    balancer: undefined,
    vrrp: { preempt: false, advertSeconds: 0.2, multicast: false },
    bindsApiservers: false,
    packages: (_, each) => (each.roles.includes('master') ? ['keepalived'] : []),
    certificateNames: () => [],
    ports: () => [],
    apiserverBindAddress: () => undefined,
    nodeLocal: false,
    endpointHint: '',
    // As in the scheme itself: an endpoint that is a host's own address does not move.
    vipHosts: (cluster) =>
      cluster.hosts.some((each) => each.internalAddress === cluster.endpoint.address)
        ? []
        : cluster.hosts.filter((each) => each.roles.includes('master')),
    hosts: () => [],
    plan: async () => [],
  },
  etcd: {
    name: 'stacked',
    summary: '',
    kubeadmEtcd: () => ({}),
    members: () => 3,
    access: () => ({ endpoints: [], caFile: '', certFile: '', keyFile: '' }),
    hosts: () => [],
    plan: async () => [],
  },
  openBundle: undefined,
  careExecutable: undefined,
  podNetworkManifest: undefined,
};

/** `spoil`: by host name, what differs. */
export function healthySurvey(spoil: Readonly<Record<string, Partial<SurveyedHost>>> = {}, cluster: Cluster = testCluster): Survey {
  return {
    cluster,
    hosts: cluster.hosts.map((each) => ({ ...healthy(each), ...spoil[each.name] })),
    vrrp: { from: 'm1', adverts: [] },
    vipAnswer: { from: 'w1', answer: undefined },
    unreadable: [],
  };
}

export function healthy(host: Host): SurveyedHost {
  return {
    host,
    identity: {
      hostname: host.name,
      machineId: `id-of-${host.name}`,
      productUuid: `uuid-of-${host.name}`,
      insideContainer: false,
      os: { id: 'debian', version: '13', codename: 'trixie', pretty: 'Debian GNU/Linux 13 (trixie)' },
      architecture: 'amd64',
      kernelMachine: 'x86_64',
      init: 'systemd',
      programs: new Set([...runtimePrograms, 'kubelet', 'kubeadm', 'kubectl', 'etcdctl', 'keepalived']),
      containerd: '1.7.24~ds1',
    },
    clock: { offsetMs: 3, uncertaintyMs: 8 },
    capacity: {
      processors: 2,
      memoryBytes: 4e9,
      swaps: [],
      disks: [{ mount: '/', totalBytes: 100e9, freeBytes: 50e9, paths: ['/', '/var/lib'] }],
    },
    kernel: {
      release: '6.12.0',
      features: { overlay: 'present', br_netfilter: 'loadable', nf_tables: 'loadable', ip_vs: 'absent', vxlan: 'loadable' },
      cgroupVersion: 2,
      memoryCgroup: true,
      sysctls: [{ name: 'net.ipv4.ip_forward', value: '0', writable: true }],
    },
    network: {
      interfaces: ['eth0'],
      addresses: [host.internalAddress],
      subnets: [{ interface: 'eth0', network: '192.0.2.0', prefixLength: 24 }],
      macs: new Map([['eth0', `02:00:00:00:00:${host.internalAddress.split('.').at(-1)}`]]),
    },
    listeners: [],
    traces: { hasReceipt: false, clusterName: undefined, kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined },
    built: { scheme: undefined, server: undefined, bindAddress: undefined, certificate: undefined, serves: false },
    endpoint: undefined,
    keepalived: { ours: false, configured: false, instances: [], active: false },
    hostsFile: [{ address: '127.0.0.1', names: ['localhost'], ours: false }],
    reach: [],
    settings: settled,
  };
}

/** What a node needs beside Kubernetes itself. */
export const runtimePrograms = ['containerd', 'runc', 'cni-plugins', 'conntrack', 'nft', 'ip', 'curl'] as const;

/** A host without anything that preflight refuses. */
export const settled: HostSettings = {
  firewalls: [],
  trustedSources: [],
  nameServers: ['192.0.2.53'],
  missingResolvConf: undefined,
  gateways: ['192.0.2.1'],
  routes: [],
  otherKubernetes: [],
  kubeletFlags: [],
  swapAtBoot: [],
  unusable: [],
};

/** The test cluster with other options for its VIP. */
export function withVrrp(options: Partial<VrrpOptions>): Cluster {
  return { ...testCluster, scheme: { ...testCluster.scheme, vrrp: { preempt: false, advertSeconds: 0.2, multicast: false, ...options } } };
}

function host(name: string, last: number, role: Role): Host {
  const address = `192.0.2.${last}`;
  const ssh = { user: 'root', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined };
  return { name, address, internalAddress: address, roles: [role], ssh, labels: {}, taints: [], interface: undefined };
}
