/** An upgrade needs every host of the cluster file. These refusals name the way out, which differs while an upgrade is under way. */

import type { KubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { type Cluster, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { refuseUnreachableCluster } from '../refuse-unreachable-cluster.ts';
import { stateOf } from '../skipped-hosts.ts';

/** Returns what is on each host. Throws PREFLIGHT if one cannot be reached: it could have the record of an upgrade that is under way. */
export async function refuseUnreachable({ hosts }: Cluster, read: ReadFact): Promise<ReadonlyMap<Host, KubernetesState | 'refused'>> {
  const states = await Promise.all(hosts.map(async (host) => [host, await stateOf(host, read)] as const));
  const silent = states.flatMap(([host, state]) => (state === 'unreachable' ? [host.name] : []));
  if (silent.length > 0) {
    await refuseUnreachableCluster({ hosts }, read);
    throw new Failure('PREFLIGHT', `${silent.join(', ')} cannot be reached, and an upgrade needs every host`, {
      remedy: `start ${silent.length === 1 ? 'it' : 'them'}; if gone for good: trivet remove ${silent.join(' ')}. Then run the same command again`,
    });
  }
  return new Map(states.flatMap(([host, state]) => (state === 'unreachable' ? [] : [[host, state] as const])));
}

/** While an upgrade is under way, no host can join: `up` refuses to run. Throws PREFLIGHT. */
export function refuseJoining(cluster: Cluster, states: ReadonlyMap<Host, KubernetesState | 'refused'>): void {
  const joining = nodes(cluster).filter((host) => {
    const state = states.get(host);
    return typeof state === 'object' && !state.completed;
  });
  if (joining.length === 0) return;
  const names = joining.map(({ name }) => name);
  throw new Failure('PREFLIGHT', `${names.join(', ')} has not joined the cluster, and cannot join while an upgrade is under way`, {
    remedy: `delete the host's line from the cluster file until the upgrade is complete; if it was reinstalled: trivet remove ${names.join(' ')}`,
  });
}
