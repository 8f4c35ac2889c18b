/** The running cluster as one of its control-plane nodes sees it. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { type EtcdMember, etcdMembers } from '../etcd/etcd-members.ts';
import { membershipAccess } from '../etcd/members-seen-by.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { type ClusterNode, nodesAt } from './cluster-nodes.ts';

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
  let busy: Failure | undefined;
  for (const master of control.filter((_, index) => states[index]?.completed && states[index].hasAdminKubeconfig)) {
    const [nodes, members] = await Promise.all([
      read(master, nodesAt(master.internalAddress)).catch((error: unknown) => {
        if (!(error instanceof Failure) || error.code !== 'KUBERNETES_BUSY') throw error;
        busy = error;
        return undefined;
      }),
      cluster.etcd.name === 'foreign' ? [] : read(master, etcdMembers(membershipAccess(cluster, master))),
    ]);
    if (nodes === undefined) continue;
    if (cluster.etcd.name !== 'foreign' && members.length === 0) continue;
    return { master, nodes, members };
  }
  if (busy !== undefined) throw busy;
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
