/** How OpenSSH logs in to a host of the cluster file. */

import type { Host } from '../model/host.ts';
import { quote } from '../model/quote.ts';

/** The host's SSH settings of the cluster file. */
export function loginArguments({ ssh: { knownHosts, keyFile, port, user } }: Host): readonly string[] {
  const known = knownHosts === undefined ? [] : ['-o', `UserKnownHostsFile=${pathOption(knownHosts)}`];
  return [...known, '-p', String(port), '-l', user, ...(keyFile === undefined ? [] : ['-o', 'IdentitiesOnly=yes', '-i', keyFile])];
}

/** Returns the equivalent ssh command to run by hand. */
export function formatSshCommand(host: Host, prefix: readonly string[] = []): string {
  const { port, keyFile, knownHosts, user } = host.ssh;
  const known = knownHosts === undefined ? [] : ['-o', `UserKnownHostsFile=${pathOption(knownHosts)}`];
  const key = keyFile === undefined ? [] : ['-i', keyFile];
  const at = port === 22 ? [] : ['-p', String(port)];
  return quote([...prefix, 'ssh', ...at, ...key, ...known, `${user}@${host.address}`]);
}

/** Escapes a path for ssh, which splits some options at blanks and expands %. */
function pathOption(path: string): string {
  const escaped = path.replaceAll('%', '%%');
  return /\s/.test(escaped) ? `"${escaped}"` : escaped;
}
