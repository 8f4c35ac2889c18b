/** Measures a kubelet's watch: binds pods to its node, bypassing the endpoint, and waits for the kubelet to answer. */

import * as z from 'zod';
import { type ApiDialer, type ApiTarget, apiDialer } from './api-dialer.ts';
import { attempt, sendRequest } from './attempt.ts';
import { monotonicMs } from './monotonic.ts';
import type { ProbeEvent } from './probe-event.ts';
import { runLabel } from './write-probe.ts';

export interface KubeletTarget extends ApiTarget {
  readonly namespace: string;
  readonly run: string;
  /** The node of the kubelet. */
  readonly node: string;
}

export interface KubeletOptions {
  readonly from: string;
  /** Interval between two pods. */
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

const listSchema = z.object({
  items: z.array(z.object({ metadata: z.object({ name: z.string() }), status: z.object({ phase: z.string().optional() }).optional() })),
});

/**
 * Each pod requires a label that no node has, so the kubelet rejects it at once with the phase Failed, without using an image or the
 * runtime. A success is one pod, from its creation to that answer.
 */
export async function kubeletProbe(target: KubeletTarget, options: KubeletOptions, emit: (event: ProbeEvent) => void): Promise<void> {
  const api = apiDialer(target);
  const bound = new Map<string, number>();
  const collection = `/api/v1/namespaces/${target.namespace}/pods`;
  let number = 0;
  let lastMs = Number.NEGATIVE_INFINITY;
  while (!options.signal.aborted) {
    if (monotonicMs() - lastMs >= options.everyMs) {
      lastMs = monotonicMs();
      const name = `kubelet-${target.run}-${number++}`;
      const { ok } = await attempt(api, { path: collection, method: 'POST', body: podOf(name, target), timeoutMs: options.timeoutMs });
      if (ok) bound.set(name, lastMs);
    }
    for (const name of bound.size === 0 ? [] : await answered(api, collection, target.run, options.timeoutMs)) {
      const startedMs = bound.get(name);
      if (startedMs === undefined) continue;
      bound.delete(name);
      emit({ kind: 'probe', probe: 'kubelet', from: options.from, startedMs, endedMs: monotonicMs(), ok: true, detail: `pod ${name}` });
      // Not awaited: it only keeps the list short.
      void attempt(api, { path: `${collection}/${name}?gracePeriodSeconds=0`, method: 'DELETE', timeoutMs: options.timeoutMs });
    }
    await new Promise((resolve) => setTimeout(resolve, options.everyMs / 4));
  }
}

/** Returns the names of the run's pods that the kubelet has rejected. */
async function answered(api: ApiDialer, collection: string, run: string, timeoutMs: number): Promise<readonly string[]> {
  const { ok, body } = await sendRequest(api, {
    path: `${collection}?labelSelector=${encodeURIComponent(`${runLabel}=${run}`)}`,
    timeoutMs,
  });
  if (!ok) return [];
  const { items } = listSchema.parse(JSON.parse(body));
  return items.filter((pod) => pod.status?.phase === 'Failed').map((pod) => pod.metadata.name);
}

function podOf(name: string, { node, run }: KubeletTarget): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { [runLabel]: run } },
    spec: {
      nodeName: node,
      nodeSelector: { 'trivet.dev/no-node-has': 'this-label' },
      automountServiceAccountToken: false,
      restartPolicy: 'Never',
      containers: [{ name: 'never', image: 'trivet.dev/never:v1' }],
    },
  });
}
