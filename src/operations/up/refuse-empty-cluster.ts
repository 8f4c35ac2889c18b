/** Refuses to create a cluster where one has lost its control plane: the workers still belong to it, and its data may be in a backup. */

import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { stateOf } from '../skipped-hosts.ts';

/** Throws PREFLIGHT. An adopted control-plane node that is no node any more is a finding of preflight itself. */
export async function refuseEmptyCluster(cluster: Cluster, read: ReadFact): Promise<void> {
  const control = masters(cluster);
  const states = await Promise.all(nodes(cluster).map(async (host) => ({ host, state: await stateOf(host, read) })));
  const joined = states.filter(({ state }) => typeof state === 'object' && state.completed).map(({ host }) => host.name);
  const isNew = states.every(({ host, state }) => !control.includes(host) || (typeof state === 'object' && !state.begun && !host.adopted));
  if (joined.length === 0 || !isNew) return;
  const one = joined.length === 1;
  throw new Failure(
    'PREFLIGHT',
    `no control-plane node has the data of ${cluster.name}, and ${joined.join(', ')} still ${one ? 'belongs' : 'belong'} to it; nothing was changed`,
    {
      remedy: `restore it from a backup: trivet restore FILE. Without one, start over: trivet reset, then trivet up`,
    },
  );
}
