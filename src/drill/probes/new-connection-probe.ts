/** Probes with a new connection for each request, as kubectl makes them. */

import { type ApiTarget, apiDialer } from './api-dialer.ts';
import { sendRequest } from './attempt.ts';
import { getStatus } from './get-status.ts';
import type { ProbeEvent } from './probe-event.ts';
import { revisionOf } from './revision-of.ts';
import { type Pace, startEvery } from './start-every.ts';

type Options = Pace & { readonly from: string; readonly timeoutMs: number };

/**
 * Sends GET /livez anonymously on a new TLS connection each time. 401 and 403 count as successes, as anonymous requests may be disabled.
 * Ends with the pace's signal or maximum.
 */
export function newConnectionProbe(
  { token: _, ...anonymous }: ApiTarget,
  options: Options,
  emit: (event: ProbeEvent) => void,
): Promise<void> {
  const api = apiDialer(anonymous);
  return startEvery(
    { probe: 'new connections', from: options.from },
    options,
    async () => {
      const { status, detail = `status ${status}` } = await getStatus(api, '/livez', options.timeoutMs);
      return (status > 0 && status < 400) || status === 401 || status === 403 ? { ok: true } : { ok: false, detail };
    },
    emit,
  );
}

/**
 * Path of an empty list: events with a name that does not exist. The answer has about 100 bytes, and its resource version is etcd's
 * revision. Apiservers have no watch cache for events (Kubernetes 1.34: pkg/kubeapiserver/default_storage_factory_builder.go), so each list
 * is a quorum read of etcd: its revision is at least that of every write acknowledged before the read began. Since 1.31 this is also true
 * for lists from a watch cache, but these may wait up to 0.1 s for etcd's progress notification.
 */
function readPath(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/events?fieldSelector=metadata.name%3Dtrivet-asks-for-the-revision`;
}

/** Sends quorum reads of etcd on new connections, and records their revisions. */
export function readProbe(
  { namespace, ...target }: ApiTarget & { readonly namespace: string },
  options: Options,
  emit: (event: ProbeEvent) => void,
): Promise<void> {
  const api = apiDialer(target);
  const request = { path: readPath(namespace), timeoutMs: options.timeoutMs };
  return startEvery(
    { probe: 'linearizable reads', from: options.from },
    options,
    async () => {
      const { ok, detail, body } = await sendRequest(api, request);
      const revision = ok ? revisionOf(body) : undefined;
      return { ok, ...(detail !== undefined && { detail }), ...(revision !== undefined && { revision }) };
    },
    emit,
  );
}
