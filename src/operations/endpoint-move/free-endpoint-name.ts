/** Finds a name for the endpoint that trivet gives to an adopted cluster. */

import { hostsFile } from '../../components/host/hosts-file.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { nodes } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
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
  const files = await Promise.all(
    nodes(cluster).map((host) =>
      read(host, hostsFile).catch((error: unknown) => {
        // Preflight reports it, with the others.
        if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
        return [];
      }),
    ),
  );
  const taken = new Set(files.flat().flatMap(({ ours, names }) => (ours ? [] : names)));
  return taken.has(cluster.endpoint.domain) ? candidates.find((name) => !taken.has(name)) : undefined;
}
