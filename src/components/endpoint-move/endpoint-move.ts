/** A move of the control-plane endpoint in a running cluster: from where, to where, and the cluster as it is on either side. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Endpoint, SchemeOptions } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { Scheme } from '../../model/scheme.ts';

export interface EndpointLayout {
  readonly scheme: Scheme;
  readonly schemeOptions: SchemeOptions;
  readonly endpoint: Endpoint;
}

/** An endpoint as the hosts record it. */
export interface RecordedLayout {
  readonly schemeOptions: SchemeOptions;
  readonly endpoint: Endpoint;
  /** HOST:PORT in kubeconfigs. */
  readonly server: string;
}

/** The other endpoints of a move in several legs, each list with the nearest one first. */
export interface Route {
  readonly behind: readonly RecordedLayout[];
  readonly ahead: readonly RecordedLayout[];
}

export interface EndpointMove {
  readonly from: EndpointLayout;
  readonly to: EndpointLayout;
  /** True: `to` is where the endpoint was before the move that is now rolled back. */
  readonly back: boolean;
  /** HOST:PORT in the kubeconfigs of clients, before and after. */
  readonly servers: { readonly from: string; readonly to: string };
  /** Names of the hosts that the cluster already has. The others join once the new endpoint serves. */
  readonly members: readonly string[];
  /** Load balancer hosts that only the former scheme uses. They are not in the cluster file any more. */
  readonly former: readonly Host[];
  /** Like `former`, but off: they cannot be cleaned, and must not block the move. */
  readonly silent?: readonly Host[];
  /** Absent: this is the only leg. */
  readonly route?: Route;
}

/** HOST:PORT in the kubeconfigs that trivet writes. */
export function serverOf({ endpoint: { domain, port } }: EndpointLayout): string {
  return `${domain}:${port}`;
}

export function reversed({ behind, ahead }: Route): Route {
  return { behind: ahead, ahead: behind };
}

/** Whether the apiservers answer at the address too, as it is on a control-plane node. */
export function isOnControlPlane({ scheme: { address } }: EndpointLayout): boolean {
  return address.kind === 'one-host' && address.role === 'master';
}

/** The cluster with one of the two endpoints, without hosts that are still to join. */
export function membersAt(cluster: Cluster, { members, former }: EndpointMove, layout: EndpointLayout): Cluster {
  return { ...cluster, ...layout, hosts: [...cluster.hosts.filter(({ name }) => members.includes(name)), ...former] };
}

/**
 * Clients change their URL and the address of its host name one after the other. With the same name and another port, they use this
 * combination in between. At a VIP on the control-plane nodes the apiservers answer too, on their own port, so a balancer's port there is
 * left first and entered last. undefined: there is none.
 */
export function between({ from, to, servers }: EndpointMove): { readonly address: string; readonly port: number } | undefined {
  const sameName = nameIn(servers.from) === nameIn(servers.to);
  if (!sameName || from.endpoint.port === to.endpoint.port || from.endpoint.address === to.endpoint.address) return undefined;
  const leavesPortFirst = isOnControlPlane(from) && from.scheme.balancer !== undefined;
  return leavesPortFirst
    ? { address: from.endpoint.address, port: to.endpoint.port }
    : { address: to.endpoint.address, port: from.endpoint.port };
}

/** Whether clients get their new URL before its name leads to the new address. */
export function urlFirst(move: EndpointMove): boolean {
  return between(move)?.address === move.from.endpoint.address;
}

/** The ports that clients of the former endpoint may use: at a VIP on the control-plane nodes, also that of the apiservers. */
export function portsLeft({ from, to }: EndpointMove): readonly number[] {
  const { address, port } = from.endpoint;
  const leavesVip = isOnControlPlane(from) && address !== to.endpoint.address;
  return [...new Set([port, ...(leavesVip ? [6443] : [])])];
}

/** `apiserver.cluster.local:6443` → the name or address. */
export function nameIn(server: string): string {
  return server.slice(0, server.lastIndexOf(':'));
}

/** The only control-plane node that can answer at this endpoint; undefined: the endpoint survives any of them. */
export function soleApiserver(cluster: Cluster, { endpoint }: EndpointLayout): Host | undefined {
  const control = masters(cluster);
  return control.length === 1 ? control[0] : control.find(({ internalAddress }) => internalAddress === endpoint.address);
}
