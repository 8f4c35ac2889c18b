/** Flags describe a cluster without its host names, and often without its version: where it runs already, its own ones win over the defaults. */

import { hostsFile } from '../../components/host/hosts-file.ts';
import { apiserverVersion } from '../../components/kubeadm/running-version.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';

export interface RunningDefaults {
  /** By address. */
  readonly knownNames: ReadonlyMap<string, string>;
  readonly version: string | undefined;
}

/** Asks the control-plane node that answers first. undefined for new hosts, and for those that cannot be read: the command reports them. */
export function runningDefaults(given: ClusterSpec, read: ReadFact): Promise<RunningDefaults | undefined> {
  const answers = masters(given).map(async (host): Promise<RunningDefaults> => {
    const [entries, version] = await Promise.all([read(host, hostsFile), read(host, apiserverVersion)]);
    const knownNames = new Map(
      entries.flatMap(({ ours, address, names: [name = ''] }) => (ours && name !== given.endpoint.domain ? [[address, name]] : [])),
    );
    if (knownNames.size === 0) throw new Error(`${host.name} is in no cluster`);
    return { knownNames, version };
  });
  return Promise.any(answers).catch(() => undefined);
}
