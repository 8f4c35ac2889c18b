/** Measures a kubelet's watch: changes a pod on its node, bypassing the endpoint, and waits for the kubelet to answer. */

import * as z from 'zod';
import { type ApiTarget, apiDialer } from './api-dialer.ts';
import { attempt, sendRequest } from './attempt.ts';
import { monotonicMs } from './monotonic.ts';
import type { ProbeEvent } from './probe-event.ts';

export interface KubeletTarget extends ApiTarget {
  readonly namespace: string;
  readonly run: string;
  /** The node of the kubelet. */
  readonly node: string;
}

export interface KubeletOptions {
  readonly from: string;
  /** Interval between two changes. */
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

const podSchema = z.object({
  status: z.object({ phase: z.string().optional(), containerStatuses: z.array(z.object({ image: z.string() })).optional() }).optional(),
});

/**
 * The pod names an image that does not exist, with a rising number as its tag. A success is one number, until the kubelet reports it. With a
 * new pod for each, the firewall of every node would write all its rules again. A node that is full rejects the pod, which is an answer too.
 */
export async function kubeletProbe(target: KubeletTarget, options: KubeletOptions, emit: (event: ProbeEvent) => void): Promise<void> {
  const api = apiDialer(target);
  const { from, everyMs, timeoutMs } = options;
  const name = `kubelet-${target.run}`;
  const collection = `/api/v1/namespaces/${target.namespace}/pods`;
  const path = `${collection}/${name}`;
  /** When each number without an answer was sent. */
  const sent = new Map<number, number>();
  let number = 0;
  let created = 0;
  let lastMs = Number.NEGATIVE_INFINITY;
  while (!options.signal.aborted) {
    if (monotonicMs() - lastMs >= everyMs) {
      lastMs = monotonicMs();
      const image = `trivet.invalid/never:${++number}`;
      const body = JSON.stringify([{ op: 'replace', path: '/spec/containers/0/image', value: image }]);
      const { status } = await sendRequest(api, { path, method: 'PATCH', contentType: 'application/json-patch+json', body, timeoutMs });
      if (status === 404) {
        created = number;
        await attempt(api, { path: collection, method: 'POST', body: podOf(name, image, target.node), timeoutMs });
      }
      sent.set(number, lastMs);
    }
    const answer = sent.size === 0 ? undefined : await sendRequest(api, { path, timeoutMs });
    const { phase, containerStatuses = [] } = (answer?.ok && podSchema.parse(JSON.parse(answer.body)).status) || {};
    const reported = phase === 'Failed' ? created : Number(containerStatuses[0]?.image.split(':').at(-1));
    const startedMs = sent.get(reported);
    if (startedMs !== undefined) {
      emit({ kind: 'probe', probe: 'kubelet', from, startedMs, endedMs: monotonicMs(), ok: true, detail: `change ${reported}` });
      for (const one of sent.keys()) if (one <= reported) sent.delete(one);
    }
    if (phase === 'Failed') await attempt(api, { path, method: 'DELETE', timeoutMs });
    await new Promise((resolve) => setTimeout(resolve, everyMs / 4));
  }
}

function podOf(name: string, image: string, node: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: {
      nodeName: node,
      tolerations: [{ operator: 'Exists' }],
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'never', image, imagePullPolicy: 'Never' }],
    },
  });
}
