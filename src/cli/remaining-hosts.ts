/** The cluster file after `remove` and `replace`. They edit the operator's file last, so its copies cannot be made from that. */

import { type Cluster, isNodeLocal } from '../model/cluster.ts';
import type { Host } from '../model/host.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { clusterFileOf } from './cluster-options.ts';
import { keepOnThisComputer, keepOrigin } from './kept-clusters.ts';

/** Updates the copy on this computer. */
export async function keepRemainingHosts(cluster: Cluster, hosts: readonly Host[], options: ClusterOptions): Promise<void> {
  await keepOnThisComputer({ ...cluster, hosts });
  await keepOrigin({ ...cluster, hosts }, clusterFileOf(options));
}

/** With a node-local endpoint, clients outside the cluster use one control-plane node. */
export function kubectlNote(cluster: Cluster): readonly string[] {
  const gone = (cluster.leaving ?? [])
    .map(({ host }) => host)
    .filter(({ roles, address }) => roles.includes('master') && !cluster.hosts.some((host) => host.address === address));
  if (gone.length === 0 || !isNodeLocal(cluster)) return [];
  return [`where kubectl uses ${gone.map(({ address }) => address).join(' or ')}, run trivet kubeconfig`];
}
