/** Finds the network namespaces of clients whose connections must be cut: pods have their own. */

import { readdir, readFile, readlink } from 'node:fs/promises';
import { SocketAddress } from 'node:net';

export interface NetworkNamespace {
  /** For nsenter. */
  readonly path: string;
  /** The wanted addresses that belong to this namespace. */
  readonly ips: readonly string[];
}

/**
 * The network namespaces, except this process's own, that have one of these addresses. Needs SYS_PTRACE and the host's processes,
 * and finds none without. Skips namespaces without a process, which have no clients.
 */
export async function networkNamespaces(ips: readonly string[], proc = '/proc'): Promise<readonly NetworkNamespace[]> {
  const own = await readlink(`${proc}/self/ns/net`).catch(() => '');
  const seen = new Set([own]);
  const found: NetworkNamespace[] = [];
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/.test(name));
  await Promise.all(
    pids.map(async (pid) => {
      const namespace = await readlink(`${proc}/${pid}/ns/net`).catch(() => undefined);
      if (namespace === undefined || seen.has(namespace)) return;
      seen.add(namespace);
      const addresses = new Set([
        ...parseLocalTrie(await readFile(`${proc}/${pid}/net/fib_trie`, 'utf8').catch(() => '')),
        ...parseInet6(await readFile(`${proc}/${pid}/net/if_inet6`, 'utf8').catch(() => '')),
      ]);
      const its = ips.filter((ip) => addresses.has(ip));
      if (its.length > 0) found.push({ path: `${proc}/${pid}/ns/net`, ips: its });
    }),
  );
  return found;
}

/** Parses /proc/net/fib_trie, where the namespace's own addresses are followed by `/32 host LOCAL`. */
export function parseLocalTrie(text: string): readonly string[] {
  return [...text.matchAll(/\|-- ([0-9.]+)\n\s+\/32 host LOCAL/g)].map(([, ip = '']) => ip);
}

/** Parses /proc/net/if_inet6, where each line starts with 32 hexadecimal digits, into the notation of Address. */
export function parseInet6(text: string): readonly string[] {
  const lines = [...text.matchAll(/^([0-9a-f]{32}) /gm)];
  return lines.map(([, digits = '']) => new SocketAddress({ address: digits.replaceAll(/.{4}(?!$)/g, '$&:'), family: 'ipv6' }).address);
}
