/** Parses established connections to the virtual server from the output of conntrack and ipvsadm. */

import { isIP } from 'node:net';
import { type Address, addressText, parseAddress } from '../address.ts';

export interface Flow {
  readonly client: Address;
  /** What it has connected to. */
  readonly target: Address;
  readonly backend: Address;
  readonly established: boolean;
}

/** Parses `conntrack -L`: the first tuple is the client's packet, the second the backend's reply. Skips unreadable lines. */
export function parseConntrack(output: string): readonly Flow[] {
  return output.split('\n').flatMap((line) => {
    const values = (key: string) => [...line.matchAll(new RegExp(`\\b${key}=(\\S+)`, 'g'))].map(([, value = '']) => value);
    const [client, backend] = values('src');
    const [clientPort, backendPort] = values('sport');
    const one = addressOf(client, clientPort);
    const other = addressOf(backend, backendPort);
    const target = addressOf(values('dst')[0], values('dport')[0]);
    return one && other && target ? [{ client: one, target, backend: other, established: line.includes(' ESTABLISHED ') }] : [];
  });
}

/** Parses `ipvsadm -Lnc`: Prot, expires, state, client, virtual server, backend. */
export function parseIpvsConnections(output: string, service: Address): readonly Flow[] {
  const virtual = addressText(service);
  return output.split('\n').flatMap((line) => {
    const [protocol, , state, client = '', vs = '', backend = ''] = line.trim().split(/\s+/);
    const [one, middle, other] = [client, vs, backend].map(parseAddress);
    if (protocol !== 'TCP' || one === undefined || other === undefined || middle === undefined) return [];
    return addressText(middle) === virtual ? [{ client: one, target: middle, backend: other, established: state === 'ESTABLISHED' }] : [];
  });
}

/** Counts by the backend's address. */
export function countEstablished(flows: readonly Flow[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { backend, established } of flows) {
    const name = addressText(backend);
    if (established) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}

/** conntrack prints IPv6 addresses shortened or in full, depending on its version. */
function addressOf(ip: string | undefined, port: string | undefined): Address | undefined {
  if (ip === undefined || port === undefined) return undefined;
  return parseAddress(isIP(ip) === 6 ? `[${ip}]:${port}` : `${ip}:${port}`);
}
