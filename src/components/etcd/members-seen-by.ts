/** Lists etcd's members from the first host that can reach one. */

import { type Cluster, etcdHosts, hasHostedMember, masters } from '../../model/cluster.ts';
import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { clientUrl } from './etcd-config.ts';
import { etcdMemberState } from './etcd-member-state.ts';
import { etcdMembers, type MemberDetail } from './etcd-members.ts';
import { clientAccess, memberAccess } from './etcd-paths.ts';

/** `hosts`: control-plane nodes or hosts of etcd. Empty if none of them gets an answer. */
export async function membersSeenBy(cluster: Cluster, hosts: readonly Host[], read: ReadFact): Promise<readonly MemberDetail[]> {
  const asked = await Promise.all(hosts.map(async (host) => !hasHostedMember(cluster, host) || (await hasStarted(host, read))));
  const [first, ...others] = hosts.filter((_, index) => asked[index]);
  if (first === undefined) return [];
  const members = await membersSeenByOne(cluster, first, read);
  if (members.length > 0) return members;
  // Each takes seconds to give up.
  return (await Promise.all(others.map((host) => membersSeenByOne(cluster, host, read)))).find(({ length }) => length > 0) ?? [];
}

function membersSeenByOne(cluster: Cluster, host: Host, read: ReadFact): Promise<readonly MemberDetail[]> {
  // In a new cluster, control-plane nodes have no certificates for a hosted etcd yet; its own hosts have theirs.
  const access = hasHostedMember(cluster, host) ? memberAccess(etcdHosts(cluster).map(clientUrl)) : cluster.etcd.access(cluster, host);
  return read(host, etcdMembers(access));
}

/** While a new etcd is created, no member answers those that have not started. */
async function hasStarted(host: Host, read: ReadFact): Promise<boolean> {
  return (await read(host, etcdMemberState)).data.includes('member');
}

/**
 * How a control-plane node lists and changes the members. Any of them can answer: the one on this host, which its apiserver uses, may be
 * missing still.
 */
export function membershipAccess(cluster: Cluster, master: Host): EtcdAccess {
  return cluster.etcd.name === 'hosted' ? clientAccess(etcdHosts(cluster).map(clientUrl)) : cluster.etcd.access(cluster, master);
}

/** The hosts with a member of an etcd that trivet manages. */
export function memberHosts(cluster: Cluster): readonly Host[] {
  return { stacked: masters(cluster), hosted: etcdHosts(cluster), foreign: [] }[cluster.etcd.name];
}
