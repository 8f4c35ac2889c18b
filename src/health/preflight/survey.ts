/** The input of preflight's checks. Facts that could not be read, or were not read, are undefined. */

import type { EtcdMemberState } from '../../components/etcd/etcd-member-state.ts';
import type { EtcdMember } from '../../components/etcd/etcd-members.ts';
import type { LinkAnswer } from '../../components/host/answers-on-link.ts';
import type { HostCapacity } from '../../components/host/capacity.ts';
import type { ClusterTraces } from '../../components/host/cluster-traces.ts';
import { isSameCluster } from '../../components/host/cluster-traces.ts';
import type { EndpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import type { HostSettings } from '../../components/host/host-settings.ts';
import type { HostsEntry } from '../../components/host/hosts-file.ts';
import type { HostIdentity } from '../../components/host/identity.ts';
import type { HostKernel } from '../../components/host/kernel.ts';
import type { Listener } from '../../components/host/listeners.ts';
import type { HostNetwork } from '../../components/host/network.ts';
import type { Reach } from '../../components/host/reachable.ts';
import type { KeepalivedFound } from '../../components/keepalived/keepalived-found.ts';
import type { VrrpAdvert } from '../../components/keepalived/vrrp-seen.ts';
import type { InstalledTools } from '../../components/tools/installed-tools.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { EndpointSeen } from './endpoint-seen.ts';

export interface ClockReading {
  /** The host's time minus the operator's, in milliseconds. */
  readonly offsetMs: number;
  /** The error of the offset, either way: half of the round trip. */
  readonly uncertaintyMs: number;
}

export interface SurveyedHost {
  readonly host: Host;
  readonly identity: HostIdentity;
  readonly tools?: InstalledTools | undefined;
  readonly clock: ClockReading | undefined;
  readonly capacity: HostCapacity | undefined;
  readonly kernel?: HostKernel | undefined;
  readonly network: HostNetwork | undefined;
  readonly listeners?: readonly Listener[] | undefined;
  readonly traces: ClusterTraces | undefined;
  readonly built?: EndpointAsBuilt | undefined;
  /** Only for nodes, where the endpoint is the user's load balancer. */
  readonly endpoint?: EndpointSeen | undefined;
  /** Only for hosts that may hold the virtual IP. */
  readonly keepalived?: KeepalivedFound | undefined;
  readonly hostsFile?: readonly HostsEntry[] | undefined;
  /** Outcomes of connections to the ports of other hosts: see neededPorts(). */
  readonly reach?: readonly Reach[] | undefined;
  /** Only for hosts that are new in the cluster. */
  readonly settings?: HostSettings | undefined;
  /** For hosts of external etcd. */
  readonly etcdState?: EtcdMemberState | undefined;
  /** All members, as the member on this host lists them; empty when it does not run. */
  readonly etcdMembers?: readonly EtcdMember[] | undefined;
}

export interface Survey {
  readonly cluster: Cluster;
  /** The hosts that answered, in the file's order. */
  readonly hosts: readonly SurveyedHost[];
  /** VRRP adverts that one host received; undefined when it cannot listen. */
  readonly vrrp: { readonly from: string; readonly adverts: readonly VrrpAdvert[] | undefined } | undefined;
  /** The answer to ARP requests of one host for the virtual IP. */
  readonly vipAnswer: { readonly from: string; readonly answer: LinkAnswer | undefined } | undefined;
  /** One problem for each host that could not be read completely. */
  readonly unreadable: readonly Problem[];
}

/** True for a host that trivet already added to this cluster. */
export function belongs(cluster: Cluster, traces: Pick<ClusterTraces, 'hasReceipt' | 'clusterName'> | undefined): boolean {
  return traces?.hasReceipt === true && traces.clusterName === cluster.name;
}

/** True for a node of this cluster that was set up without trivet, but is not marked as adopted, and does not leave. */
export function isByHand({ cluster, hosts }: Survey, { host, traces }: SurveyedHost): boolean {
  const leaves = cluster.leaving?.some((one) => one.host.adopted === true && one.host.address === host.address);
  if (host.adopted || leaves || traces?.byHand !== true) return false;
  if (belongs(cluster, traces)) return true;
  return hosts.some((other) => belongs(cluster, other.traces) && isSameCluster(traces, other.traces));
}

/** True where the endpoint's address moves between hosts. */
export function hasVip(cluster: Cluster): boolean {
  return cluster.scheme.vipHosts(cluster).length > 0;
}

/** True where the endpoint's address is local to each node, but not a loopback address. */
export function hasOwnAddress(cluster: Cluster): boolean {
  return cluster.scheme.nodeLocal && !cluster.endpoint.address.startsWith('127.');
}

/** False for hosts that run only a load balancer or etcd. */
export function isNode(host: Host): boolean {
  return isMaster(host) || host.roles.includes('worker');
}

/** The interface for the virtual IP by the cluster file; undefined: trivet finds it. */
export function vipInterface(cluster: Cluster, host: Host): string | undefined {
  return cluster.scheme.vrrp?.interface ?? host.interface;
}

export function isMaster(host: Host): boolean {
  return host.roles.includes('master');
}
