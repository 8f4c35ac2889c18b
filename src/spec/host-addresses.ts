/** The hosts of --master, --node and --lb: single addresses, comma-separated lists and ranges, as in sealos. */

import { mostHosts } from '../model/host.ts';
import { formatIpv4, parseIpv4 } from '../model/ipv4.ts';

export interface FlagHost {
  readonly address: string;
  /** Given as NAME=IP. */
  readonly name: string | undefined;
  /** Given as USER@IP. */
  readonly user?: string;
  /** Given as IP:PORT. */
  readonly port: number | undefined;
  /** What the operator typed. */
  readonly typed: string;
}

export type HostAddresses =
  | { readonly kind: 'ok'; readonly hosts: readonly FlagHost[] }
  | { readonly kind: 'wrong'; readonly typed: string; readonly message: string; readonly expected: string };

const expected = 'an address, a comma-separated list, or a range such as 192.0.2.11-13';

/** `192.0.2.11,192.0.2.21-23` → four hosts. Malformed addresses are reported by the later checks. */
export function hostAddresses(text: string): HostAddresses {
  const hosts: FlagHost[] = [];
  for (const typed of text.split(',').map((part) => part.trim())) {
    const [, name, login = typed] = /^([^=]+)=(.*)$/.exec(typed) ?? [];
    const [, user, rest = login] = /^(.+)@([^@]*)$/.exec(login) ?? [];
    const [, address = rest, port] = /^([^:]*):(\d{1,5})$/.exec(rest) ?? [];
    const add = (one: string) =>
      hosts.push({ name, address: one, ...(user && { user }), port: port === undefined ? undefined : Number(port), typed });
    const range = /^([\d.]+)-([\d.]+)$/.exec(address);
    if (user?.includes(':')) {
      const hidden = `${user.slice(0, user.indexOf(':'))}:***@${rest}`;
      return {
        kind: 'wrong',
        typed: hidden,
        message: 'a password does not belong here',
        expected: 'USER@IP, and --ask-passwd or --passwd-file',
      };
    }
    if (rest === '') return { kind: 'wrong', typed: text, message: 'an empty address', expected };
    if (range === null) {
      add(address);
      continue;
    }
    const first = parseIpv4(range[1] ?? '');
    const last = first === undefined ? undefined : rangeEnd(first, range[2] ?? '');
    if (first === undefined || last === undefined) return { kind: 'wrong', typed, message: 'not a range of addresses', expected };
    if (last < first) return { kind: 'wrong', typed, message: 'the range ends before it begins', expected };
    if (hosts.length + last - first >= mostHosts)
      return { kind: 'wrong', typed, message: 'too many hosts for one cluster', expected: `at most ${mostHosts}` };
    if (name !== undefined && last > first)
      return { kind: 'wrong', typed, message: 'one name for several hosts', expected: 'NAME=IP for each' };
    for (let value = first; value <= last; value += 1) add(formatIpv4(value));
  }
  return { kind: 'ok', hosts };
}

/** The user of the first host is also that of hosts without one: `admin@192.0.2.11 192.0.2.12`. undefined: it has none. */
export function firstUser([first = '']: readonly string[] = []): string | undefined {
  const found = hostAddresses(first);
  return found.kind === 'ok' ? found.hosts[0]?.user : undefined;
}

/** The end of a range: an address, or its last number. */
function rangeEnd(first: number, text: string): number | undefined {
  if (text.includes('.')) return parseIpv4(text);
  return parseIpv4(`${formatIpv4(first).split('.').slice(0, 3).join('.')}.${text}`);
}
