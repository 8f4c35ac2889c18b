/**
 * The backends of a haproxy.cfg, each with what it inherits from defaults and default-server.
 * https://docs.haproxy.org/2.6/configuration.html#4
 */

import { type HostPort, hostPort, type ServerPool, secondsOf } from './server-pool.ts';

export interface HaproxyServer extends HostPort {
  readonly isChecked: boolean;
  /** From its death until haproxy stops using it. NaN: unknown. */
  readonly detectionSeconds: number;
}

export interface HaproxyBackend extends ServerPool {
  readonly servers: readonly HaproxyServer[];
  /** Whether its checks ask the apiserver for an answer. */
  readonly checksAnswer: boolean;
  /** Where it listens without the option transparent, with which the host need not have the address. */
  readonly boundHosts: readonly string[];
  /** Used only while another backend has too few servers: it needs no checks. */
  readonly isLastResort: boolean;
}

type Line = readonly string[];

interface Section {
  readonly kind: string;
  readonly name: string;
  /** Those of its defaults first. */
  readonly lines: Line[];
}

/** A shell command: prints the files that the running haproxy has loaded, without lines that may have passwords. */
export const haproxyText = `[ -d /etc/haproxy ] && systemctl -q is-active haproxy && {
  files=$(tr '\\0' '\\n' < "/proc/$(systemctl show -p MainPID --value haproxy)/cmdline" | sed -n '/^-f$/{n;p;}')
  for file in \${files:-/etc/haproxy/haproxy.cfg}; do
    if [ -d "$file" ]; then awk 1 "$file"/*.cfg; else awk 1 "$file"; fi
  done | sed -E 's/#.*//; s/(option\\s+httpchk).*/\\1/; /^\\s*(defaults|frontend|(default_|use_)?backend|listen|server|bind)\\s/!{/auth|password/Id;}'
}`;

const sectionNames =
  /^(global|defaults|frontend|backend|listen|peers|resolvers|userlist|mailers|program|ring|cache|http-errors|log-forward|fcgi-app|crt-store)$/;

export function haproxyBackends(text: string): readonly HaproxyBackend[] {
  const proxies = sectionsOf(text).filter(({ lines }) => last(lines, 'disabled', 'enabled')?.[0] !== 'disabled');
  const frontends = proxies.filter(({ kind }) => kind === 'frontend' || kind === 'listen');
  const hasConditions = /^\s*\.if\s/m.test(text);
  return proxies
    .filter(({ kind }) => kind === 'backend' || kind === 'listen')
    .map((backend) => {
      const { name, lines } = backend;
      const users = frontends.filter((frontend) => frontend === backend || rulesFor(name, frontend).length > 0);
      const rules = users.flatMap((frontend) => rulesFor(name, frontend));
      const binds = users.flatMap((frontend) => frontend.lines.filter(([key]) => key === 'bind'));
      const listens = binds.flatMap(addressesOf);
      // In TCP mode the timeout of tunnels replaces the other two. In HTTP mode a watch is no tunnel.
      const tunnel = last(lines, 'mode')?.[1] === 'http' ? undefined : timeout(lines, 'tunnel');
      const sides = [timeout(lines, 'server'), ...users.map((frontend) => timeout(frontend.lines, 'client'))];
      const kindOfCheck = lines.findLast((line) => /^(no )?option (httpchk|tcp-check|ssl-hello-chk|external-check)\b/.test(line.join(' ')));
      return {
        name,
        servers: serversOf(lines, listens[0]?.port ?? Number.NaN),
        listens,
        idleSeconds: tunnel ?? Math.min(...sides.map((seconds) => seconds ?? Number.POSITIVE_INFINITY)),
        unclear: hasConditions ? 'the file has .if blocks' : last(lines, 'server-template') && 'it has a server-template',
        checksAnswer: ['httpchk', 'external-check'].includes(kindOfCheck?.[1] ?? ''),
        boundHosts: binds.flatMap((line) => (line.includes('transparent') ? [] : addressesOf(line).map(({ host }) => host))),
        isLastResort: !users.includes(backend) && rules.length > 0 && rules.every((rule) => rule.some((word) => word.startsWith('nbsrv('))),
      };
    });
}

function sectionsOf(text: string): readonly Section[] {
  const sections: Section[] = [];
  for (const raw of text.split('\n')) {
    const line = raw.replace(/#.*/s, '').replaceAll(/["']/g, '').trim().split(/\s+/);
    const [kind = '', name = ''] = line;
    if (!sectionNames.test(kind)) {
      sections.at(-1)?.lines.push(line);
      continue;
    }
    // A defaults section starts empty unless it names another; a proxy starts with the latest one.
    const from = line.includes('from') ? line.at(-1) : undefined;
    const defaults = sections.findLast(
      (each) => each.kind === 'defaults' && (from === undefined ? kind !== 'defaults' : each.name === from),
    );
    sections.push({ kind, name, lines: [...(defaults?.lines ?? [])] });
  }
  return sections;
}

function addressesOf([, addresses = '']: Line): readonly HostPort[] {
  return addresses.split(',').map(hostPort);
}

function last(lines: readonly Line[], ...keys: readonly string[]): Line | undefined {
  return lines.findLast(([key = '']) => keys.includes(key));
}

/** The lines of a frontend that send connections to a backend. */
function rulesFor(backend: string, { lines }: Section): readonly Line[] {
  return [...lines.filter(([key]) => key === 'use_backend'), last(lines, 'default_backend') ?? []].filter((line) => line[1] === backend);
}

/** undefined: not set, which 0 means too. */
function timeout(lines: readonly Line[], side: string): number | undefined {
  const value = lines.findLast(([key, name]) => key === 'timeout' && name === side)?.[2];
  const seconds = secondsOf(value ?? '0', 'ms');
  return seconds === 0 ? undefined : seconds;
}

/** A default-server applies to the servers below it. A server without a port has that of its frontend. */
function serversOf(lines: readonly Line[], usualPort: number): readonly HaproxyServer[] {
  return lines.flatMap(([key, , address = '', ...own], index) => {
    if (key !== 'server') return [];
    const words = [...lines.slice(0, index).flatMap((line) => (line[0] === 'default-server' ? line : [])), ...own];
    const isOn = (on: string, off: string) => words.lastIndexOf(on) > words.lastIndexOf(off);
    const value = (name: string) => (words.includes(name) ? words[words.lastIndexOf(name) + 1] : undefined);
    if (isOn('disabled', 'enabled') || value('weight') === '0') return [];
    const { host, port } = hostPort(address);
    const inter = value('inter') ?? '2s';
    // After the first failure, fastinter applies.
    const detectionSeconds = secondsOf(inter, 'ms') + secondsOf(value('fastinter') ?? inter, 'ms') * (Number(value('fall') ?? 3) - 1);
    return [{ host, port: port || usualPort, isChecked: isOn('check', 'no-check') || words.includes('track'), detectionSeconds }];
  });
}
