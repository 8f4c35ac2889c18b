/** What a decision needs, for fake hosts. */

import { batchingFactReader } from '../../src/engine/fact-reader.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import type { Connect } from '../../src/model/connection.ts';
import type { Site } from '../../src/operations/decision.ts';
import { bind, hastyClock } from './rehearsal.ts';

/** `warnings`: those that were emitted. Every version has the bundle of `cluster`. */
export function siteOf(cluster: Cluster, connect: Connect): Site & { readonly warnings: readonly string[] } {
  const warnings: string[] = [];
  const { signal } = new AbortController();
  return {
    reader: () => batchingFactReader({ connect, signal }),
    cluster,
    connect,
    warnings,
    tunnel: () => Promise.reject(new Error('fake hosts have no tunnels')),
    emit: (event) => void (event.kind === 'warning' && warnings.push(event.message)),
    signal,
    abort: () => undefined,
    clock: hastyClock(),
    files: {
      spec: async () => cluster,
      bind: async (spec) => bind(spec, cluster.openBundle),
      findBundle: async () => '/bundle',
      openBundle: async () => cluster.openBundle ?? Promise.reject(new Error('there is no bundle')),
      careExecutable: async () => cluster.careExecutable,
      controlPlaneFiles: async () => cluster.controlPlaneFiles ?? [],
    },
  };
}
