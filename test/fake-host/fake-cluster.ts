/** The state of a fake Kubernetes cluster, shared by its fake machines: nodes, etcd members, join secrets. */

import type { JsonObject } from '../../src/model/json.ts';
import type { FakeMachine } from './fake-machine.ts';
import { copyState } from './machine-state.ts';

export interface FakeNode {
  readonly podCidr: string;
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
  readonly taints: string[];
  readonly address: string;
  readonly machineId: string;
}

export interface FakeCluster {
  readonly machines: Map<string, FakeMachine>;
  readonly nodes: Map<string, FakeNode>;
  /** Control-plane nodes with an apiserver, and with stacked etcd also a member. */
  readonly members: Map<string, { readonly address: string; learner: boolean }>;
  /** Members of a hosted etcd by address, as etcd lists them; empty until the first one has started. */
  readonly etcd: Map<string, { readonly name: string; learner: boolean }>;
  /** kubeadm is configured for an external etcd: control-plane nodes have no member. */
  externalEtcd: boolean;
  /** A healthy etcd that the user manages; undefined: none. `keys`: number of keys of another Kubernetes under /registry/. */
  userEtcd: { readonly keys: number } | undefined;
  /** The address of a load balancer that the user manages; undefined: none. */
  ownBalancer: string | undefined;
  /** Specs of CoreDNS and kube-proxy: deployment/coredns. */
  readonly workloads: Map<string, JsonObject>;
  /** Names of ClusterRoleBindings that an upgrade has added. */
  readonly bindings: Set<string>;
  /** Other applied objects, as JSON. */
  readonly applied: Set<string>;
  /** Digests of the cluster files that were kept in the cluster. */
  readonly keptFiles: Set<string>;
  /** Of kubeadm, in kube-system. */
  readonly configMaps: Map<
    string,
    { readonly annotations: Readonly<Record<string, string>>; readonly data: Readonly<Record<string, string>> }
  >;
  /** Components refuse configurations that contain one of these. */
  readonly badSettings: Set<string>;
  /** Called for etcdctl alarm disarm; absent while etcd has no alarm. */
  disarm?: (() => void) | undefined;
  /** Components that were restarted by a new configuration, in order: `m1 kube-apiserver.yaml`. */
  readonly restarts: string[];
  /** Versions of the kubelets that an upgrade has replaced, by host. */
  readonly kubelets: Map<string, string>;
  /** Nodes that accept no pods; true: an upgrade has cordoned them. */
  readonly cordoned: Map<string, boolean>;
  /** Nodes whose pods were evicted. */
  readonly drained: Set<string>;
  /** What users have created, by resource: pods, poddisruptionbudgets. */
  readonly objects: Map<string, readonly object[]>;
  readonly tokens: Set<string>;
  /** The apiservers answer clients without credentials. */
  anonymous: boolean;
  /** Keys of uploaded certificates; the last one is valid. */
  readonly certificateKeys: string[];
  /** Machines on which kubeadm created a CA: more than one means two clusters. */
  readonly founders: string[];
  /** Runs of kubeadm init and of the phases of kubeadm join, in order: `m1 init`. */
  readonly kubeadmRuns: string[];
  /** Points at which kubeadm dies once: `m2 etcd-join learner`. */
  readonly deaths: Set<string>;
}

export function fakeCluster(deaths: readonly string[] = []): FakeCluster {
  return {
    machines: new Map(),
    nodes: new Map(),
    members: new Map(),
    etcd: new Map(),
    externalEtcd: false,
    userEtcd: undefined,
    ownBalancer: undefined,
    workloads: new Map(),
    bindings: new Set(),
    applied: new Set(),
    keptFiles: new Set(),
    configMaps: new Map(),
    badSettings: new Set(),
    restarts: [],
    kubelets: new Map(),
    cordoned: new Map(),
    drained: new Set(),
    objects: new Map(),
    tokens: new Set(),
    anonymous: true,
    certificateKeys: [],
    founders: [],
    kubeadmRuns: [],
    deaths: new Set(deaths),
  };
}

/** Gives a new fake cluster the state of another one with machines of the same names. */
export function copyCluster(from: FakeCluster, to: FakeCluster): void {
  const { machines, ...state } = from;
  Object.assign(to, structuredClone(state));
  for (const [name, machine] of to.machines) copyState(machines.get(name) ?? machine, machine);
}

/** Whether an apiserver is reachable: a machine with an apiserver runs the kubelet, and a stacked etcd has its quorum. */
export function serves(cluster: FakeCluster): boolean {
  const voters = [...cluster.members].filter(([, { learner }]) => !learner).map(([name]) => name);
  if (cluster.externalEtcd) return voters.some((name) => runs(cluster.machines.get(name), 'kubelet.service'));
  return voters.filter((name) => memberRuns(cluster.machines.get(name))).length > voters.length / 2;
}

/** Whether the stacked etcd member of a machine runs. */
export function memberRuns(machine: FakeMachine | undefined): boolean {
  return runs(machine, 'kubelet.service') && machine?.files.has(memberData) === true && !machine.files.has(memberLog);
}

/** Represents the data of a stacked member. */
export const memberData = '/var/lib/etcd/member/snap/db';
/** Exists if the member has panicked; with the content `missing`, it was refused before it had a raft log. */
export const memberLog = '/var/log/pods/kube-system_etcd/etcd/0.log';

/** Whether the endpoint is reachable: a control-plane node with a serving apiserver holds the VIP, or the address is its own. */
export function endpointAnswers(cluster: FakeCluster, address: string, from: FakeMachine): boolean {
  if (cluster.ownBalancer === address) return serves(cluster);
  // The load balancer on the client machine.
  if (address === '127.0.0.1') return runs(from, 'trivet-balancer.service') && serves(cluster);
  // trivet care on the client machine provides the address.
  if (from.files.get('/etc/trivet/care.json')?.content.includes(`"vs": "${address}:`)) {
    return runs(from, 'trivet-care.service') && serves(cluster);
  }
  if (pairAnswers(cluster, address)) return serves(cluster);
  return [...cluster.members].some(([name, { learner }]) => {
    const machine = cluster.machines.get(name);
    if (machine === undefined || learner || !runs(machine, 'kubelet.service')) return false;
    if (machine.host.internalAddress === address) return true;
    const config = machine.files.get('/etc/keepalived/keepalived.conf')?.content ?? '';
    if (!config.includes(`${address}/32`) || !runs(machine, 'keepalived.service')) return false;
    // Without its watcher the decision stands.
    return runs(machine, 'trivet-vip-watch.service') || machine.files.get('/run/trivet-vip/serves')?.content === '0\n';
  });
}

/** Whether a separate load balancer holds the address and forwards to the control-plane nodes, with a program or in the kernel. */
function pairAnswers(cluster: FakeCluster, address: string): boolean {
  return [...cluster.machines.values()].some((machine) => {
    const config = machine.files.get('/etc/keepalived/keepalived.conf')?.content ?? '';
    if (!machine.host.roles.includes('lb') || !config.includes(`${address}/32`) || !runs(machine, 'keepalived.service')) return false;
    if (config.includes(`virtual_server ${address} `)) return true;
    return runs(machine, 'trivet-balancer.service') && runs(machine, 'trivet-vip-watch.service');
  });
}

/** The machine's addresses, one per line; undefined unless a test has written them. */
export function addressesOf(machine: FakeMachine | undefined): readonly string[] | undefined {
  return machine?.files.get('/proc/net/addresses')?.content.split('\n');
}

export function runs(machine: FakeMachine | undefined, unit: string): boolean {
  return machine?.units.get(unit)?.active === true;
}

/** Registers the node like a kubelet; an existing node keeps its pod range. */
export function register(cluster: FakeCluster, machine: FakeMachine): FakeNode {
  const { name, internalAddress } = machine.host;
  const known = cluster.nodes.get(name);
  if (known !== undefined) return known;
  const node = {
    podCidr: `10.244.${cluster.nodes.size}.0/24`,
    labels: {},
    annotations: {},
    taints: [],
    address: internalAddress,
    machineId: machine.files.get('/etc/machine-id')?.content.trim() ?? '',
  };
  cluster.nodes.set(name, node);
  return node;
}

/** Returns the nodes with a running kubelet and a pod network. */
export function readyNodes(cluster: FakeCluster): readonly string[] {
  const manifest = [...cluster.machines.values()].some((machine) => machine.files.has(appliedManifest));
  return [...cluster.nodes.keys()].filter((name) => {
    const machine = cluster.machines.get(name);
    return runs(machine, 'kubelet.service') && (manifest || machine?.files.has('/etc/cni/net.d/10-trivet.conflist') === true);
  });
}

/** Marks the machine on which the pod network's manifest was applied. */
export const appliedManifest = '/var/lib/etcd/applied';

/** `taints`: from kubeadm's configuration; undefined: kubeadm's default. */
export function markMaster(node: FakeNode, taints?: readonly string[]): void {
  const role = 'node-role.kubernetes.io/control-plane';
  node.labels[role] = '';
  for (const taint of taints ?? [`${role}:NoSchedule`]) if (!node.taints.includes(taint)) node.taints.push(taint);
}

/** A real certificate, because trivet hashes its public key. The private key was deleted. */
export const caCertificate = `-----BEGIN CERTIFICATE-----
MIIBgTCCASegAwIBAgIUMCgQ003549w2L7bP+61L5cV8vugwCgYIKoZIzj0EAwIw
FTETMBEGA1UEAwwKa3ViZXJuZXRlczAgFw0yNjExMjEwODA1NDhaGA8yMTI2MTAy
ODA4MDU0OFowFTETMBEGA1UEAwwKa3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqG
SM49AwEHA0IABD5t9zIOMf17RqrlVb54kqTkFWtkSYqGr1BjJ/rljJf7wrcekVD2
e0MV8YARroZ6XS2ldKmdsHGbPhRE/jO5moWjUzBRMB0GA1UdDgQWBBSIV+GXyua/
iHpQLh2VY9igUW8Q4zAfBgNVHSMEGDAWgBSIV+GXyua/iHpQLh2VY9igUW8Q4zAP
BgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIQDMsmEikMPhHdZ1dX+O
2SvU69yCy4lWervhdiV168Dw2AIgHwi/aIE0bt2EVhuvWLII7wynbKdeBKybu3Z9
0UEG6co=
-----END CERTIFICATE-----
`;
