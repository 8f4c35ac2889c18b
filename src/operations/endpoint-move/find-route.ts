/** Finds endpoints in between, where two endpoints cannot serve side by side. Pure. */

import { BlockList } from 'node:net';
import { type EndpointLayout, type EndpointMove, serverOf } from '../../components/endpoint-move/endpoint-move.ts';
import { moveObstacle } from '../../components/endpoint-move/move-obstacle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { schemeOf, schemes } from '../../schemes/schemes.ts';

/** For an address that exists on each node only, where the scheme's default is inside the cluster's networks. */
export const spareLocalAddresses = ['10.112.97.2', '172.31.97.2', '192.168.97.2'];

/** Returns all endpoints from the first to the last, with one or two in between. undefined: there is no such route. */
export function findRoute(cluster: Cluster, move: EndpointMove): readonly EndpointLayout[] | undefined {
  const stops = nodeLocalEndpoints(cluster, move.to);
  const routes = [
    ...stops.map((one) => [one]),
    ...stops.flatMap((one) => stops.filter((other) => other !== one).map((other) => [one, other])),
  ].map((between) => [move.from, ...between, move.to]);
  return routes.find((route) => legsOf(move, route).every((leg) => moveObstacle(cluster, leg) === undefined));
}

/** The moves from each endpoint of a route to the next. */
export function legsOf(move: EndpointMove, route: readonly EndpointLayout[]): readonly EndpointMove[] {
  return route.slice(1).map((to, index) => {
    const from = route[index] ?? move.from;
    return { ...move, from, to, servers: { from: index === 0 ? move.servers.from : serverOf(from), to: serverOf(to) } };
  });
}

/** These need neither hosts nor an address on the network. Each with the default options of its scheme. */
function nodeLocalEndpoints(cluster: ClusterSpec, { endpoint }: EndpointLayout): readonly EndpointLayout[] {
  return schemes
    .flatMap(({ name, readOptions }) => readOptions({ kind: name }, cluster.profile) ?? [])
    .flatMap((schemeOptions) => {
      const scheme = schemeOf(schemeOptions);
      if (scheme.address.kind !== 'every-node') return [];
      const address = [scheme.address.default, ...spareLocalAddresses].find((candidate) => isUnused(cluster, candidate));
      return address === undefined ? [] : [{ scheme, schemeOptions, endpoint: { ...endpoint, address, port: scheme.port.default } }];
    });
}

function isUnused({ network, hosts }: ClusterSpec, address: string): boolean {
  const ranges = new BlockList();
  for (const subnet of [network.podSubnet, network.serviceSubnet]) {
    const [first = '', length] = subnet.split('/');
    ranges.addSubnet(first, Number(length));
  }
  return !ranges.check(address) && hosts.every((host) => host.address !== address && host.internalAddress !== address);
}
