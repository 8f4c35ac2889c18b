/** Routes to the pods of nodes that the cluster file does not list: a missing line must not cut them off. */

import { type Cluster, nodes } from '../../model/cluster.ts';
import { oncePerReader, type ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { hostNetwork, ownSubnets } from '../host/network.ts';
import { subnetContains } from '../host/subnet.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { joinedNodes } from '../nodes/cluster-nodes.ts';
import type { PodRoute } from './pod-routes.ts';

/** Only to neighbours of the host: the kernel refuses other gateways. */
export async function unlistedRoutes({ cluster, host, read }: PlanInput): Promise<readonly PodRoute[]> {
  const master = await completedMaster(cluster, read);
  const routes = master === undefined ? [] : await allRoutes(cluster, master, read);
  const subnets = routes.length === 0 ? [] : ownSubnets(await read(host, hostNetwork));
  return routes.filter(({ via }) => subnets.some((subnet) => subnetContains(subnet, via)));
}

const allRoutes = oncePerReader(async (cluster: Cluster, master: Host, read: ReadFact): Promise<readonly PodRoute[]> => {
  const hosts = [...nodes(cluster), ...(cluster.leaving ?? []).map(({ host }) => host)];
  const listed = new Set(hosts.flatMap(({ name, internalAddress }) => [name, internalAddress]));
  return (await joinedNodes(cluster, master, read)).flatMap(({ name, podCidr, internalAddress: via }) =>
    podCidr === undefined || via === undefined || listed.has(name) || listed.has(via) ? [] : [{ podCidr, via }],
  );
});
