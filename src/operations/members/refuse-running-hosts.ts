/** Refuses to remove a host as dead that is running, and that only this computer cannot reach: nobody would take it out of service first. */

import { type EtcdMember, memberAt } from '../../components/etcd/etcd-members.ts';
import { answersOnLink } from '../../components/host/answers-on-link.ts';
import { hostNetwork } from '../../components/host/network.ts';
import { type Cluster, type LeavingHost, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface RunningHostsInput {
  /** Without the leaving hosts; `skipped` is set. */
  readonly cluster: Cluster;
  readonly members: readonly EtcdMember[];
  readonly leaving: readonly LeavingHost[];
}

/** Load balancers have checks of their own. Throws UNSAFE_REMOVAL. */
export async function refuseRunningHosts({ cluster, members, leaving }: RunningHostsInput, read: ReadFact): Promise<void> {
  const silent = leaving.filter(({ state }) => state === 'unreachable').map(({ host }) => host);
  const running = silent.find((host) => memberAt(members, host.internalAddress)?.healthy === true);
  if (running !== undefined) throw refusal(running, 'its etcd member answers');
  const { address } = cluster.endpoint;
  const [holder] = masters({ ...cluster, hosts: silent });
  const others = reachableHosts(cluster, cluster.scheme.vipHosts(cluster));
  const [witness] = others;
  if (holder === undefined || witness === undefined) return;
  const networks = await Promise.all(others.map((host) => read(host, hostNetwork)));
  if (networks.some(({ addresses }) => addresses.includes(address))) return;
  // A host whose disk hangs serves nothing, but its keepalived keeps running.
  const answer = await read(witness, answersOnLink(address, [holder.internalAddress]));
  if (answer !== undefined) throw refusal(holder, `the virtual IP ${address} answers, although no other control-plane node holds it`);
}

function refusal({ name }: Host, why: string): Failure {
  return new Failure('UNSAFE_REMOVAL', `${name} cannot be reached from here, but it is running: ${why}`, {
    host: name,
    remedy: `repair the connection to it, or switch it off; then run the same command again`,
  });
}
