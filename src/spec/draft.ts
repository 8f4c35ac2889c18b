/** The readable parts of a cluster file that may have errors elsewhere, so that one mistake does not hide the others. */

import { parseIpv4, parseSubnet, type Subnet } from '../model/ipv4.ts';
import type { Scheme } from '../model/scheme.ts';
import type { Path } from './finding.ts';
import { record } from './record.ts';
import { probableScheme, serviceSubnetOf } from './scheme-options.ts';

export interface Placed<T> {
  readonly path: Path;
  readonly value: T;
}

export interface AddressText {
  readonly text: string;
  readonly number: number;
}

export interface DraftHost {
  readonly path: Path;
  /** For messages: the name, or `host 2`. */
  readonly label: string;
  readonly name: Placed<string> | undefined;
  readonly address: Placed<AddressText> | undefined;
  /** The same as address unless it is given. */
  readonly internalAddress: Placed<AddressText> | undefined;
  readonly sshPort: number;
  readonly isMaster: boolean;
  readonly isWorker: boolean;
  readonly isEtcd: boolean;
  readonly isBalancer: boolean;
  /** Set up without trivet: it may be what trivet would not build. */
  readonly isAdopted: boolean;
  /** Keys of the host that only a Kubernetes node can have. */
  readonly nodeKeys: readonly string[];
  readonly labelKeys: readonly string[];
}

export interface DraftSubnet extends Subnet {
  readonly text: string;
}

export interface DraftEtcd {
  readonly path: Path;
  readonly topology: 'stacked' | 'external';
  readonly endpoints: unknown;
  readonly quota: unknown;
  readonly files: { readonly caFile: unknown; readonly certFile: unknown; readonly keyFile: unknown };
}

export interface Draft {
  readonly hosts: readonly DraftHost[];
  /** With those that are absent. */
  readonly listedHosts: readonly DraftHost[];
  /** False when there is no list of hosts, or an unknown role in it: it may be a misspelled master. */
  readonly rolesAreKnown: boolean;
  readonly scheme: Scheme | undefined;
  /** Place of the scheme's name. */
  readonly schemePath: Path;
  readonly etcd: DraftEtcd | undefined;
  readonly profile: unknown;
  readonly dns: Readonly<Record<string, unknown>>;
  readonly endpoint: Placed<AddressText> | undefined;
  /** True when the key exists, valid or not. */
  readonly endpointIsGiven: boolean;
  readonly endpointDomain: unknown;
  readonly endpointPort: unknown;
  readonly podSubnet: Placed<DraftSubnet> | undefined;
  readonly serviceSubnet: Placed<DraftSubnet> | undefined;
  readonly hasBundle: boolean;
  readonly kubeadm: Readonly<Record<string, unknown>>;
  /** The paths of kubernetes.files. */
  readonly controlPlaneFiles: readonly unknown[];
}

export function readDraft(data: unknown): Draft {
  const spec = record(record(data).spec);
  const network = record(spec.network);
  const endpoint = record(spec.controlPlaneEndpoint);
  const defaultPort = record(spec.ssh).port;
  const items: readonly unknown[] = Array.isArray(spec.hosts) ? spec.hosts : [];
  const { kubeadm, files } = record(spec.kubernetes);
  const scheme = probableScheme(spec.scheme, endpoint.address !== undefined);
  const usualAddress = scheme?.address.kind === 'every-node' && !scheme.address.fixed ? scheme.address.default : undefined;
  const listedHosts = items.map((item, index) => readHost(record(item), ['spec', 'hosts', index], defaultPort));
  return {
    hosts: listedHosts.filter((_, index) => record(items[index]).state !== 'absent'),
    listedHosts,
    rolesAreKnown: items.length > 0 && items.every((item) => rolesAreKnown(record(item).roles)),
    scheme,
    schemePath: ['spec', 'scheme', ...(typeof spec.scheme === 'object' ? ['kind'] : [])],
    etcd: readEtcd(spec.etcd),
    profile: spec.profile,
    dns: record(spec.dns),
    endpoint: readAddress(endpoint.address ?? usualAddress, ['spec', 'controlPlaneEndpoint', 'address']),
    endpointDomain: endpoint.domain,
    endpointPort: endpoint.port,
    endpointIsGiven: endpoint.address !== undefined,
    podSubnet: readSubnet(network.podSubnet ?? '10.244.0.0/16', ['spec', 'network', 'podSubnet']),
    serviceSubnet: readSubnet(network.serviceSubnet ?? serviceSubnetOf(scheme), ['spec', 'network', 'serviceSubnet']),
    hasBundle: spec.bundle !== undefined,
    kubeadm: record(kubeadm),
    controlPlaneFiles: Array.isArray(files) ? files.map((file: unknown) => record(file).path) : [],
  };
}

function readEtcd(value: unknown): DraftEtcd | undefined {
  const { topology, endpoints, quota, caFile, certFile, keyFile } = record(value);
  const chosen = typeof value === 'object' && value !== null ? topology : (value ?? 'stacked');
  if (chosen !== 'stacked' && chosen !== 'external') return undefined;
  const path = ['spec', 'etcd', ...(typeof value === 'object' ? ['topology'] : [])];
  return { path, topology: chosen, endpoints, quota, files: { caFile, certFile, keyFile } };
}

function rolesAreKnown(roles: unknown): boolean {
  return Array.isArray(roles) && roles.every((role) => ['master', 'worker', 'etcd', 'lb'].includes(role));
}

function readHost(item: Readonly<Record<string, unknown>>, path: Path, defaultPort: unknown): DraftHost {
  const name = typeof item.name === 'string' && item.name !== '' ? { path: [...path, 'name'], value: item.name } : undefined;
  const address = readAddress(item.address, [...path, 'address']);
  const port = record(item.ssh).port ?? defaultPort;
  const roles: readonly unknown[] = Array.isArray(item.roles) ? item.roles : [];
  return {
    path,
    label: name?.value ?? `host ${Number(path.at(-1)) + 1}`,
    name,
    address,
    internalAddress: item.internalAddress === undefined ? address : readAddress(item.internalAddress, [...path, 'internalAddress']),
    sshPort: typeof port === 'number' ? port : 22,
    isMaster: roles.includes('master'),
    isWorker: roles.includes('worker'),
    isEtcd: roles.includes('etcd'),
    isBalancer: roles.includes('lb'),
    isAdopted: item.adopted === true,
    labelKeys: Object.keys(record(item.labels)),
    nodeKeys: ['labels', 'taints'].filter((key) => item[key] !== undefined),
  };
}

function readAddress(value: unknown, path: Path): Placed<AddressText> | undefined {
  const number = typeof value === 'string' ? parseIpv4(value) : undefined;
  return typeof value !== 'string' || number === undefined ? undefined : { path, value: { text: value, number } };
}

function readSubnet(value: unknown, path: Path): Placed<DraftSubnet> | undefined {
  const subnet = typeof value === 'string' ? parseSubnet(value) : undefined;
  return typeof value !== 'string' || subnet === undefined ? undefined : { path, value: { text: value, ...subnet } };
}
