/** Finds the pods that a load has restarted or evicted. */

import * as z from 'zod';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { EventBody } from '../../model/event.ts';
import type { Host } from '../../model/host.ts';

export type HarmedPod = Extract<EventBody, { readonly kind: 'pod' }>;

const podSchema = z.object({
  metadata: z.object({ uid: z.string(), name: z.string(), namespace: z.string() }),
  status: z.object({
    reason: z.string().optional(),
    containerStatuses: z.array(z.object({ ready: z.boolean(), restartCount: z.number() })).default([]),
  }),
});

/** Notes the ready pods of these nodes; the returned function compares them. A pod that is gone was deleted by its owner: the kubelet keeps what it evicts. */
export async function notePods(
  client: Pick<KubernetesClient, 'list'>,
  hosts: readonly Host[],
  signal: AbortSignal,
): Promise<() => Promise<readonly HarmedPod[]>> {
  const read = async () => {
    const lists = hosts.map(async ({ name: host }) =>
      (await client.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D${host}`, { signal })).map((pod) => ({
        host,
        ...podSchema.parse(pod),
      })),
    );
    return (await Promise.all(lists)).flat();
  };
  const restartsOf = ({ status }: z.infer<typeof podSchema>): number =>
    status.containerStatuses.reduce((sum, one) => sum + one.restartCount, 0);
  const ready = (await read()).filter(
    ({ status }) => status.containerStatuses.length > 0 && status.containerStatuses.every((one) => one.ready),
  );
  const before = new Map(ready.map((pod) => [pod.metadata.uid, restartsOf(pod)]));
  return async () =>
    (await read()).flatMap((pod): readonly HarmedPod[] => {
      const { host, metadata, status } = pod;
      const restarts = before.get(metadata.uid);
      if (restarts === undefined || (status.reason !== 'Evicted' && restartsOf(pod) <= restarts)) return [];
      return [
        { kind: 'pod', pod: `${metadata.namespace}/${metadata.name}`, host, state: status.reason === 'Evicted' ? 'evicted' : 'restarted' },
      ];
    });
}
