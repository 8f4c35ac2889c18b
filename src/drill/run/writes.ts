/** Reads a drill's writes back, with the number and the revision of each. */

import * as z from 'zod';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { RecordedEvent } from '../../model/event.ts';
import type { JsonObject } from '../../model/json.ts';
import { runLabel } from '../probes/write-probe.ts';

/** Returns the number of the first write in a recording, as clients write before it starts. */
export function firstWrite(events: readonly RecordedEvent[], startMs: number): number {
  return events.reduce((first, event) => {
    const own = event.kind === 'probe' && event.probe === 'writes' && event.startedMs >= startMs;
    const number = own ? /^#(\d+)/.exec(event.detail ?? '')?.[1] : undefined;
    return number === undefined ? first : Math.min(first, Number(number));
  }, Number.POSITIVE_INFINITY);
}

/** An object of one write still has the revision of its creation; writes that share one get 0, for unknown. `first`: skip earlier writes. */
export async function readBack(
  client: KubernetesClient,
  { namespace, run, from, first }: { readonly namespace: string; readonly run: string; readonly from: string; readonly first: number },
  nowMs: () => number,
  timeoutSeconds = 60,
): Promise<RecordedEvent> {
  const query = `labelSelector=${encodeURIComponent(`${runLabel}=${run}`)}`;
  const items = await client.list(`/api/v1/namespaces/${namespace}/configmaps?${query}`, { timeoutSeconds });
  const writes = items.flatMap((item) => {
    const parsed = writeSchema.safeParse(item);
    return parsed.success ? [[Number(parsed.data.data.number), Number(parsed.data.metadata.resourceVersion)] as const] : sharedWrites(item);
  });
  const own = writes.filter(([number]) => number >= first).toSorted(([a], [b]) => a - b);
  return { kind: 'read-back', atMs: nowMs(), from, writes: own };
}

/** Returns nothing for the counter, which has the run's label too. */
function sharedWrites({ data }: JsonObject): readonly (readonly [number, number])[] {
  return Object.keys(data ?? {}).flatMap((key) => {
    const number = /^write-(\d+)$/.exec(key)?.[1];
    return number === undefined ? [] : [[Number(number), 0] as const];
  });
}

const writeSchema = z.object({
  metadata: z.object({ resourceVersion: z.string().regex(/^\d+$/) }),
  data: z.object({ number: z.string().regex(/^\d+$/) }),
});
