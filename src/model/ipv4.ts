/** IPv4 addresses and subnets as numbers. */

export interface Subnet {
  readonly first: number;
  readonly last: number;
  readonly prefix: number;
}

/** undefined unless the text has four decimal parts of 0–255 without leading zeros. */
export function parseIpv4(text: string): number | undefined {
  const parts = text.split('.');
  if (parts.length !== 4) return undefined;
  let value = 0;
  for (const part of parts) {
    if (!/^(0|[1-9]\d{0,2})$/.test(part) || Number(part) > 255) return undefined;
    value = value * 256 + Number(part);
  }
  return value;
}

export function formatIpv4(value: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
}

/** `first` is the network's address, even if the text has host bits. */
export function parseSubnet(text: string): Subnet | undefined {
  const [address = '', prefixText = '', ...rest] = text.split('/');
  const value = parseIpv4(address);
  if (value === undefined || rest.length > 0 || !/^(0|[1-9]\d?)$/.test(prefixText) || Number(prefixText) > 32) return undefined;
  const prefix = Number(prefixText);
  const size = 2 ** (32 - prefix);
  const first = Math.floor(value / size) * size;
  return { first, last: first + size - 1, prefix };
}

export function formatSubnet(subnet: Subnet): string {
  return `${formatIpv4(subnet.first)}/${subnet.prefix}`;
}

export function contains(subnet: Subnet, address: number): boolean {
  return address >= subnet.first && address <= subnet.last;
}

export function overlap(a: Subnet, b: Subnet): boolean {
  return a.first <= b.last && b.first <= a.last;
}

/** True for an address that a host can have: not this-network, loopback, link-local, multicast, reserved or broadcast. */
export function isHostAddress(address: number): boolean {
  return !['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'].some((text) => {
    const subnet = parseSubnet(text);
    return subnet !== undefined && contains(subnet, address);
  });
}

/** A subnet as hosts report it. */
export interface HostSubnet {
  /** For example 192.0.2.0. */
  readonly network: string;
  readonly prefixLength: number;
}

/** False for anything that is not an IPv4 address. */
export function subnetContains({ network, prefixLength }: HostSubnet, address: string): boolean {
  const [subnet, value] = [parseSubnet(`${network}/${prefixLength}`), parseIpv4(address)];
  return subnet !== undefined && value !== undefined && contains(subnet, value);
}

/** The address at a position: 10.96.0.0/12 and 10 → 10.96.0.10. undefined for anything but an IPv4 subnet. */
export function subnetAddress(subnet: string, position: number): string | undefined {
  const first = parseIpv4(subnet.split('/')[0] ?? '');
  return first === undefined ? undefined : formatIpv4(first + position);
}
