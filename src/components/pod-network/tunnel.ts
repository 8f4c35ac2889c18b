/** Which nodes of the built-in pod network reach each other through the VXLAN tunnel, and its MTU. */

import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { subnetContains } from '../../model/ipv4.ts';
import { type HostNetwork, hostNetwork } from '../host/network.ts';

export const tunnelDevice = 'vxlan.trivet';

/** The default is that of Linux. */
export function tunnelPort({ network }: Pick<Cluster, 'network'>): number {
  return network.tunnelPort ?? 8472;
}

/** NSX drops VXLAN on the usual ports, and vmxnet3 miscalculates its checksums. */
export const onVmware = `On VMware, choose another spec.network.tunnelPort, such as 8475, or run on each node: ethtool -K ${tunnelDevice} tx-checksum-ip-generic off`;

/** Whether the kernel accepts the address as a gateway. True if the host's network is unknown. */
function isNeighbour({ addresses, subnets, otherNeighbours = [] }: HostNetwork, address: string): boolean {
  const contains = (subnet: HostNetwork['subnets'][number]) => subnetContains(subnet, address);
  return addresses.length === 0 || subnets.some(contains) || otherNeighbours.some(contains);
}

/** Returns the test for a pair of nodes. Both get the same answer: a reverse-path filter drops replies that come another way. */
export async function tunnelTest(cluster: Cluster, read: ReadFact): Promise<(one: Host, other: Host) => boolean> {
  if (cluster.network.tunnel === 'always') return (one, other) => one.name !== other.name;
  const all = nodes(cluster);
  // Hosts with the same routes share their strangers, so a flat network of any size takes one pass.
  const byRoutes = new Map<string, ReadonlySet<string>>();
  const found = reachableHosts(cluster, all).map(async (host) => {
    const network = await read(host, hostNetwork);
    const key = JSON.stringify([network.subnets.filter((one) => one.interface !== 'cni0'), network.otherNeighbours]);
    const names = byRoutes.get(key) ?? new Set(all.flatMap((other) => (isNeighbour(network, other.internalAddress) ? [] : [other.name])));
    byRoutes.set(key, names);
    return [host.name, names] as const;
  });
  const strangers = new Map(await Promise.all(found));
  const isFar = (from: Host, to: Host) => strangers.get(from.name)?.has(to.name) === true;
  return (one, other) => one.name !== other.name && (isFar(one, other) || isFar(other, one));
}

/** VXLAN adds 50 bytes. Jumbo frames are not used: they rarely pass routers. */
export function tunnelMtu({ internalAddress }: Host): Fact<number> {
  return {
    name: 'tunnel-mtu',
    argv: ['sh', '-c', 'ip -o address show to "$1" | { read -r _ device _; ip -o link show "$device"; }', 'tunnel-mtu', internalAddress],
    parse: ({ stdout }) => Math.min(1500, Number(/ mtu (\d+)/.exec(stdout)?.[1] ?? 1500)) - 50,
  };
}

/** The addresses of the nodes to which the host has a tunnel now. */
export const tunnelPeers: Fact<ReadonlySet<string>> = {
  name: 'tunnel-peers',
  argv: ['bridge', 'fdb', 'show', 'dev', tunnelDevice],
  parse: ({ stdout }) => new Set(stdout.match(/(?<= dst )[\d.]+/g)),
};
