/** Probes by writing numbered objects. Reading them back shows whether acknowledged writes were lost. */

import { type ApiTarget, apiDialer } from './api-dialer.ts';
import { type Answer, type ApiRequest, sendRequest } from './attempt.ts';
import type { ProbeEvent } from './probe-event.ts';
import { revisionOf } from './revision-of.ts';
import { type Outcome, type Pace, startEvery } from './start-every.ts';

/** Label of all objects of a run. */
export const runLabel = 'trivet.dev/probe-run';

export interface WriteTarget extends ApiTarget {
  readonly namespace: string;
  /** Identifies the writes of this run. A DNS label. */
  readonly run: string;
  /** For long runs: this many writes share a ConfigMap, to which each adds the key `write-N`. */
  readonly writesPerObject?: number | undefined;
}

/**
 * Creates ConfigMap probe-RUN-N for N = 0, 1, 2 … on a new connection each time. The event's detail begins with #N. It has the revision of
 * an acknowledged write, and the outcome of any other.
 */
export function writeProbe(
  target: WriteTarget,
  options: Pace & { readonly from: string; readonly timeoutMs: number },
  emit: (event: ProbeEvent) => void,
): Promise<void> {
  const api = apiDialer(target);
  const send: Send = (request) => sendRequest(api, { ...request, timeoutMs: options.timeoutMs });
  return startEvery(
    { probe: 'writes', from: options.from },
    options,
    async (number) => {
      const answer = await sendWrite(send, target, number);
      // Nobody else uses this name: the first attempt was stored, and only its answer was lost.
      const isStored = options.retryAfterMs !== undefined && answer.status === 409;
      return outcomeOf(number, isStored ? { ...answer, ok: true } : answer);
    },
    emit,
  );
}

type Send = (request: Omit<ApiRequest, 'timeoutMs'>) => Promise<Answer>;

/** Stores one write, and returns the answer that decides its outcome. */
export async function sendWrite(
  send: Send,
  { namespace, run, writesPerObject }: Omit<WriteTarget, keyof ApiTarget>,
  number: number,
): Promise<Answer> {
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  const name = `probe-${run}-${Math.floor(number / (writesPerObject ?? 1))}`;
  const metadata = { name, labels: { [runLabel]: run } };
  const create = (data: object) =>
    send({ path, method: 'POST', body: JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data }) });
  if (writesPerObject === undefined) return create({ number: String(number) });
  const data = { [`write-${number}`]: '' };
  const patch = () =>
    send({ path: `${path}/${name}`, method: 'PATCH', contentType: 'application/merge-patch+json', body: JSON.stringify({ data }) });
  const patched = await patch();
  if (patched.status !== 404) return patched;
  const created = await create(data);
  // 409: a concurrent write has created the object.
  return created.status === 409 ? patch() : created;
}

function outcomeOf(number: number, { ok, status, sent, detail, body }: Answer): Outcome {
  const numbered = detail === undefined ? `#${number}` : `#${number} ${detail}`;
  if (!ok) return { ok, detail: numbered, outcome: !sent || isRejection(status) ? 'refused' : 'unknown' };
  const revision = revisionOf(body);
  return { ok, detail: numbered, ...(revision !== undefined && { revision }) };
}

/**
 * Reports whether the status means that the apiserver rejected the request before it reached etcd. Excludes 408, after which the write may
 * still happen, and 409, as the object may stem from this write. 5xx leave it open.
 */
export function isRejection(status: number): boolean {
  return status >= 400 && status < 500 && status !== 408 && status !== 409;
}
