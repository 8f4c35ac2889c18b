/** The hosts of a lab and their addresses, which are the same in every lab because labs are isolated. */

import { Failure } from '../model/failure.ts';
import type { Role } from '../model/host.ts';
import { type Release, releases } from './image-recipe.ts';

export interface LabShape {
  readonly masters: number;
  readonly workers: number;
  readonly etcd: number;
  readonly lb: number;
  /** own: load balancers have their own kernel, with IP_VS. Default shared: the kernel of this computer. */
  readonly lbKernel?: 'shared' | 'own';
  /** The hosts take these in turn. Default: the release of the lab. */
  readonly os?: readonly string[];
  /** 2: the workers are behind a router. Default 1. */
  readonly subnets?: number;
  /** As on clouds, a host may send only from its own address and the VIP. */
  readonly filterSources?: boolean;
}

export const hostKinds = ['nspawn', 'uml'] as const;
export type HostKind = (typeof hostKinds)[number];

export interface LabHost {
  readonly name: string;
  readonly address: string;
  readonly role: Role;
  /** nspawn: a container on the kernel of this computer; uml: user-mode-linux, with its own kernel. */
  readonly kind: HostKind;
  /** Absent: that of the lab. */
  readonly release?: Release | undefined;
  readonly filterSources?: boolean | undefined;
}

/** Documentation addresses (RFC 5737), used only in the network namespaces of labs. */
export const labNetwork = {
  prefixLength: 24,
  netmask: '255.255.255.0',
  controller: '192.0.2.1',
  vip: '192.0.2.100',
  domain: 'apiserver.cluster.local',
} as const;

const kinds = [
  { of: 'masters', role: 'master', letter: 'm', first: 11 },
  { of: 'workers', role: 'worker', letter: 'w', first: 21 },
  { of: 'etcd', role: 'etcd', letter: 'e', first: 31 },
  { of: 'lb', role: 'lb', letter: 'l', first: 41 },
] as const;

/** Throws USAGE unless all counts are integers from 0 to 9 and at least one is positive. */
export function planHosts(shape: LabShape): readonly LabHost[] {
  const hosts = kinds.flatMap((kind) => {
    const count = shape[kind.of];
    if (!Number.isInteger(count) || count < 0 || count > 9) throw new Failure('USAGE', `--${kind.of} must be from 0 to 9, not ${count}`);
    return Array.from({ length: count }, (_, index) => ({
      name: `${kind.letter}${index + 1}`,
      address: `${kind.role === 'worker' && shape.subnets === 2 ? '198.51.100' : '192.0.2'}.${kind.first + index}`,
      role: kind.role,
      kind: kind.of === 'lb' && shape.lbKernel === 'own' ? ('uml' as const) : ('nspawn' as const),
    }));
  });
  if (hosts.length === 0) throw new Failure('USAGE', 'a lab needs at least one host', { remedy: 'Use --masters 1' });
  const systems = (shape.os ?? []).map(releaseNamed);
  if (systems.length > hosts.length)
    throw new Failure('USAGE', `--os names ${systems.length} systems for ${hosts.length} hosts`, {
      remedy: 'Name fewer, or add --workers',
    });
  return hosts.map((host, index) => ({
    ...host,
    ...(systems.length > 0 && host.kind === 'nspawn' && { release: systems[index % systems.length] }),
    ...(shape.filterSources && { filterSources: true }),
  }));
}

function releaseNamed(name: string): Release {
  const release = releases.find((known) => known === name);
  if (release !== undefined) return release;
  throw new Failure('USAGE', `--os does not know ${JSON.stringify(name)}`, { remedy: `Choose from ${releases.join(', ')}` });
}

/** The address of the switch in the subnet of a host. */
export function gatewayOf({ address }: LabHost): string {
  return address.replace(/\d+$/, '1');
}

/** Derives a MAC address, so that it survives power-offs and neighbour caches remain valid, as with real hardware. */
export function hardwareAddress(address: string): string {
  const bytes = address.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0'));
  return ['02', '00', ...bytes].join(':');
}
