/** Whether the API keeps serving without a host. */

import { memberAt } from '../../components/etcd/etcd-members.ts';
import { memberHosts } from '../../components/etcd/members-seen-by.ts';
import { type ClusterFacts, clusterFacts } from '../../health/cluster-facts.ts';
import { healthOf } from '../../health/cluster-judges.ts';
import type { HostHealth } from '../../health/host-health.ts';
import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { quorumOf } from '../../model/quorum.ts';
import { serves } from '../../model/serves.ts';

export interface Need {
  readonly reason: string;
  /** The cluster has no spare even when it is healthy. */
  readonly byDesign: boolean;
}

/** Why the API needs this host now. `returning`: names of hosts that will serve again before it stops. Pure. */
export function needsOf(cluster: Cluster, facts: ClusterFacts, host: Host, returning: readonly string[] = []): readonly Need[] {
  const spare = (what: string, all: readonly Host[], works: (health: HostHealth) => boolean): readonly Need[] => {
    const others = all.filter((other) => other !== host);
    const isSpare =
      others.some(({ name }) => returning.includes(name)) || healthOf(others, facts.hosts).some(({ health }) => works(health));
    return !all.includes(host) || isSpare ? [] : [{ reason: `no other host ${what}`, byDesign: others.length === 0 }];
  };
  return [
    ...quorumNeeds(cluster, facts, host, returning),
    ...spare('has an apiserver that is ready', masters(cluster), ({ apiserver }) => serves(apiserver)),
    ...spare('can hold the virtual IP', cluster.scheme.vipHosts(cluster), ({ keepalived }) => keepalived === 'active'),
    ...(masters(cluster).length > 1 && isEndpoint(cluster, host) ? [{ reason: 'its address is the endpoint', byDesign: true }] : []),
  ];
}

export function isEndpoint({ endpoint }: Cluster, { address, internalAddress }: Host): boolean {
  return [address, internalAddress].includes(endpoint.address);
}

/** By address: an etcd that the user manages may run on these hosts too. */
function quorumNeeds(cluster: Cluster, { members }: ClusterFacts, host: Host, returning: readonly string[]): readonly Need[] {
  const memberOf = ({ name, internalAddress }: Host) => memberAt(members, internalAddress) ?? members.find((one) => one.name === name);
  const own = memberOf(host);
  const isMember = memberHosts(cluster).includes(host);
  const isSmall = cluster.etcd.members(cluster) < 3;
  if (members.length === 0) return isMember ? [{ reason: 'no other member of etcd answers', byDesign: isSmall }] : [];
  if (own === undefined || !own.healthy) return [];
  const back = cluster.hosts.filter(({ name }) => returning.includes(name)).map(memberOf);
  const down = members.filter((one) => !one.healthy && !back.includes(one));
  const { holds, healthy, voters, quorum } = quorumOf(members.map((one) => ({ ...one, healthy: one !== own && !down.includes(one) })));
  const because = down.length === 0 ? '' : `, as ${down.map(({ name }) => name).join(', ')} does not answer`;
  const reason = `${healthy} of ${voters} members of etcd would be left${because}, and the quorum is ${quorum}`;
  return holds ? [] : [{ reason, byDesign: isSmall && down.length === 0 }];
}

export function needProblem({ name }: Host, { reason, byDesign }: Need): Problem {
  const remedy = byDesign
    ? 'if the API may be down meanwhile, add --allow-downtime'
    : 'first bring back the hosts that are down or out of service; trivet status names them';
  return { severity: 'error', check: 'spare-host', host: name, message: `the API would stop without it: ${reason}`, remedy };
}

/** For a gate, which leaves out the host that stops next. The operator has accepted what is so by design. */
export const canSpare: Check = {
  name: 'spare-host',
  run: async (input) => {
    const { cluster, hosts } = input;
    const next = reachableHosts(cluster, cluster.hosts).find((host) => !hosts.includes(host));
    if (next === undefined) return [];
    const facts = await clusterFacts({ ...input, hosts: hosts.filter(({ roles }) => roles.join() !== 'worker') });
    return needsOf(cluster, facts, next).flatMap((need) => (need.byDesign ? [] : [needProblem(next, need)]));
  },
};
