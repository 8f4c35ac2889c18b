/** The ClusterSpec of a cluster that was set up without trivet, from what the API and kubeadm recorded. */

import type { ClusterSpec, EtcdOptions } from '../model/cluster-spec.ts';
import type { Host, Role, Ssh, Taint } from '../model/host.ts';
import { taintOf } from './import/taint-text.ts';
import { record } from './record.ts';
import { labelPattern } from './schema-values.ts';

export interface KubeadmRecords {
  /** The server of admin.conf: https://NAME:PORT. */
  readonly server: string | undefined;
  readonly serverAddress: string | undefined;
  /** The address of kubeadm's controlPlaneEndpoint. Absent: not resolved. */
  readonly namedAddress?: string | undefined;
  /** Of the host with that admin.conf. */
  readonly addresses: readonly string[];
  readonly nodes: readonly {
    readonly name: string;
    readonly internalAddress: string | undefined;
    readonly labels: Readonly<Record<string, string>>;
    /** key=value:Effect or key:Effect. */
    readonly taints: readonly string[];
  }[];
  /** kubeadm's ClusterConfiguration. */
  readonly configuration: Readonly<Record<string, unknown>>;
}

const controlPlaneRoles = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];

/** The scheme is `external`: whatever keeps the endpoint available is the user's. undefined if there are no nodes. */
export function specByHand({ nodes, configuration, ...records }: KubeadmRecords, ssh: Ssh): ClusterSpec | undefined {
  const hosts = nodes.map(({ name, internalAddress = name, labels, taints }): Host => {
    const address = internalAddress;
    const own = { labels: ownLabels(labels), taints: ownTaints(taints) };
    return { name, address, internalAddress, roles: rolesOf(labels, taints), ssh, ...own, interface: undefined, adopted: true };
  });
  const first = hosts.find(({ roles }) => roles.includes('master'));
  if (first === undefined) return undefined;
  const networking = record(configuration.networking);
  return {
    name: clusterName(text(configuration.clusterName)),
    hosts,
    kubernetes: {
      version: text(configuration.kubernetesVersion),
      ignorePreflightErrors: [],
      kubeadm: { cluster: {}, init: {}, join: {}, kubelet: {}, kubeProxy: {} },
      files: [],
    },
    backup: { everyHours: 6, keep: 28, keepDays: 30, copies: undefined },
    endpoint: endpointOf(text(configuration.controlPlaneEndpoint), records, hosts, first),
    schemeOptions: { kind: 'external' },
    etcdOptions: etcdOf(record(record(configuration.etcd).external)),
    profile: 'standard',
    certificates: 'upload',
    dns: { on: 'masters', as: 'deployment' },
    network: {
      podSubnet: text(networking.podSubnet),
      serviceSubnet: text(networking.serviceSubnet) || '10.96.0.0/12',
      dnsDomain: text(networking.dnsDomain) || 'cluster.local',
      podNetwork: { kind: 'existing' },
    },
    bundle: undefined,
    lab: undefined,
    drillBudgets: {},
  };
}

interface Server {
  readonly hostname: string;
  readonly port: string;
  readonly address: string | undefined;
}

/** kubeadm's own record, unless it is a host's own address and admin.conf has another one: then the endpoint was moved by hand. */
function endpointOf(
  named: string,
  { server = '', serverAddress, namedAddress, addresses }: Pick<KubeadmRecords, 'server' | 'serverAddress' | 'namedAddress' | 'addresses'>,
  hosts: readonly Host[],
  first: Host,
): ClusterSpec['endpoint'] {
  // kubeadm accepts an endpoint without a port.
  const recorded = serverAt(named === '' ? '' : `https://${/:\d+$/.test(named) ? named : `${named}:6443`}`, namedAddress ?? serverAddress);
  const used = serverAt(server, serverAddress);
  const ofOneHost = ({ hostname, address = hostname }: Server) =>
    isLoopback(address) ||
    hosts.some(({ name, internalAddress }) => [hostname, address].some((each) => [name, internalAddress].includes(each)));
  const chosen = recorded === undefined || (used !== undefined && ofOneHost(recorded) && !ofOneHost(used)) ? used : recorded;
  const { hostname, port, address = hostname }: Server = chosen ?? { hostname: first.internalAddress, port: '6443', address: undefined };
  // A host may know its own name by a loopback address.
  const own = hosts.find(({ internalAddress }) => addresses.includes(internalAddress)) ?? first;
  const isOwnName = isLoopback(address) && !isLoopback(hostname);
  return { domain: hostname, address: isOwnName ? own.internalAddress : address, port: Number(port || 443), extraSans: [] };
}

function serverAt(url: string, resolved: string | undefined): Server | undefined {
  if (!URL.canParse(url)) return undefined;
  const { hostname, port } = new URL(url);
  return { hostname, port, address: /^[\d.]+$/.test(hostname) ? hostname : resolved };
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.');
}

/** trivet reads etcd with the files that the apiservers have. */
function etcdOf({ endpoints, caFile, certFile, keyFile }: Readonly<Record<string, unknown>>): EtcdOptions {
  if (!Array.isArray(endpoints)) return { kind: 'stacked' };
  const files = { caFile: text(caFile), certFile: text(certFile), keyFile: text(keyFile) };
  return { kind: 'foreign', endpoints: endpoints.map(String), ...files, onHosts: files };
}

/** A control-plane node without kubeadm's taint runs applications too. */
function rolesOf(labels: Readonly<Record<string, string>>, taints: readonly string[]): readonly Role[] {
  if (!controlPlaneRoles.some((label) => label in labels)) return ['worker'];
  return taints.some((taint) => controlPlaneRoles.some((role) => taint.startsWith(role))) ? ['master'] : ['master', 'worker'];
}

/** Without those that Kubernetes and its components set themselves. */
function ownLabels(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const isOwn = (key: string) => key.startsWith('topology.kubernetes.io/') || !/(^|\.)(kubernetes|k8s)\.io\//.test(key);
  return Object.fromEntries(Object.entries(labels).filter(([key]) => isOwn(key)));
}

function ownTaints(taints: readonly string[]): readonly Taint[] {
  return taints.flatMap((text) => taintOf(text) ?? []).filter(({ key }) => !/(^|\.)kubernetes\.io\//.test(key));
}

function clusterName(given: string): string {
  const name = given.toLowerCase().replaceAll(/[^a-z0-9-]+/g, '-').replaceAll(/^-+|-+$/g, '').slice(0, 63); // biome-ignore format: one idea
  return labelPattern.test(name) ? name : 'kubernetes';
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
