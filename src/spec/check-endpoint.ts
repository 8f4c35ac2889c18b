/** The endpoint's address: suitable for the scheme, unused by any host, and outside the cluster's networks. */

import { contains, formatIpv4, isHostAddress } from '../model/ipv4.ts';
import type { Scheme } from '../model/scheme.ts';
import { defaultScheme } from '../schemes/schemes.ts';
import { portFindings } from './check-port.ts';
import type { AddressText, Draft, DraftHost, DraftSubnet, Placed } from './draft.ts';
import type { Finding, Path } from './finding.ts';
import { serviceSubnetOf } from './scheme-options.ts';

const path: Path = ['spec', 'controlPlaneEndpoint', 'address'];
const finding = (message: string, expected: string): Finding => ({ path, at: 'value', message, expected });

export function endpointFindings(draft: Draft): readonly Finding[] {
  const { scheme } = draft;
  return scheme === undefined ? [] : [...domainFindings(draft), ...addressFindings(draft, scheme), ...portFindings(draft, scheme)];
}

/** kubeadm accepts an address instead of a name; such an endpoint can never move. */
function domainFindings({ endpointDomain: domain, endpoint, hosts }: Draft): readonly Finding[] {
  if (typeof domain !== 'string' || !/^[\d.]+$/.test(domain)) return [];
  if (domain === endpoint?.value.text && hosts.some(({ isAdopted }) => isAdopted)) return [];
  const expected = 'a DNS name such as apiserver.cluster.local';
  return [{ path: ['spec', 'controlPlaneEndpoint', 'domain'], at: 'value', message: `${domain} is not a name`, expected }];
}

function addressFindings(draft: Draft, scheme: Scheme): readonly Finding[] {
  const { endpoint } = draft;
  const { address } = scheme;
  const single = mayBeItsOwnEndpoint(draft, scheme);
  if (endpoint === undefined) {
    if (draft.endpointIsGiven || address.kind === 'every-node' || single || isKnownToDns(draft, scheme)) return [];
    return [finding('missing', suitable(draft, scheme))];
  }
  const { text, number } = endpoint.value;
  if (address.kind === 'every-node' && address.fixed) {
    if (text === address.default) return [];
    return [
      finding(
        `${text} is not possible with ${scheme.name}: every node connects to its own balancer`,
        `${address.default}, or leave it out`,
      ),
    ];
  }
  const asAdopted = address.kind === 'user' && draft.hosts.some(({ isAdopted }) => isAdopted);
  // The user's own load balancer on every node.
  if (asAdopted && text.startsWith('127.')) return [];
  if (!isHostAddress(number)) {
    return [finding(`${text} cannot be the endpoint's address`, 'an address that is not loopback, link-local, multicast or reserved')];
  }
  // As the user created the cluster. trivet doctor reports what is wrong with it.
  if (asAdopted) return [];
  const owner = draft.hosts.find((host) => host.address?.value.number === number || host.internalAddress?.value.number === number);
  if (owner !== undefined) return single && owner.isMaster ? [] : [finding(ownedBy(owner, draft, scheme, text), suitable(draft, scheme))];
  // An address inside the cluster's networks is on another network too: one problem is enough.
  const inside = inClusterNetwork(draft, scheme, endpoint.value);
  return inside.length > 0 ? inside : onAnotherNetwork(draft, scheme, endpoint.value);
}

/** Load balancers of clouds have a name whose addresses change. Names in .local are trivet's own, in /etc/hosts. */
function isKnownToDns({ endpointDomain: domain }: Draft, { address }: Scheme): boolean {
  return address.kind === 'user' && typeof domain === 'string' && domain.includes('.') && !domain.endsWith('.local');
}

/** A single control-plane node without a balancer needs no virtual address. */
function mayBeItsOwnEndpoint({ hosts }: Draft, { address, balancer }: Scheme): boolean {
  const masters = hosts.filter((host) => host.isMaster).length;
  return address.kind === 'one-host' && address.role === 'master' && balancer === undefined && masters < 2;
}

/** Hosts among which the address moves. */
function vipCandidates({ hosts }: Draft, { address }: Scheme): readonly DraftHost[] {
  if (address.kind !== 'one-host') return [];
  return hosts.filter((host) => (address.role === 'master' ? host.isMaster : host.isBalancer));
}

/** Describes a valid address. */
function suitable(draft: Draft, scheme: Scheme): string {
  const { address } = scheme;
  switch (address.kind) {
    case 'user':
      return 'the address of your load balancer, which forwards to port 6443 of every control-plane node; or only its DNS name, as domain';
    case 'every-node':
      return `an address that no host has and that is outside the cluster's networks, such as ${address.default}`;
    case 'one-host': {
      const [first] = vipCandidates(draft, scheme).flatMap(({ internalAddress }) => internalAddress?.value.number ?? []);
      const example = first === undefined ? '' : `, for example in ${formatIpv4(first - (first % 256))}/24`;
      return `an unused address on the network of the ${address.role === 'master' ? 'control-plane nodes' : 'hosts of role lb'}${example}`;
    }
  }
}

function ownedBy({ label, isMaster }: DraftHost, draft: Draft, { address, balancer }: Scheme, text: string): string {
  const owned = `${text} is the address of ${label}`;
  if (address.kind === 'user') return `${owned}, a host of this cluster`;
  if (address.kind === 'every-node') return `${owned}: every node would use it itself, and no longer reach that host`;
  if (address.role === 'lb' || !isMaster) return owned;
  const several = draft.hosts.filter((host) => host.isMaster).length > 1;
  if (several) return `${owned}: without that host the other control-plane nodes could not be reached`;
  return balancer === undefined ? owned : `${owned}: with a balancer the endpoint needs its own address`;
}

function inClusterNetwork(draft: Draft, scheme: Scheme, { text, number }: AddressText): readonly Finding[] {
  const networks = [
    ['podSubnet', draft.podSubnet],
    ['serviceSubnet', draft.serviceSubnet],
  ] as const;
  return networks.flatMap(([name, subnet]) => {
    if (subnet === undefined || !contains(subnet.value, number)) return [];
    if (draft.endpointIsGiven) return [finding(`${text} is inside ${name} ${subnet.value.text}`, suitable(draft, scheme))];
    return [containsDefault(name, subnet, scheme, text)];
  });
}

/** The file names no address, so its subnet is what has to change. */
function containsDefault(name: 'podSubnet' | 'serviceSubnet', subnet: Placed<DraftSubnet>, scheme: Scheme, text: string): Finding {
  const example = name === 'serviceSubnet' ? serviceSubnetOf(scheme) : '10.244.0.0/16';
  return {
    path: subnet.path,
    at: 'value',
    message: `${subnet.value.text} contains ${text}, the endpoint's default address with ${scheme.name}`,
    expected: `another subnet, such as ${example}, or another controlPlaneEndpoint.address`,
  };
}

/**
 * Preflight compares with the hosts' real subnets. Known here: a VIP moves by ARP on one network, and networks wider than a /16 are
 * not used for hosts, so the first two numbers must be those of every host.
 */
function onAnotherNetwork(draft: Draft, scheme: Scheme, { text, number }: AddressText): readonly Finding[] {
  const far = vipCandidates(draft, scheme).filter((host) => {
    const own = host.internalAddress?.value.number;
    return own !== undefined && Math.floor(own / 65536) !== Math.floor(number / 65536);
  });
  if (far.length === 0) return [];
  const names = far.map((host) => `${host.label} (${host.internalAddress?.value.text})`).join(', ');
  const other = scheme.address.kind === 'one-host' && scheme.address.role === 'master';
  return [
    finding(
      `${text} is not on the network of ${names}`,
      `${suitable(draft, scheme)}${other ? `; or scheme: ${defaultScheme(false).name}, which works across networks` : ''}`,
    ),
  ];
}
