/** Refuses changes of etcd's members that its quorum does not survive, with the way out. */

import { type EtcdMember, memberAt } from '../../components/etcd/etcd-members.ts';
import { type Cluster, type LeavingHost, reachableHosts } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { changeMembership, type MembershipChange } from '../../model/membership.ts';

export interface MemberChange {
  readonly members: readonly EtcdMember[];
  readonly leaving: readonly EtcdMember[];
  /** Number of new voters. */
  readonly joining: number;
  /** Before the others leave. Default: afterwards. */
  readonly joinsFirst?: boolean;
}

/** Throws QUORUM_LOST or UNSAFE_REMOVAL. */
export function safeMembership(
  cluster: Pick<Cluster, 'name' | 'etcd'>,
  { members, leaving, joining, joinsFirst = false }: MemberChange,
): MembershipChange {
  const change = changeMembership(members, leaving, joining, { joinsFirst });
  const names = leaving.map(({ name }) => name).join(' and ');
  const { before, during } = change;
  switch (change.refusal) {
    case undefined:
      return change;
    case 'no-quorum':
      throw new Failure(
        'QUORUM_LOST',
        `${before.healthy} of ${before.voters} etcd members are healthy, and the quorum is ${before.quorum}`,
        { remedy: lostRemedy },
      );
    case 'no-voter-left':
      throw cluster.etcd.name === 'stacked' ? lastControlPlane(cluster, [names]) : lastMember(names);
    case 'breaks-quorum': {
      const down = members.filter(({ healthy, learner }) => !healthy && !learner).map(({ name }) => name);
      throw new Failure(
        'UNSAFE_REMOVAL',
        `without ${names}, etcd would have ${during.healthy} healthy of ${during.voters} members, and the quorum would be ${during.quorum}`,
        { remedy: `first repair or remove ${down.join(' and ')}, which ${down.length === 1 ? 'does' : 'do'} not answer` },
      );
    }
  }
}

/**
 * What `up` does to the members: `leaving` hosts join again, and others may be new. undefined: nothing, or the cluster is new, or the user manages
 * etcd. Throws as safeMembership().
 */
export function membershipAfterUp(
  cluster: Cluster,
  members: readonly EtcdMember[],
  leaving: readonly Pick<LeavingHost, 'host'>[],
): MembershipChange | undefined {
  const former = leaving.flatMap(({ host }) => memberAt(members, host.internalAddress) ?? []);
  const staying = members.filter((member) => !former.includes(member));
  const joining = members.length === 0 ? 0 : newVoters(cluster, reachableHosts(cluster, cluster.hosts), staying);
  return joining + former.length === 0 ? undefined : safeMembership(cluster, { members, leaving: former, joining });
}

/** How many of the hosts become voting members: those without a member that stays. After an interrupted replacement, they may have one. */
export function newVoters(cluster: Cluster, hosts: readonly Host[], staying: readonly EtcdMember[]): number {
  const votes = ({ name, internalAddress }: Host) =>
    (memberAt(staying, internalAddress) ?? staying.find((member) => member.name === name))?.learner === false;
  return cluster.etcd.members({ ...cluster, hosts: hosts.filter((host) => !votes(host)) });
}

export const lostRemedy =
  'start enough control-plane nodes (trivet status lists them); if their disks are lost for good, rebuild etcd from the last disk or a backup: trivet restore';

export function lastControlPlane(cluster: Pick<Cluster, 'name'>, names: readonly string[]): Failure {
  return new Failure('UNSAFE_REMOVAL', `without ${names.join(' and ')}, the cluster ${cluster.name} would have no control plane`, {
    remedy: 'first join another control-plane node (a line in the cluster file, then trivet up); to delete the cluster: trivet reset',
  });
}

export function lastMember(names: string): Failure {
  return new Failure('UNSAFE_REMOVAL', `without ${names}, etcd would have no member, and the data of the cluster would be lost`, {
    remedy: 'first join another host with the role etcd (a line in the cluster file, then trivet up)',
  });
}
