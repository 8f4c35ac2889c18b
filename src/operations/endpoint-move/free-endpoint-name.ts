/** Finds a name for the endpoint that trivet gives to an adopted cluster. */

import { hostsFile } from '../../components/host/hosts-file.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { nodes } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Site } from '../decision.ts';

const candidates = ['apiserver.cluster.local', 'apiserver.trivet.local'];

/**
 * Many guides put the endpoint's name into /etc/hosts by hand. Those lines are the user's, and apply before trivet's. undefined: there are
 * none, so the endpoint keeps its name.
 */
export async function freeEndpointName({
  cluster,
  connect,
  signal,
}: Pick<Site, 'cluster' | 'connect' | 'signal'>): Promise<string | undefined> {
  const read = factReader({ connect, signal, mode: 'apply' });
  // Preflight reports a host that cannot be read, with the others.
  const files = await Promise.all(nodes(cluster).map((host) => unlessUnreadable(read(host, hostsFile))));
  const taken = new Set(files.flatMap((entries = []) => entries).flatMap(({ ours, names }) => (ours ? [] : names)));
  return taken.has(cluster.endpoint.domain) ? candidates.find((name) => !taken.has(name)) : undefined;
}
