/** Finds the hosts that a command names. */

import type { ClusterSpec } from './cluster-spec.ts';
import type { Host } from './host.ts';
import { roleWords } from './host-extras.ts';
import { unknownHost } from './unknown-host.ts';

/** By name, address or role, in the file's order; all without `words`. A name wins over a role. Throws USAGE. */
export function chosenHosts(cluster: ClusterSpec, words: readonly string[]): readonly Host[] {
  const known = [...new Set(cluster.hosts.flatMap(({ roles }) => roles))];
  const chosen = words.flatMap((word) => {
    const withRole = cluster.hosts.filter(({ roles }) => roles.flatMap(roleWords).includes(word));
    return withRole.length > 0 && !cluster.hosts.some(({ name }) => name === word) ? withRole : [chosenHost(cluster, word, known)];
  });
  return cluster.hosts.filter((host) => words.length === 0 || chosen.includes(host));
}

/** By name or address. Throws USAGE, which also offers `roles`. */
export function chosenHost(cluster: ClusterSpec, word: string, roles: readonly string[] = []): Host {
  const host = cluster.hosts.find(({ name, address, internalAddress }) => [name, address, internalAddress].includes(word));
  if (host === undefined) throw unknownHost(word, `the cluster ${cluster.name}`, cluster.hosts, roles);
  return host;
}
