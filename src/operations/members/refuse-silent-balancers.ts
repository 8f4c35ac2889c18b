/** Refuses to remove a load balancer that is off, unless another one holds the VIP and the removed one would not claim it again. */

import { type BalancerWitness, balancerWitness, vipBalancers } from '../../components/fencing/balancer-fencing.ts';
import { type Cluster, type LeavingHost, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';

/** `cluster`: without the leaving hosts; `skipped` is set. Throws UNSAFE_REMOVAL. */
export async function refuseSilentBalancers(cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<void> {
  const others = reachableHosts(cluster, vipBalancers(cluster));
  for (const { host } of leaving.filter(({ removedAt }) => removedAt !== undefined)) {
    const fact = balancerWitness(cluster.endpoint.address, host.internalAddress);
    const seen = await Promise.all(others.map((other) => read(other, fact)));
    const refuse = (why: string, remedy: string) =>
      new Failure('UNSAFE_REMOVAL', `${host.name} cannot be reached, and ${why}`, { host: host.name, remedy });
    if (!seen.some(({ holdsVip }) => holdsVip)) {
      throw refuse('no other load balancer holds the virtual IP', 'start it, or repair another one first: trivet status shows them');
    }
    const reason = reasonToReturn(seen);
    if (reason === undefined) continue;
    const on = others.map(({ name }) => name).join(' and ');
    throw refuse(
      `would claim the virtual IP again when it boots: ${reason}`,
      `start it, or reinstall it, then run the same command again. If it will never boot again: delete ${host.internalAddress} from unicast_peer in /etc/keepalived/keepalived.conf on ${on}, and its line from the cluster file; then trivet up`,
    );
  }
}

/** Why the removed host would not learn of its removal. */
function reasonToReturn(seen: readonly BalancerWitness[]): string | undefined {
  if (!seen.some(({ fenced }) => fenced))
    return 'it does not run trivet-fence-balancer, which trivet up installs while all load balancers are on';
  if (!seen.some(({ readable }) => readable))
    return 'this cluster does not let anonymous clients read kube-public/cluster-info, where it looks';
  return undefined;
}
