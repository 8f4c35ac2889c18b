/** Finds hosts of the cluster file that the running cluster knows, but that cannot continue as they are: they must leave it and join again. */

import { etcdMemberState } from '../../components/etcd/etcd-member-state.ts';
import { type EtcdMember, memberAt } from '../../components/etcd/etcd-members.ts';
import { lostRaftLog } from '../../components/etcd/lost-raft-log.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { machineId, recordsOf } from '../../components/host/removal-record.ts';
import type { KubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { removalRecords } from '../../components/kubeadm/readmission.ts';
import { type LivingCluster, livingCluster } from '../../components/nodes/living-cluster.ts';
import { type Cluster, type LeavingHost, masters, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { stateOf } from '../skipped-hosts.ts';
import { refuseEmptyFounder, refuseNewerData } from './refuse-newer-data.ts';

export interface ReturningHost extends LeavingHost {
  /** For people: was reinstalled. */
  readonly reason: string;
}

export interface Returning {
  readonly hosts: readonly ReturningHost[];
  readonly members: readonly EtcdMember[];
}

/**
 * A reinstalled host must not start as its former etcd member: it has forgotten votes that etcd counted, and the members panic. One that was
 * removed while it was off has old data. A restored cluster may not know a worker. Ignores hosts that cannot be reached, and new clusters.
 */
export async function returningHosts(cluster: Cluster, read: ReadFact): Promise<Returning> {
  const hosts = await Promise.all(cluster.hosts.map(async (host) => ({ host, state: await stateOf(host, read) })));
  const states = new Map(hosts.flatMap(({ host, state }) => (typeof state === 'object' ? [[host, state] as const] : [])));
  const complete = [...states.values()].some(({ completed }) => completed);
  const skipped = cluster.hosts.filter((host) => !states.has(host));
  const living = complete ? await livingMember({ ...cluster, skipped }, read) : undefined;
  if (living === undefined) {
    const control = masters(cluster).filter((host) => states.get(host)?.completed);
    await refuseEmptyFounder(cluster, control, read);
    return { hosts: [], members: [] };
  }
  const found = [...states].map(async ([host, state]): Promise<readonly ReturningHost[]> => {
    // Preflight reports an adopted host that is no node any more.
    if (host === living.master || host.adopted) return [];
    const reason = (await returningNode(cluster, living, host, state, read)) ?? (await returningMember(cluster, living, host, read));
    if (reason === undefined) return [];
    return [{ host, state: reason === wasReinstalled ? 'reinstalled' : 'serving', drainSeconds: 0, reason }];
  });
  const returning = (await Promise.all(found)).flat();
  const removed = returning.filter(({ reason }) => reason === wasRemoved).map(({ host }) => host);
  await refuseNewerData(cluster, living.master, removed, read);
  return { hosts: returning, members: living.members };
}

/**
 * The running cluster as a node sees it that belongs to it, if there is one: with an external etcd, the apiserver of a removed host serves
 * until it is fenced.
 */
async function livingMember(cluster: Cluster, read: ReadFact): Promise<LivingCluster | undefined> {
  const living = await livingCluster(cluster, read);
  if (living === undefined || cluster.etcd.name === 'stacked') return living;
  const { master, nodes: known } = living;
  if (known.some(({ name }) => name === master.name) && !(await hasRecord(master, master, read))) return living;
  return (await livingMember({ ...cluster, skipped: [...(cluster.skipped ?? []), master] }, read)) ?? living;
}

const wasReinstalled = 'was reinstalled';
const hasLostData = 'has lost the data of its etcd member';
const wasRemoved = 'was removed from the cluster, and still has its old data';
/** A control-plane node registers again, as a restore restarts its kubelet. */
const isUnknown = 'is no longer a node (deleted, or missing in a restored backup)';

async function returningNode(
  cluster: Cluster,
  living: LivingCluster,
  host: Host,
  state: KubernetesState,
  read: ReadFact,
): Promise<string | undefined> {
  if (!nodes(cluster).includes(host)) return undefined;
  const node = living.nodes.find(({ name }) => name === host.name);
  // Another address: a mistake in the cluster file, which preflight reports; the node itself may be healthy.
  if (node?.internalAddress !== undefined && node.internalAddress !== host.internalAddress) return undefined;
  const known = node !== undefined;
  // Under another name, which preflight reports too.
  if (!known && living.nodes.some(({ internalAddress }) => internalAddress === host.internalAddress)) return undefined;
  const member = memberAt(living.members, host.internalAddress) ?? living.members.find(({ name }) => name === host.name);
  if (isReinstalled(cluster, state, known, member)) return wasReinstalled;
  if (!state.completed)
    return member === undefined && (await leftWhileJoining(cluster, living, host, state, read)) ? wasRemoved : undefined;
  // With a member, it must not leave without a quorum check.
  if (!host.roles.includes('master')) return known || member !== undefined ? undefined : isUnknown;
  // A running worker that the cluster file lists as a control-plane node: preflight refuses the new role.
  if (known && state.hasKubeletKubeconfig && !state.hasApiserverManifest) return undefined;
  const lostLog = () => read(host, lostRaftLog('stacked'));
  if (cluster.etcd.name === 'stacked' && (await hasForgotten(member, state.hasEtcdData, lostLog))) return hasLostData;
  const removed = cluster.etcd.name === 'stacked' ? member === undefined : !known || (await hasRecord(living.master, host, read));
  return removed ? wasRemoved : undefined;
}

/** Its join cannot resume: the host has fenced itself, or has the data of a learner that etcd has removed. */
async function leftWhileJoining(
  cluster: Cluster,
  living: LivingCluster,
  host: Host,
  state: KubernetesState,
  read: ReadFact,
): Promise<boolean> {
  // Preflight reports the files of another cluster.
  if (!state.begun || !host.roles.includes('master') || (await read(host, clusterTraces)).clusterName !== cluster.name) return false;
  return (cluster.etcd.name === 'stacked' && state.hasEtcdData) || hasRecord(living.master, host, read);
}

function isReinstalled(cluster: Cluster, state: KubernetesState, known: boolean, member: EtcdMember | undefined): boolean {
  if (!state.begun && known) return member?.healthy !== true;
  return cluster.etcd.name === 'stacked' && hasVoted(member) && !member.healthy && !state.completed && !state.hasEtcdData;
}

/** If it has started since, it has new data, but cannot continue with them. */
async function hasForgotten(
  member: EtcdMember | undefined,
  hasData: boolean,
  lostLog: () => Promise<string | undefined>,
): Promise<boolean> {
  return hasVoted(member) && !member.healthy && (!hasData || (await lostLog()) !== undefined);
}

/** A learner, or a member that never started, belongs to an interrupted join, which resumes. */
function hasVoted(member: EtcdMember | undefined): member is EtcdMember {
  return member !== undefined && member.clientUrl !== '' && !member.learner;
}

/** A kubelet that starts before the host is fenced registers its node again, so with an external etcd only the record is reliable. */
async function hasRecord(master: Host, host: Host, read: ReadFact): Promise<boolean> {
  const [records, machine] = await Promise.all([read(master, removalRecords), read(host, machineId)]);
  return recordsOf(host.name, machine).some((record) => records.includes(record));
}

/** Compares the data of a hosted etcd's member with the member list. */
async function returningMember(cluster: Cluster, { members }: LivingCluster, host: Host, read: ReadFact): Promise<string | undefined> {
  if (cluster.etcd.name !== 'hosted' || !host.roles.includes('etcd')) return undefined;
  const [{ data, joining }, { hasReceipt }] = await Promise.all([read(host, etcdMemberState), read(host, clusterTraces)]);
  const member = memberAt(members, host.internalAddress);
  // As for nodes: with another address, the member may be healthy, and preflight reports the mistake in the cluster file.
  if (member === undefined && members.some(({ name }) => name === host.name)) return undefined;
  const lostLog = () => read(host, lostRaftLog('hosted'));
  if (await hasForgotten(member, data.includes('member'), lostLog)) return hasReceipt ? hasLostData : wasReinstalled;
  if (!data.includes('member')) return undefined;
  // Without a receipt, the data are of another cluster, which preflight reports.
  return member === undefined && !joining && hasReceipt ? wasRemoved : undefined;
}
