/** The running cluster as one of its control-plane nodes sees it. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { type EtcdMember, etcdMembers } from '../etcd/etcd-members.ts';
import { membershipAccess } from '../etcd/members-seen-by.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { type ClusterNode, nodeLists } from './cluster-nodes.ts';

export interface LivingCluster {
  /** A control-plane node that stays, and whose own apiserver answers. */
  readonly master: Host;
  readonly nodes: readonly ClusterNode[];
  /** Empty with an etcd that the user manages. */
  readonly members: readonly EtcdMember[];
}

/**
 * undefined: no apiserver answers on the control-plane nodes that stay. Unreachable hosts must be in `skipped`. Throws
 * KUBERNETES_BUSY if the only ones that work are throttled or slow.
 */
export async function livingCluster(cluster: Cluster, read: ReadFact): Promise<LivingCluster | undefined> {
  const leaving = new Set(cluster.leaving?.map(({ host }) => host.name));
  const control = reachableHosts(cluster, masters(cluster)).filter(({ name }) => !leaving.has(name));
  const states = await Promise.all(control.map((host) => read(host, kubernetesState)));
  const complete = control.filter((_, index) => states[index]?.completed && states[index].hasAdminKubeconfig);
  const membersAt = async (master: Host) =>
    cluster.etcd.name === 'foreign' ? [] : read(master, etcdMembers(membershipAccess(cluster, master)));
  // In the same round trip as the first list of nodes.
  void Promise.allSettled(complete.slice(0, 1).map(membersAt));
  for await (const [master, nodes] of nodeLists(complete, read)) {
    const members = await membersAt(master);
    if (cluster.etcd.name === 'foreign' || members.length > 0) return { master, nodes, members };
  }
  return undefined;
}

/** For steps that must not be left out: throws QUORUM_LOST instead of returning undefined. */
export async function answeringCluster(cluster: Cluster, read: ReadFact): Promise<LivingCluster> {
  const living = await livingCluster(cluster, read);
  if (living !== undefined) return living;
  throw new Failure('QUORUM_LOST', 'no control-plane node that stays has an apiserver and an etcd that answer', {
    remedy: 'trivet status shows them; then run the same command again: it continues from here',
  });
}
