/** Finds the pods that a load has restarted or evicted. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { PodObject } from '../../model/api-objects.ts';
import type { EventBody } from '../../model/event.ts';
import type { Host } from '../../model/host.ts';

export type HarmedPod = Extract<EventBody, { readonly kind: 'pod' }>;

export async function podsOnHosts(
  client: Pick<KubernetesClient, 'list'>,
  hosts: readonly Host[],
  signal: AbortSignal,
): Promise<readonly (PodObject & { readonly host: string })[]> {
  const lists = hosts.map(async ({ name: host }) =>
    (await client.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D${host}`, { signal })).map((pod) => ({ ...(pod as PodObject), host })),
  );
  return (await Promise.all(lists)).flat();
}

/** Notes the ready pods of these nodes; the returned function compares them. A pod that is gone was deleted by its owner: the kubelet keeps what it evicts. */
export async function notePods(
  client: Pick<KubernetesClient, 'list'>,
  hosts: readonly Host[],
  signal: AbortSignal,
): Promise<() => Promise<readonly HarmedPod[]>> {
  const read = () => podsOnHosts(client, hosts, signal);
  const containersOf = ({ status }: PodObject) => status?.containerStatuses ?? [];
  const restartsOf = (pod: PodObject): number => containersOf(pod).reduce((sum, one) => sum + one.restartCount, 0);
  const ready = (await read()).filter((pod) => containersOf(pod).length > 0 && containersOf(pod).every((one) => one.ready));
  const before = new Map(ready.map((pod) => [pod.metadata.uid, restartsOf(pod)]));
  return async () =>
    (await read()).flatMap((pod): readonly HarmedPod[] => {
      const { host, metadata, status = {} } = pod;
      const restarts = before.get(metadata.uid);
      if (restarts === undefined || (status.reason !== 'Evicted' && restartsOf(pod) <= restarts)) return [];
      return [
        { kind: 'pod', pod: `${metadata.namespace}/${metadata.name}`, host, state: status.reason === 'Evicted' ? 'evicted' : 'restarted' },
      ];
    });
}
