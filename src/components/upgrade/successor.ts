/** Chooses who leads etcd while a member restarts. */

import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { memberAt } from '../etcd/etcd-members.ts';
import { memberHosts, membersSeenBy } from '../etcd/members-seen-by.ts';

/**
 * Returns the address of a healthy voting member on another host; '' if there is none. Hosts restart in the file's order, so the first one
 * that has restarted leads from then on, and until then the last one: leadership moves at most twice.
 */
export async function successorOf(cluster: Cluster, host: Host, read: ReadFact): Promise<string> {
  const hosts = memberHosts(cluster);
  if (!hosts.includes(host)) return '';
  const members = await membersSeenBy(cluster, [host], read);
  const [first, ...others] = hosts.filter((other) => other !== host);
  const order = hosts[0] === host ? [...others.toReversed(), first] : [first, ...others];
  const healthy = order.find((other) => {
    const member = other && memberAt(members, other.internalAddress);
    return member?.healthy === true && !member.learner;
  });
  return healthy?.internalAddress ?? '';
}
