/** The content of a cluster file, with its defaults. */

import type { ListedAccess } from './access.ts';
import type { Addon } from './addon.ts';
import type { BundleTrust } from './bundle.ts';
import type { Failure } from './failure.ts';
import type { Host } from './host.ts';
import type { HostExtras, Login } from './host-extras.ts';
import type { JsonObject } from './json.ts';
import type { StorageOptions } from './storage.ts';

/** `scheme` in the cluster file, with defaults. Only the scheme's own folder reads the other keys. */
export type SchemeOptions = { readonly kind: string; readonly [option: string]: unknown };

/** Where clients reach the API. */
export interface Endpoint {
  /** Name in certificates, kubeconfigs and every host's /etc/hosts, so that the address can change. */
  readonly domain: string;
  /** The same as `domain` if only DNS knows the load balancer's address, or if the endpoint of an adopted cluster has no name. */
  readonly address: string;
  readonly port: number;
  readonly extraSans: readonly string[];
}

/** Raw kubeadm configuration, merged into trivet's by kind and key; lists of named items by name, other lists are replaced. */
export interface KubeadmPassthrough {
  readonly cluster: JsonObject;
  readonly init: JsonObject;
  readonly join: JsonObject;
  readonly kubelet: JsonObject;
  readonly kubeProxy: JsonObject;
}

/** The load balancer in front of the apiservers. */
export type Balancer = 'haproxy' | 'nginx';

/** How keepalived keeps a virtual address on one of several hosts. */
export interface VrrpOptions {
  /** false: the VIP stays where a failure moved it; true: it returns to the first healthy host in the file's order. */
  readonly preempt: boolean;
  /** VRRP virtual router ID, 1–255; undefined: trivet chooses an unused one. */
  readonly virtualRouterId?: number | undefined;
  /** Interval of VRRP adverts in seconds, in steps of 0.01 (0.01–40.95). */
  readonly advertSeconds: number;
  /** Network interface for the VIP; undefined: the interface of the host's internal address. */
  readonly interface?: string | undefined;
  /** Adverts to 224.0.0.18 instead of to each peer: for networks that filter unknown unicast protocols. */
  readonly multicast: boolean;
}

/** What forwards the connections of trivet care: nftables, IPVS, or the daemon itself. */
export type CareBackend = 'nft' | 'ipvs' | 'proxy';

export interface StackedEtcd {
  readonly kind: 'stacked';
  /** 4Gi or 512Mi. Absent: etcd's default. */
  readonly quota?: string;
}

/** Members run as systemd units on the hosts with the role etcd, which may also be control-plane nodes. */
export interface HostedEtcd {
  readonly kind: 'hosted';
  readonly quota?: string;
}

/** An etcd that the user manages. The files are on the operator's computer. */
export interface ForeignEtcd {
  readonly kind: 'foreign';
  /** https://ADDRESS:PORT; an odd number of them. */
  readonly endpoints: readonly string[];
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  /** Where control-plane nodes have these files, in an adopted cluster. Absent: where trivet copies them to. */
  readonly onHosts?: { readonly caFile: string; readonly certFile: string; readonly keyFile: string };
}

/** In the file: `etcd: stacked`, `{topology: external}` (hosted) or `{topology: external, endpoints: […], …}` (foreign). */
export type EtcdOptions = StackedEtcd | HostedEtcd | ForeignEtcd;

/** Where CoreDNS runs, with at most one replica on each node. */
export interface DnsOptions {
  readonly on: 'masters' | 'workers' | 'all';
  readonly as: 'deployment' | 'daemonset';
}

/** How control-plane nodes back up etcd and the cluster's keys. */
export interface BackupOptions {
  /** Hours between two backups on the same host, a divisor of 24; undefined: no timer. */
  readonly everyHours: number | undefined;
  /** Number of backups that each host keeps. */
  readonly keep: number;
  /** Older backups are deleted, except the newest one. */
  readonly keepDays: number;
  /** Encrypted copies outside the control-plane nodes; undefined: none. */
  readonly copies: { readonly directory: string; readonly certificate: string } | undefined;
  readonly storage?: StorageOptions;
  /** Every change goes to the storage too. */
  readonly archive?: true;
}

/** existing: the cluster has one that trivet did not install. */
export type PodNetwork =
  | { readonly kind: 'builtin' | 'existing' }
  | { readonly kind: 'manifest'; readonly path: string }
  | { readonly kind: 'addon'; readonly name: string };

/** From where nodes pull the images of a registry. */
export interface RegistryOptions {
  /** In the names of images: registry.k8s.io. */
  readonly host: string;
  /** URL of the registry that has them, with a path if they are below one; undefined: the host itself. */
  readonly mirror: string | undefined;
  readonly login: Login | undefined;
  /** CA certificate, a file on the operator's computer. */
  readonly caFile: string | undefined;
}

export type SecurityLevel = 'none' | 'standard' | 'strict';

export interface OidcOptions {
  readonly issuer: string;
  readonly clientId: string;
  readonly usernameClaim?: string | undefined;
  readonly groupsClaim?: string | undefined;
  /** PEM. */
  readonly certificate?: string | undefined;
}

/** Objects whose `field`, such as status.phase, has one of the `healthy` values while all their replicas are there. */
export interface ReplicatedData {
  readonly apiVersion: string;
  readonly resource: string;
  readonly field: string;
  readonly healthy: readonly string[];
}

/** How a node that is cut off is made to stop: by a command for bash on a control-plane node, or by its own watchdog device. */
export type Fencing = { readonly powerOff: string } | { readonly watchdog: string };

/** The cluster file as plain data. All paths are absolute. */
export interface ClusterSpec extends HostExtras {
  readonly name: string;
  readonly hosts: readonly Host[];
  readonly kubernetes: {
    /** With the leading v: v1.34.4. */
    readonly version: string;
    /** Names for kubeadm's --ignore-preflight-errors. */
    readonly ignorePreflightErrors: readonly string[];
    readonly kubeadm: KubeadmPassthrough;
    /** Files for the control plane, such as an audit policy. `path`: in its containers; `source`: on the operator's computer. */
    readonly files: readonly { readonly path: string; readonly source: string }[];
  };
  readonly endpoint: Endpoint;
  readonly schemeOptions: SchemeOptions;
  readonly etcdOptions: EtcdOptions;
  /** good-lan: etcd's heartbeat 50 ms and election timeout 400 ms; VRRP adverts every 0.1 s by default. */
  readonly profile: 'standard' | 'good-lan';
  /** How soon a dead node leaves Services and loses its pods. Absent: standard, the defaults of Kubernetes. */
  readonly nodeFailover?: 'standard' | 'fast' | undefined;
  /** Absent: only trivet fence frees the pods of a dead node. */
  readonly fencing?: Fencing | undefined;
  /** Besides CloudNativePG, Longhorn and Rook. */
  readonly replicatedData?: readonly ReplicatedData[] | undefined;
  /** Absent: true, except on adopted hosts, and except for what would restart an apiserver. */
  readonly controlPlaneFirst?: boolean | undefined;
  /** Absent: true. */
  readonly repair?: boolean | undefined;
  /** auto, none, or a size such as 2Gi. Absent: auto for a new cluster; a running one stays as it is. */
  readonly reservedMemory?: string | undefined;
  /** Absent: standard for a new cluster; a running one stays as it is. */
  readonly security?: SecurityLevel | undefined;
  /** `security` is that of the hosts, and no copy of the cluster file gets it. */
  readonly keepsLevel?: true;
  readonly oidc?: OidcOptions | undefined;
  /** How new control-plane nodes receive the cluster's keys: in a Secret encrypted by kubeadm, or copied over SSH. */
  readonly certificates: 'upload' | 'copy';
  readonly dns: DnsOptions;
  readonly backup: BackupOptions;
  readonly network: {
    readonly podSubnet: string;
    readonly serviceSubnet: string;
    readonly dnsDomain: string;
    readonly podNetwork: PodNetwork;
    /** Of the built-in pod network. Absent: only between nodes that are not neighbours. */
    readonly tunnel?: 'always';
    /** UDP. Absent: 8472. */
    readonly tunnelPort?: number;
  };
  /** Directory or tar of an offline bundle; undefined: the hosts have all programs and images installed. */
  readonly bundle: string | undefined;
  /** What the bundle must prove before anything in it is used. Absent: only that it is complete. */
  readonly bundleTrust?: BundleTrust | undefined;
  /**
   * Whose containerd the nodes run: that of the bundle, or the host's own. Absent: a host keeps the one that it has, and others get that of the
   * bundle.
   */
  readonly containerd?: 'bundled' | 'host' | undefined;
  /** Where new nodes keep the data of these programs: absolute paths that need no quoting. */
  readonly directories?: { readonly containerd?: string | undefined; readonly kubelet?: string | undefined } | undefined;
  /** Whose keepalived, haproxy, nft and so on new hosts run; undefined: those of the bundle, if it has them. */
  readonly programs?: 'bundled' | 'host' | undefined;
  /** Private registries and mirrors. Absent: none. */
  readonly registryOptions?: readonly RegistryOptions[];
  /** Settings that the file turns off by name: `copies`, `archive`, `proxy`, `fencing`, `REGISTRY login`, `REGISTRY caFile`. */
  readonly ended?: readonly string[];
  /** In the order of their installation. Absent: none. */
  readonly addons?: readonly Addon[];
  readonly access?: readonly ListedAccess[];
  /** The entries with `state: absent`, which the other fields do not have. No copy of the cluster file keeps them. */
  readonly absent?: Absent;
  /** Name of the lab that the hosts belong to; commands enter its network namespace. */
  readonly lab: string | undefined;
  /** The user's drill budgets by name (drill-budgets.ts): milliseconds, or a number of failed requests. The scheme sets the others. */
  readonly drillBudgets: Readonly<Record<string, number>>;
  /** Why this cannot be a new cluster, though an existing one may look like this: it lost a host. Absent: it can. */
  readonly refusedIfNew?: Failure;
}

export interface Absent {
  /** `index`: its place among all hosts of the file. */
  readonly hosts: readonly { readonly host: Host; readonly index: number }[];
  /** Names. */
  readonly addons: readonly string[];
  readonly access: readonly string[];
}
