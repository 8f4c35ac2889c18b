/** The pods on a drill's victims whose work nothing would take over, and whether they have survived. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { PodObject } from '../../model/api-objects.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf } from '../../model/json.ts';
import { type HarmedPod, podsOnHosts } from './harmed-pods.ts';

export interface PodAtRisk {
  readonly host: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly job: string | undefined;
}

/** The running pods without a controller, of Jobs, or marked as not safe to evict. */
export async function podsAtRisk(
  client: Pick<KubernetesClient, 'list'>,
  hosts: readonly Host[],
  signal: AbortSignal,
): Promise<readonly PodAtRisk[]> {
  return (await podsOnHosts(client, hosts, signal)).flatMap(({ host, metadata, status }) => {
    const { namespace = '', name, uid, annotations = {}, deletionTimestamp } = metadata;
    const owner = metadata.ownerReferences?.find(({ controller }) => controller);
    const job = owner?.kind === 'Job' ? owner.name : undefined;
    const isOnlyOne = !owner || job !== undefined || annotations['cluster-autoscaler.kubernetes.io/safe-to-evict'] === 'false';
    return isOnlyOne && status?.phase === 'Running' && deletionTimestamp === undefined ? [{ host, namespace, name, uid, job }] : [];
  });
}

/** Those that were deleted or have failed since. A Job may have finished meanwhile, and taken its pod along. */
export async function lostPods(
  client: Pick<KubernetesClient, 'get'>,
  pods: readonly PodAtRisk[],
  signal: AbortSignal,
): Promise<readonly HarmedPod[]> {
  const found = pods.map(async ({ host, namespace, name, uid, job }): Promise<readonly HarmedPod[]> => {
    const lost = (state: HarmedPod['state']) => [{ kind: 'pod', pod: `${namespace}/${name}`, host, state } as const];
    const now = (await client.get(`/api/v1/namespaces/${namespace}/pods/${name}`, { signal })) as PodObject | undefined;
    if (now?.metadata.uid === uid && now.metadata.deletionTimestamp === undefined)
      return now.status?.phase === 'Failed' ? lost(now.spec?.restartPolicy === 'Always' ? 'failed' : 'ended') : [];
    if (job === undefined) return lost('deleted');
    const owner = await client.get(`/apis/batch/v1/namespaces/${namespace}/jobs/${job}`, { signal });
    return owner === undefined || fieldsOf(owner.status).completionTime !== undefined ? [] : lost('deleted');
  });
  return (await Promise.all(found)).flat();
}
