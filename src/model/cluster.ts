import type { Architecture, Bundle } from './bundle.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import type { EtcdTopology } from './etcd-topology.ts';
import type { Host, Role } from './host.ts';
import type { ExtrasContent } from './host-extras.ts';
import type { Scheme } from './scheme.ts';
import type { Secret } from './secret.ts';
import type { ClusterStep } from './step.ts';

/** A host that a run removes from the running cluster. */
export interface LeavingHost {
  readonly host: Host;
  /**
   * serving: its pods are evicted, and everything that trivet installed is undone. unreachable: if it boots again, it takes itself out of
   * service. reinstalled: it has lost everything that the cluster knows about it.
   */
  readonly state: 'serving' | 'unreachable' | 'reinstalled';
  /** Timeout for evicting its pods. */
  readonly drainSeconds: number;
  /** For a load balancer that is off and may hold the VIP: the time of its removal, in seconds since 1970, by which it learns of it. */
  readonly removedAt?: number;
}

/** A registry of the cluster file with the content of its files. */
export interface Registry {
  readonly host: string;
  readonly mirror: string | undefined;
  /** USER:PASSWORD. */
  readonly credentials: Secret | undefined;
  /** PEM. */
  readonly ca: string | undefined;
}

/** The executable that is installed as /usr/local/bin/trivet on nodes. */
export interface CareExecutable {
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** The first call for an architecture may build it. */
export type FindExecutable = (architecture: Architecture) => Promise<CareExecutable>;

/** The content of one of `kubernetes.files`, which may be an encryption key. */
export interface ControlPlaneFile {
  /** In the containers of the control plane. */
  readonly path: string;
  /** On control-plane nodes. Each content has its own path, so that a running or restored pod keeps the file that it was made for. */
  readonly hostPath: string;
  readonly content: Secret;
}

/** `network`: before nodes are waited for. */
export type AddonSteps = Partial<Record<'network' | 'install' | 'remove', readonly ClusterStep[]>>;

export interface Cluster extends ClusterSpec, Inputs, Run {
  readonly scheme: Scheme;
  readonly etcd: EtcdTopology;
}

/** What the cluster file names on this computer. */
interface Inputs {
  /** The opened bundle; undefined if the cluster file names none. */
  readonly openBundle: Bundle | undefined;
  /** The trivet executable for schemes that run it on the nodes; undefined: not needed. */
  readonly careExecutable: FindExecutable | undefined;
  /** The manifest of the pod network; undefined for the built-in network. */
  readonly podNetworkManifest: string | undefined;
  /** Absent: not read. `restore` and `secrets rotate` read these alone, so that they need no other password. */
  readonly controlPlaneFiles?: readonly ControlPlaneFile[];
  /** Absent: not read, because nothing is planned. */
  readonly registries?: readonly Registry[];
  /** Absent: not read, because nothing is planned. */
  readonly extras?: ExtrasContent;
}

/** The hosts may still have another endpoint, or another version, than the cluster file; never both. */
type Transition = { readonly kind: 'move' } | { readonly kind: 'upgrade'; readonly from: string };

/** What a decision has settled for one run. */
interface Run {
  /** The cluster file without credentials, which it keeps in the cluster. Absent: it keeps none. */
  readonly keptFile?: string;
  /** Secrets get trivet's keys, whatever the level is. */
  readonly encrypts?: true | undefined;
  /** The labels and taints of the cluster file that were changed by hand are set again. */
  readonly revertsLabels?: boolean;
  /** Absent: this run applies and removes no add-on. */
  readonly addonSteps?: AddonSteps;
  /** Unreachable hosts that this run does not change. They remain members: the others keep them as peers. Absent: none. */
  readonly skipped?: readonly Host[];
  /** Absent: the hosts have the endpoint and the version of the cluster file. */
  readonly transition?: Transition | undefined;
  /** Hosts that this run removes from the cluster. One that joins again is also in `hosts`. Absent: none. */
  readonly leaving?: readonly LeavingHost[];
}

export function movesEndpoint({ transition }: Run): boolean {
  return transition?.kind === 'move';
}

/** undefined: the run is no upgrade. */
export function upgradesFrom({ transition }: Run): string | undefined {
  return transition?.kind === 'upgrade' ? transition.from : undefined;
}

/**
 * Whether the cluster was created without trivet: kubeadm's addons, the pod network and the endpoint are the user's. False for one that trivet
 * created, and that hosts have joined by hand.
 */
export function isAdopted({ hosts, network }: Pick<ClusterSpec, 'hosts' | 'network'>): boolean {
  const byHand = hosts.filter((host) => host.adopted === true);
  const hasOwnNetwork = network.podNetwork.kind === 'existing';
  return byHand.length > 0 && (hasOwnNetwork || hosts.every((host) => byHand.includes(host) || !host.roles.includes('master')));
}

/** The endpoint works on the nodes only, by the scheme or by the user's own load balancer on each of them. Clients outside use the control-plane nodes. */
export function isNodeLocal({ scheme, endpoint }: Cluster): boolean {
  return scheme.nodeLocal || endpoint.address.startsWith('127.');
}

/** Whether trivet writes the endpoint's name and its own records there: on an adopted host only once it keeps or moves the endpoint. */
export function hasOwnRecords(cluster: Cluster, { adopted }: Host): boolean {
  return adopted !== true || movesEndpoint(cluster) || cluster.scheme.balancer !== 'user';
}

/** Returns the names that each apiserver's certificate must have. Only trivet puts the endpoint's address beside its name. */
export function certifiedNames(cluster: Pick<ClusterSpec, 'hosts' | 'endpoint' | 'network'>): readonly string[] {
  const { domain, address } = cluster.endpoint;
  return isAdopted(cluster) ? [domain] : [domain, address];
}

/** The server name for TLS, which must not be an address, as the endpoint of an adopted cluster may be. kubeadm certifies `kubernetes` too. */
export function tlsServerName({ endpoint: { domain } }: Pick<ClusterSpec, 'endpoint'>): string {
  return /^[\d.]+$/.test(domain) ? 'kubernetes' : domain;
}

/** The cluster as it is while these hosts with `state: absent` are in it. The order decides who holds a virtual IP. */
export function withAbsentHosts(cluster: Cluster, names: readonly string[]): Cluster {
  const hosts = [...cluster.hosts];
  const absent = cluster.absent?.hosts ?? [];
  for (const { host, index } of absent) hosts.splice(index, 0, host);
  return { ...cluster, hosts: hosts.filter((host) => names.includes(host.name) || !absent.some((one) => one.host === host)) };
}

/** Returns the hosts that this run does not skip. */
export function reachableHosts(cluster: Cluster, hosts: readonly Host[]): readonly Host[] {
  return hosts.filter((host) => cluster.skipped?.includes(host) !== true);
}

/** Returns the control-plane nodes in the file's order. The first one is only special while the cluster is created. */
export function masters(cluster: ClusterSpec): readonly Host[] {
  return withRole(cluster, 'master');
}

/** Returns the hosts with the role lb, in the file's order. */
export function balancers(cluster: ClusterSpec): readonly Host[] {
  return withRole(cluster, 'lb');
}

/** Returns the hosts with the role etcd, in the file's order. */
export function etcdHosts(cluster: ClusterSpec): readonly Host[] {
  return withRole(cluster, 'etcd');
}

/** Whether the host runs a member of an external etcd that trivet manages. */
export function hasHostedMember(cluster: Cluster, host: Host): boolean {
  return cluster.etcd.name === 'hosted' && etcdHosts(cluster).includes(host);
}

/** Returns all hosts that are Kubernetes nodes. */
export function nodes(cluster: ClusterSpec): readonly Host[] {
  return withRole(cluster, 'master', 'worker');
}

/** Returns the nodes that are not control-plane nodes. */
export function workers(cluster: ClusterSpec): readonly Host[] {
  return nodes(cluster).filter((host) => !host.roles.includes('master'));
}

/** The plan of every host asks for these lists many times. */
const byRoles = new WeakMap<readonly Host[], Map<string, readonly Host[]>>();

function withRole({ hosts }: ClusterSpec, ...roles: readonly Role[]): readonly Host[] {
  const known = byRoles.get(hosts) ?? new Map<string, readonly Host[]>();
  const found = known.get(roles.join()) ?? hosts.filter((host) => roles.some((role) => host.roles.includes(role)));
  byRoles.set(hosts, known.set(roles.join(), found));
  return found;
}

/** Whether this run cleans the host, and lets it join again. */
export function rejoins({ leaving = [] }: Cluster, { address }: Host): boolean {
  return leaving.some(({ host }) => host.address === address);
}

/** Whether the host joins again under its name, with the files of its volumes. */
export function keepsDisk({ hosts }: ClusterSpec, { host, state }: LeavingHost): boolean {
  return state === 'serving' && hosts.some(({ name, address }) => name === host.name && address === host.address);
}

/** The leaving hosts that still have files of the cluster and can be reached, so that a run cleans them. */
export function cleanedHosts(leaving: readonly LeavingHost[] = []): readonly Host[] {
  return leaving.flatMap(({ host, state }) => (state === 'serving' ? [host] : []));
}
