/** Finds out whether etcd lacks its quorum because members have lost their data: then starting hosts does not bring it back. */

import { etcdMemberState } from '../components/etcd/etcd-member-state.ts';
import { memberAt } from '../components/etcd/etcd-members.ts';
import { etcdDataDirectory, memberAccess } from '../components/etcd/etcd-paths.ts';
import { type KnownMember, knownMembers } from '../components/etcd/known-members.ts';
import { lostRaftLog } from '../components/etcd/lost-raft-log.ts';
import { membersSeenBy } from '../components/etcd/members-seen-by.ts';
import { kubernetesState } from '../components/kubeadm/kubernetes-state.ts';
import type { Problem } from '../model/check.ts';
import { type Cluster, etcdHosts, masters } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import { majority, quorumOf } from '../model/quorum.ts';

interface MemberHost {
  readonly host: Host;
  readonly hasData: boolean;
  /** By the other files on the host; false after a reinstallation. */
  readonly wasMember: boolean;
}

/**
 * For a cluster whose hosts can all be reached. `complete`: the control-plane nodes that have joined. Members that are merely stopped are no
 * problem: `up` starts them. But one that has lost its data cannot vote, and that of the founder would create an empty cluster.
 */
export async function lostQuorum(cluster: Cluster, complete: readonly Host[], read: ReadFact): Promise<readonly Problem[]> {
  if (cluster.etcd.name === 'foreign') return [];
  if (quorumOf(await membersSeenBy(cluster, complete, read)).holds) return [];
  const hosts = await Promise.all(
    (cluster.etcd.name === 'hosted' ? etcdHosts : masters)(cluster).map((host) => memberHost(cluster, host, read)),
  );
  if (hosts.every(({ hasData }) => hasData)) return [];
  const intact = hosts.filter(({ hasData }) => hasData);
  const known = await membersKnownTo(cluster, intact, read);
  const isVoter = ({ host, wasMember }: MemberHost) =>
    known.length === 0 ? wasMember : memberAt(known, host.internalAddress)?.learner === false;
  const lost = hosts.filter((each) => !each.hasData && isVoter(each)).map(({ host }) => host.name);
  const voters = known.length === 0 ? intact.length + lost.length : known.filter(({ learner }) => !learner).length;
  if (voters - lost.length >= majority(voters)) return [];
  const directory = cluster.etcd.name === 'hosted' ? etcdDataDirectory : '/var/lib/etcd';
  const left = intact.map(({ host }) => host.name).join(', ');
  const from = left === '' ? '' : ` from the data on ${left}`;
  return [
    {
      severity: 'error',
      check: 'etcd-data',
      message: `${lost.length} of ${voters} etcd members have lost their data (${lost.join(', ')}), and the quorum is ${majority(voters)}: etcd cannot start again`,
      remedy: `if ${directory} is a separate disk, mount it. Otherwise, trivet restore rebuilds etcd${from} (docs/backup.md)`,
    },
  ];
}

async function memberHost(cluster: Cluster, host: Host, read: ReadFact): Promise<MemberHost> {
  const hasLog = (await read(host, lostRaftLog(cluster.etcd.name === 'hosted' ? 'hosted' : 'stacked'))) !== 'missing';
  if (cluster.etcd.name === 'hosted') {
    const { data, initialCluster, joining } = await read(host, etcdMemberState);
    return { host, hasData: data.includes('member') && hasLog, wasMember: initialCluster !== undefined && !joining };
  }
  const { completed, hasEtcdData } = await read(host, kubernetesState);
  // The owner of an adopted host may have chosen another directory.
  return { host, hasData: (hasEtcdData && hasLog) || host.adopted === true, wasMember: completed };
}

async function membersKnownTo(cluster: Cluster, hosts: readonly MemberHost[], read: ReadFact): Promise<readonly KnownMember[]> {
  const access = (host: Host) => (cluster.etcd.name === 'hosted' ? memberAccess([]) : cluster.etcd.access(cluster, host));
  const lists = await Promise.all(hosts.map(({ host }) => read(host, knownMembers(host, access(host)))));
  return lists.find(({ length }) => length > 0) ?? [];
}
