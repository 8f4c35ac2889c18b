/** The status of a running cluster: what its hosts report, and what is wrong. Pure. */

import type { BalancerBackend } from '../components/balancer/balancer-health.ts';
import type { EtcdMember } from '../components/etcd/etcd-members.ts';
import type { Problem } from '../model/check.ts';
import { type Cluster, nodes } from '../model/cluster.ts';
import type { Host, Role } from '../model/host.ts';
import { quorumOf } from '../model/quorum.ts';
import { serves } from '../model/serves.ts';
import type { AddonStatus } from './addon-status.ts';
import { type ClusterFacts, hasBalancer } from './cluster-facts.ts';
import { clusterJudges, healthOf } from './cluster-judges.ts';
import { cpuTimeProblems } from './cpu-time.ts';
import type { HostHealth } from './host-health.ts';
import type { LeaderLease } from './leader-leases.ts';
import { causesFirst } from './unfinished.ts';

export interface HostStatus {
  readonly name: string;
  readonly roles: readonly Role[];
  readonly address: string;
  /** For connections between the hosts. */
  readonly internalAddress?: string;
  /** Versions that the kubelet reported last; undefined: the apiserver does not list the host. */
  readonly software?: { readonly kubelet: string; readonly runtime: string; readonly os: string; readonly kernel: string };
  /** unknown: no apiserver lists the nodes. undefined: the host is not a node. */
  readonly node: 'Ready' | 'NotReady' | 'missing' | 'unknown' | undefined;
  /** Taken out of service by trivet reboot, maintenance or stop. */
  readonly outOfService?: 'maintenance' | 'stopped';
  readonly containerd: string;
  readonly kubelet: string;
  /** HTTP status; undefined on hosts without an apiserver. */
  readonly apiserver: number | undefined;
  /** systemd's state of the load balancer on this host; undefined where the scheme has none. */
  readonly balancer: string | undefined;
  /** Its view of each apiserver; undefined if it does not report one, as nginx. */
  readonly backends: readonly BalancerBackend[] | undefined;
  readonly unreachable: string | undefined;
}

export interface ClusterStatus extends AddonStatus {
  readonly cluster: string;
  readonly scheme: string;
  readonly healthy: boolean;
  /** Errors, as lines for people. */
  readonly problems: readonly string[];
  /** Errors and warnings, with the name of their check and a remedy. */
  readonly findings?: readonly Problem[];
  readonly endpoint: {
    readonly address: string;
    readonly port: number;
    readonly keptBy: 'one-machine' | 'every-node' | 'user';
    /** The hosts that hold the virtual IP, where there is one. */
    readonly holders: readonly string[];
    /** The nodes whose new connections reach the endpoint, and the number of nodes checked. */
    readonly answers: readonly string[];
    readonly asked: number;
  };
  readonly machines: readonly HostStatus[];
  readonly etcd: {
    readonly topology: 'stacked' | 'hosted' | 'foreign';
    readonly members: readonly EtcdMember[];
    readonly voters: number;
    readonly healthy: number;
    readonly quorum: number;
    /** How many more members may fail. */
    readonly spare: number;
  };
  readonly leaders: readonly LeaderLease[];
  /** The first certificate to expire, as ISO 8601; undefined: none was read. */
  readonly certificates?: { readonly until: string; readonly name: string; readonly host: string };
}

/** `more`: what checks with facts of their own have found. */
export function clusterStatus(cluster: Cluster, facts: ClusterFacts, more: readonly Problem[] = []): ClusterStatus {
  const findings = causesFirst([...Object.values(clusterJudges).flatMap((judge) => judge({ ...facts, cluster })), ...more]);
  const problems = findings.filter(({ severity }) => severity === 'error').map(problemLine);
  return {
    cluster: cluster.name,
    scheme: cluster.scheme.variant,
    healthy: problems.length === 0,
    problems,
    findings: problems.length === 0 ? findings : [...findings, ...cpuTimeProblems(facts.hosts)],
    endpoint: endpointStatus(cluster, facts),
    machines: cluster.hosts.map((host) => hostStatus(cluster, host, facts)),
    etcd: etcdStatus(cluster, facts.members),
    leaders: facts.leaders,
    ...certificatesStatus(facts),
  };
}

/** `m1: kubelet is not running (failed)` */
export function problemLine({ host, message }: Problem): string {
  return host === undefined ? message : `${host}: ${message}`;
}

function hostStatus(cluster: Cluster, host: Host, { hosts, nodes: known, balancers }: ClusterFacts): HostStatus {
  const health = hosts.get(host.name) ?? 'not checked';
  const answered = typeof health !== 'string';
  const node = known.find((candidate) => candidate.name === host.name);
  const isNode = nodes(cluster).includes(host);
  const absence = answered ? health.absence : undefined;
  return {
    name: host.name,
    ...((absence ?? node?.maintenance) && { outOfService: absence === 'stopped' ? absence : 'maintenance' }),
    roles: host.roles,
    address: host.address,
    internalAddress: host.internalAddress,
    ...(node && {
      software: { kubelet: node.kubeletVersion, runtime: node.runtimeVersion, os: node.os ?? '', kernel: node.kernel ?? '' },
    }),
    node: !isNode ? undefined : known.length === 0 ? 'unknown' : node === undefined ? 'missing' : node.ready ? 'Ready' : 'NotReady',
    containerd: answered && isNode ? health.containerd : '',
    kubelet: answered && isNode ? health.kubelet : '',
    apiserver: answered && host.roles.includes('master') ? health.apiserver : undefined,
    balancer: hasBalancer(cluster, host) ? balancers.get(host.name)?.unit : undefined,
    backends: balancers.get(host.name)?.backends,
    unreachable: answered ? undefined : health,
  };
}

function endpointStatus(cluster: Cluster, { hosts }: ClusterFacts): ClusterStatus['endpoint'] {
  const { kind } = cluster.scheme.address;
  const keptBy = kind === 'one-host' ? 'one-machine' : kind;
  const checked = healthOf(nodes(cluster), hosts);
  const names = (among: readonly Host[], holds: (health: HostHealth) => boolean) =>
    healthOf(among, hosts).flatMap(({ host, health }) => (holds(health) ? [host.name] : []));
  return {
    address: cluster.endpoint.address,
    port: cluster.endpoint.port,
    keptBy,
    holders: keptBy === 'one-machine' ? names(cluster.hosts, ({ holdsVip }) => holdsVip) : [],
    answers: names(nodes(cluster), ({ endpoint }) => serves(endpoint)),
    asked: checked.length,
  };
}

function certificatesStatus({ certificates = new Map() }: ClusterFacts): Pick<ClusterStatus, 'certificates'> {
  // Nothing stops working when a kubelet's self-signed certificate expires.
  const all = [...certificates].flatMap(([host, seen]) =>
    seen.certificates.filter(({ renewedBy }) => renewedBy !== 'restart').map(({ name, until }) => ({ host, name, until })),
  );
  const [first] = all.toSorted((one, other) => one.until - other.until);
  return first === undefined ? {} : { certificates: { ...first, until: new Date(first.until).toISOString() } };
}

function etcdStatus(cluster: Cluster, members: readonly EtcdMember[]): ClusterStatus['etcd'] {
  const { voters, healthy, quorum, tolerated } = quorumOf(members);
  return { topology: cluster.etcd.name, members, voters, healthy, quorum, spare: tolerated };
}
