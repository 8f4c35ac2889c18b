/** Flags describe a cluster without its host names, and often without its version: where it runs already, its own ones win over the defaults. */

import { hostsFile } from '../components/host/hosts-file.ts';
import { apiserverVersion } from '../components/kubeadm/running-version.ts';
import { batchingFactReader } from '../engine/fact-reader.ts';
import { type ClusterSpec, masters } from '../model/cluster.ts';
import type { Connect } from '../model/connection.ts';
import type { ClusterOptions } from './cluster-options.ts';

/** Asks the control-plane node that answers first. Returns `options` for new hosts, and for those that cannot be read: the command reports them. */
export function withRunningDefaults(
  options: ClusterOptions,
  given: ClusterSpec,
  connect: Connect,
  signal: AbortSignal,
): Promise<ClusterOptions> {
  const read = batchingFactReader({ connect, signal });
  const answers = masters(given).map(async (host): Promise<ClusterOptions> => {
    const [entries, version] = await Promise.all([read(host, hostsFile), read(host, apiserverVersion)]);
    const known = new Map(
      entries.flatMap(({ ours, address, names: [name = ''] }) => (ours && name !== given.endpoint.domain ? [[address, name]] : [])),
    );
    if (known.size === 0) throw new Error(`${host.name} is in no cluster`);
    return { ...(version !== undefined && options.kubeadmConfig === undefined && { version }), ...options, knownNames: known };
  });
  return Promise.any(answers).catch(() => options);
}
