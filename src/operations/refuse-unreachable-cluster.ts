/** Tells a cluster that this computer cannot reach from one that has failed. */

import { kubernetesState } from '../components/kubeadm/kubernetes-state.ts';
import type { Cluster } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure, isUnreachable } from '../model/failure.ts';

/** Throws PREFLIGHT if no host answers. Nothing is known about the cluster then, so no message may point to a restore. */
export async function refuseUnreachableCluster({ hosts }: Pick<Cluster, 'hosts'>, read: ReadFact): Promise<void> {
  const results = await Promise.allSettled(hosts.map((host) => read(host, kubernetesState)));
  const failures = results.flatMap((result) => (result.status === 'rejected' && isUnreachable(result.reason) ? [result.reason] : []));
  if (failures.length < hosts.length) return;
  throw new Failure('PREFLIGHT', 'no host of the cluster can be reached; nothing was changed', {
    findings: failures.map(({ message }) => message),
    remedy: failures[0]?.remedy ?? 'trivet status',
  });
}
