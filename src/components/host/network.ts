/** A host's IPv4 addresses, the subnets of its interfaces, and its MAC addresses, from /proc and /sys. */

import { type Fact, parseOnce } from '../../model/fact.ts';
import { formatIpv4, type HostSubnet, subnetContains } from '../../model/ipv4.ts';
import { lines, readSections, sections } from './sections.ts';

export interface HostNetwork {
  /** Names of all interfaces but lo; empty when unknown. */
  readonly interfaces: readonly string[];
  /** Every local address but loopback's, including a virtual IP that keepalived holds. */
  readonly addresses: readonly string[];
  readonly subnets: readonly (HostSubnet & { readonly interface: string })[];
  /** What the host reaches without a router beside its subnets: routes to single addresses or to all, and gateways. Absent: nothing. */
  readonly otherNeighbours?: HostNetwork['subnets'];
  /** Interface → MAC address; only network cards (no bridges, veth pairs or tunnels). */
  readonly macs: ReadonlyMap<string, string>;
}

const argv = sections({
  interfaces: 'ls /sys/class/net',
  trie: 'cat /proc/net/fib_trie',
  routes: 'cat /proc/net/route',
  // addr_assign_type 0 is a permanent address; virtual machines and veth pairs may have 1 or 3.
  macs: `cd /sys/class/net && for name in *; do [ -d $name/bridge ] || { read -r type < $name/type && read -r mac < $name/address && read -r origin < $name/addr_assign_type && echo "$name $type $mac $origin"; }; done`,
});

export const hostNetwork: Fact<HostNetwork> = {
  name: 'host-network',
  argv,
  parse: parseOnce(({ stdout }) => parseNetwork(stdout)),
};

/** Whether it belongs to a container engine or a pod network. */
export function isVirtualInterface(name: string): boolean {
  return /^(lo|cni|flannel|cali|tunl|vxlan|kube|docker|br-|cilium|lxc|weave|veth|nodelocaldns|dummy)/.test(name);
}

/**
 * The networks to which the host itself belongs. Without a default route, trivet adds one to the Services, on the interface of the other hosts: no
 * address of this host is in there.
 */
export function ownSubnets({ subnets, addresses }: HostNetwork): HostNetwork['subnets'] {
  return subnets.filter((subnet) => !isVirtualInterface(subnet.interface) && addresses.some((address) => subnetContains(subnet, address)));
}

/** The interface and prefix length of the subnet that contains an address. */
export function interfaceFor(address: string): Fact<{ readonly interface: string; readonly prefixLength: number } | undefined> {
  return { name: `interface-for ${address}`, argv, parse: ({ stdout }) => subnetOf(parseNetwork(stdout), address) };
}

/** The narrowest subnet of the host's interfaces that contains the address. */
export function subnetOf(network: HostNetwork, address: string): { readonly interface: string; readonly prefixLength: number } | undefined {
  const [narrowest] = network.subnets.filter((subnet) => subnetContains(subnet, address)).sort((a, b) => b.prefixLength - a.prefixLength);
  return narrowest && { interface: narrowest.interface, prefixLength: narrowest.prefixLength };
}

function parseNetwork(stdout: string): HostNetwork {
  const section = readSections(stdout);
  const direct = lines(section('routes')).slice(1).flatMap(neighboursOf);
  const subnets = direct.filter(({ prefixLength }) => prefixLength % 32 !== 0);
  const otherNeighbours = direct.filter(
    (one) =>
      one.prefixLength % 32 === 0 && !isVirtualInterface(one.interface) && !subnets.some((subnet) => subnetContains(subnet, one.network)),
  );
  return {
    interfaces: lines(section('interfaces')).filter((name) => name !== 'lo' && name !== 'bonding_masters'),
    addresses: localAddresses(section('trie')),
    subnets,
    ...(otherNeighbours.length === 0 ? {} : { otherNeighbours }),
    macs: new Map(
      lines(section('macs')).flatMap((line) => {
        const [name = '', type, mac = '', assigned] = line.split(' ');
        const hardware = type === '1' && mac !== '00:00:00:00:00:00' && !/^(veth|cali|cni|flannel|docker|lxc|kube-|ifb|tun|tap)/.test(name);
        return hardware && assigned !== undefined ? [[name, mac] as const] : [];
      }),
    ),
  };
}

/** In fib_trie a local address is a line `|-- 192.0.2.11` followed by `/32 host LOCAL`. */
function localAddresses(trie: string): readonly string[] {
  const found = new Set<string>();
  let last = '';
  for (const line of lines(trie)) {
    last = /^\|-- ([\d.]+)$/.exec(line)?.[1] ?? last;
    if (line === '/32 host LOCAL' && !last.startsWith('127.')) found.add(last);
  }
  return [...found];
}

/** The gateway of a route, or its destination if it has none. */
function neighboursOf(line: string): readonly (HostSubnet & { readonly interface: string })[] {
  const fields = line.split(/\s+/);
  const [name = '', destination = '', gateway = '', flags = ''] = fields;
  const prefixLength = [...littleEndian(fields[7] ?? '').toString(2)].filter((bit) => bit === '1').length;
  // Flag 1 is up, 0x200 a reject route.
  const usable = (Number.parseInt(flags, 16) & 0x201) === 1;
  if (name === 'lo' || !usable) return [];
  if (gateway !== '00000000') return [{ interface: name, network: formatIpv4(littleEndian(gateway)), prefixLength: 32 }];
  return [{ interface: name, network: formatIpv4(littleEndian(destination)), prefixLength }];
}

/** An address as /proc/net/route writes it. */
export function littleEndian(hex: string): number {
  return [6, 4, 2, 0].reduce((value, at) => value * 256 + (Number.parseInt(hex.slice(at, at + 2), 16) || 0), 0);
}
