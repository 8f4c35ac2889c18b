/** Reads from several hosts, of which some may be off. */

import { type Failure, isUnreachable } from '../model/failure.ts';
import type { Host } from '../model/host.ts';

/** Both maps are in the order of `hosts`. Any other failure, such as a refused login, is thrown. */
export async function readEach<T>(hosts: readonly Host[], reading: (host: Host) => Promise<T>) {
  const unlessOff = (error: unknown) => (isUnreachable(error) ? { error } : Promise.reject(error));
  const results = await Promise.all(
    hosts.map(async (host) => [host, await reading(host).then((value) => ({ value }), unlessOff)] as const),
  );
  const [found, unreachable] = [new Map<Host, T>(), new Map<Host, Failure>()];
  for (const [host, result] of results) {
    if ('error' in result) unreachable.set(host, result.error);
    else found.set(host, result.value);
  }
  return { found, unreachable };
}
