/** The TCP ports of other hosts that a host connects to. */

import { gatePort } from '../../addons/monitoring/targets.ts';
import { hasAddon } from '../../model/addon.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { isMaster, isNode } from './survey.ts';

export interface NeededPort {
  readonly address: string;
  readonly port: number;
}

/** Each port takes a process on the host. */
const mostWorkers = 100;

/** In a large cluster, a control-plane node probes only a sample of the workers, and each one another. Workers need no ports of each other. */
export function neededPorts(cluster: Cluster, host: Host): readonly NeededPort[] {
  const every = Math.ceil(cluster.hosts.length / mostWorkers);
  const turn = isMaster(host) ? cluster.hosts.indexOf(host) % every : undefined;
  return cluster.hosts
    .filter(({ roles }, index) => index % every === turn || roles.some((role) => role !== 'worker'))
    .filter(({ name }) => name !== host.name)
    .flatMap((other) => portsOf(cluster, host, other).map((port) => ({ address: other.internalAddress, port })));
}

function portsOf(cluster: Cluster, from: Host, to: Host): readonly number[] {
  const stacked = cluster.etcd.name === 'stacked';
  const hasMember = (host: Host) => (stacked ? isMaster(host) : cluster.etcd.name === 'hosted' && host.roles.includes('etcd'));
  return [
    ...(isMaster(to) && (isNode(from) || from.roles.includes('lb')) ? [6443] : []),
    ...(isNode(to) && isMaster(from) ? [10250] : []),
    ...(hasMember(to) && (isMaster(from) || hasMember(from)) ? [2379] : []),
    ...(hasMember(to) && hasMember(from) ? [2380] : []),
    ...(to.roles.includes('lb') && isNode(from) ? [cluster.endpoint.port] : []),
    ...(isNode(from) && hasAddon(cluster, 'monitoring') ? [gatePort, ...(isNode(to) ? [19094] : [])] : []),
    ...(isNode(from) && isNode(to) && hasAddon(cluster, 'metallb') ? [7946] : []),
    ...(isNode(from) && !isMaster(from) && isNode(to) && hasAddon(cluster, 'metrics-server') ? [10250] : []),
  ];
}
