/** What the files of load balancers have in common: groups of servers, addresses, and times with units. */

export interface HostPort {
  /** An address or a name; empty or * for all addresses. */
  readonly host: string;
  /** NaN if there is none. */
  readonly port: number;
}

export interface ServerPool {
  readonly name: string;
  readonly servers: readonly HostPort[];
  /** Where its clients connect. */
  readonly listens: readonly HostPort[];
  /** After which a connection without traffic is cut. Infinity: never. NaN: unknown. */
  readonly idleSeconds: number;
  /** What keeps trivet from knowing its servers or settings. */
  readonly unclear: string | undefined;
}

/** `192.0.2.11:6443`, `ipv4@m1.example.org:6443`, `:8443`, `m1`. */
export function hostPort(text: string): HostPort {
  const [, host = '', port] = /^(?:\w+@)?(.*?)(?::(\d+))?$/s.exec(text) ?? [];
  return { host: host.toLowerCase(), port: Number(port) };
}

const units: Readonly<Record<string, number>> = {
  us: 1e-6,
  ms: 0.001,
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  M: 2_592_000,
  y: 31_536_000,
};

/** `90s`, `1h 30m`. `usual`: the unit of a bare number. NaN for anything else, such as a variable. */
export function secondsOf(text: string, usual: 'ms' | 's'): number {
  if (!/^(\d+[a-zM]* ?)+$/.test(text.slice(0, 20))) return Number.NaN;
  return Array.from(text.matchAll(/(\d+)([a-zM]*)/g)).reduce(
    (sum, [, count, unit]) => sum + Number(count) * (units[unit || usual] ?? Number.NaN),
    0,
  );
}
