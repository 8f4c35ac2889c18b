/** The routes of a node to the pods of all others, also of those that the cluster file does not list: a missing line must not cut them off. */

import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import { oncePerReader, type ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { subnetContains } from '../../model/ipv4.ts';
import type { PlanInput } from '../../model/phase.ts';
import { hostNetwork, ownSubnets } from '../host/network.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { joinedNodes } from '../nodes/cluster-nodes.ts';
import type { PodRoute } from './pod-routes.ts';
import { tunnelDevice, tunnelPeers, tunnelTest } from './tunnel.ts';

/** `ranges`: by node name. Nodes that are off or not listed cannot be asked or changed, so a tunnel to them stays. */
export async function routesToOthers(
  { cluster, host, read }: PlanInput,
  ranges: ReadonlyMap<string, string>,
): Promise<readonly PodRoute[]> {
  const master = await completedMaster(cluster, read);
  if (master === undefined) return [];
  const [{ needsTunnel, present, unlisted }, network] = await Promise.all([ofCluster(cluster, master, read), read(host, hostNetwork)]);
  const peers = network.interfaces.includes(tunnelDevice) ? await read(host, tunnelPeers) : new Set<string>();
  const subnets = ownSubnets(network);
  return [
    ...nodes(cluster).flatMap((other) => {
      const [podCidr, via] = [ranges.get(other.name), other.internalAddress];
      if (other === host || podCidr === undefined) return [];
      return [{ podCidr, via, tunnel: needsTunnel(host, other) || (!present.has(other) && peers.has(via)) }];
    }),
    ...unlisted
      .map((route) => ({ ...route, tunnel: peers.has(route.via) }))
      .filter(({ via, tunnel }) => tunnel || subnets.some((subnet) => subnetContains(subnet, via))),
  ];
}

const ofCluster = oncePerReader(async (cluster: Cluster, master: Host, read: ReadFact) => {
  const hosts = [...nodes(cluster), ...(cluster.leaving ?? []).map(({ host }) => host)];
  const listed = new Set(hosts.flatMap(({ name, internalAddress }) => [name, internalAddress]));
  const [joined, needsTunnel] = await Promise.all([joinedNodes(cluster, master, read), tunnelTest(cluster, read)]);
  const unlisted = joined.flatMap(({ name, podCidr, internalAddress: via }) =>
    podCidr === undefined || via === undefined || listed.has(name) || listed.has(via) ? [] : [{ podCidr, via }],
  );
  return { needsTunnel, present: new Set(reachableHosts(cluster, nodes(cluster))), unlisted };
});
