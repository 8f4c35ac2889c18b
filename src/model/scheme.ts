/** A scheme: how the control-plane endpoint is kept available. Each scheme has a folder in schemes/. */

import type { Cluster } from './cluster.ts';
import type { ClusterSpec, VrrpOptions } from './cluster-spec.ts';
import type { ReadFact } from './fact.ts';
import type { Host, Role } from './host.ts';
import type { JsonObject } from './json.ts';
import type { Step } from './step.ts';

/** Faults that a scheme may claim to survive. Drills test the claims. */
export type SurvivableFault =
  | 'machine-power-off'
  | 'apiserver-killed'
  | 'apiserver-frozen'
  | 'kubelet-killed'
  | 'machine-isolated'
  | 'balancer-killed'
  | 'balancer-power-off';

/** Where the endpoint's address is configured. */
export type EndpointAddress =
  /** On one host with the role; keepalived moves it to another one. */
  | { readonly kind: 'one-host'; readonly role: Extract<Role, 'master' | 'lb'> }
  /** On every node, for that node only. `fixed`: no other address is possible. */
  | { readonly kind: 'every-node'; readonly default: string; readonly fixed: boolean }
  /** On a load balancer that the user manages. */
  | { readonly kind: 'user' };

/** The possible ports of the endpoint. */
export type EndpointPort =
  | { readonly kind: 'any'; readonly default: number }
  /** `reason`: why no other port is possible; `instead`: how to get another one. */
  | { readonly kind: 'fixed'; readonly default: number; readonly reason: string; readonly instead?: string }
  /** A program of the scheme listens on it, on all hosts with the role; `node`: control-plane nodes and workers. */
  | { readonly kind: 'listener'; readonly default: number; readonly role: 'master' | 'lb' | 'node' };

/** Budgets for drills, in milliseconds: the targets in bench/README.md. */
export interface SchemeBudgets {
  /** Longest time without a new connection after the loss of a control-plane node. */
  readonly newConnections: number;
  /** The same after the loss of a host with the role lb. Absent: as for a control-plane node. */
  readonly newConnectionsWithoutBalancer?: number;
  /** The same while a process is frozen: it still accepts connections, so that only a timeout detects it. */
  readonly frozen: number;
  /** The same while the load balancer is frozen. Absent: as for any process. */
  readonly frozenBalancer?: number;
  /** The same while the VIP holder sends but cannot receive. Absent: as for the loss of a control-plane node. */
  readonly deafHolder?: number;
  /** Time until watches on a lost apiserver are closed. Absent: nothing closes them, and the client has to notice. */
  readonly watchCut?: number;
  /** The same if the apiserver is frozen. Default: `frozen`. */
  readonly frozenWatchCut?: number;
}

/** A scheme with its options, which can change its claims: haproxy survives other faults than nginx. */
export interface Scheme {
  /** For example vip-on-masters. */
  readonly name: string;
  /** Name with the distinguishing option: vip-on-masters/haproxy. Also valid as `scheme` in the cluster file. */
  readonly variant: string;
  readonly summary: string;
  readonly survives: readonly SurvivableFault[];
  /** Requirements and drawbacks, for `trivet schemes`. */
  readonly costs: readonly string[];
  readonly budgets: SchemeBudgets;
  readonly address: EndpointAddress;
  readonly port: EndpointPort;
  /** Default of network.serviceSubnet. Absent: kubeadm's. */
  readonly serviceSubnet?: string;
  /** The load balancer in front of the apiservers; undefined: the VIP holder's own apiserver answers. lvs runs in the kernel. */
  readonly balancer: 'haproxy' | 'nginx' | 'lvs' | 'trivet-care' | 'user' | undefined;
  /** Absent: the scheme has no VIP. */
  readonly vrrp?: VrrpOptions;
  /** The address works only on the nodes: clients outside the cluster connect to the control-plane nodes. */
  readonly nodeLocal: boolean;
  /** Apiservers listen only on the internal addresses of their hosts, because the scheme needs port 6443 on another address. */
  readonly bindsApiservers: boolean;
  /** Returns the address that the apiserver on this host listens on; undefined: all. */
  readonly apiserverBindAddress: (host: Host) => string | undefined;
  /** Troubleshooting hint with commands, for an endpoint that does not answer. */
  readonly endpointHint: string;
  /** Objects that the scheme needs in the cluster, applied as soon as the first apiserver runs. Absent: none. */
  readonly manifests?: readonly JsonObject[];
  /** Returns warnings about raw kubeadm configuration that conflicts with the scheme; `address`: of the endpoint. Absent: none. */
  readonly warnings?: (kubeProxyConfiguration: Readonly<Record<string, unknown>>, address: string) => readonly string[];
  /** Returns the Debian packages that the scheme needs on a host, in addition to those of Kubernetes. */
  readonly packages: (cluster: ClusterSpec, host: Host) => readonly string[];
  /** Returns additional names and addresses for the apiserver's certificate. */
  readonly certificateNames: (cluster: ClusterSpec) => readonly string[];
  /** Returns the TCP ports that the scheme uses on a host, each with the program that listens. */
  readonly ports: (cluster: ClusterSpec, host: Host) => readonly { readonly port: number; readonly of: string }[];
  /** Returns the hosts that can hold the VIP; none for a scheme without one. */
  readonly vipHosts: (cluster: ClusterSpec) => readonly Host[];
  /** The hosts that plan() is called for. */
  readonly hosts: (cluster: ClusterSpec) => readonly Host[];
  /** Returns the steps that set up one host. Called before the host's apiserver exists, and by every later `up`. */
  readonly plan: (input: SchemeInput) => Promise<readonly Step[]>;
}

export interface SchemeInput {
  readonly cluster: Cluster;
  readonly host: Host;
  readonly read: ReadFact;
}
