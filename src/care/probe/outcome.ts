/** Converts a response or an error into the outcome of a check. */

import { errorCode, messageOf } from '../../model/failure.ts';
import { serves } from '../../model/serves.ts';
import type { ProbeResult } from '../judge/probe.ts';
import type { HealthCheck } from '../settings.ts';

export interface Outcome {
  readonly result: ProbeResult;
  /** For logs and status. */
  readonly detail: string;
  /** The backend is not to blame: this host lacks something (descriptors, ports), or the answer is no longer needed. */
  readonly ownFault?: true;
  /** 401: the backend did not accept the client certificate, or wants one. */
  readonly unauthenticated?: true;
}

interface Asked {
  readonly check: Exclude<HealthCheck, { kind: 'tcp' }>;
  /** Without a client certificate. */
  readonly anonymous: boolean;
}

/**
 * Extends serves() in model/serves.ts: other servers may redirect, and an anonymous client gets 403 for good where the cluster does not allow
 * anonymous clients to read /readyz. With a client certificate, 403 comes only from an apiserver that is starting.
 */
export function outcomeOfStatus(status: number, { check, anonymous }: Asked, ms: number): Outcome {
  const isReady = check.statuses?.includes(status) ?? (serves(status) || status < 400 || (anonymous && status === 403));
  const outcome = { result: isReady ? 'ok' : 'draining', detail: `${status} in ${Math.round(ms)} ms` } as const;
  return status === 401 ? { ...outcome, unauthenticated: true } : outcome;
}

/** `what`: connect, TLS handshake, GET. */
export function outcomeOfError(error: unknown, what: string): Outcome {
  const code = errorCode(error);
  const detail = `${what}: ${code ?? messageOf(error)}`;
  if (code === 'ECONNREFUSED') return { result: 'refused', detail: 'connection refused' };
  if (code === 'EHOSTUNREACH' || code === 'ENETUNREACH' || code === 'EHOSTDOWN') return { result: 'unreachable', detail };
  if (code !== undefined && ['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM', 'EADDRNOTAVAIL'].includes(code)) {
    return { result: 'missed', detail, ownFault: true };
  }
  if (code === 'EPROTO' || code?.startsWith('ERR_SSL') || code?.startsWith('ERR_TLS')) {
    return { result: 'untrusted', detail: `TLS error: ${error instanceof Error ? error.message.trim() : code}` };
  }
  if (code === 'ETIMEDOUT' || code === 'EPERM' || code === 'EACCES') return { result: 'missed', detail };
  return { result: 'closed', detail };
}
