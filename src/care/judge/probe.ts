/** The result of one probe of one backend, the only input of its health. */

/**
 * ping: on the open session. check: the full check, on the open session if there is one. connect: a new TCP connection only. fresh: the
 * full check on a new connection, as the second signal against a frozen process.
 *
 * Contract of the prober: if the TCP connection of a fresh or check fails or takes longer than timeoutMs, the probe ends and its kind is
 * connect. For tcp checks an accepted connection is the full check, and the kind stays as requested. A fresh that is answered replaces a
 * silent session.
 */
export type ProbeKind = 'ping' | 'check' | 'connect' | 'fresh';

export type ProbeResult =
  /** Success. */
  | 'ok'
  /** It answers that it is not ready (5xx, or an unexpected status). */
  | 'draining'
  /** No answer within the timeout. */
  | 'missed'
  /** RST in answer to connect: no process listens. */
  | 'refused'
  /** The backend ended the open session; a new connection shows why. */
  | 'closed'
  /** The network reports no route (EHOSTUNREACH, ENETUNREACH). */
  | 'unreachable'
  /** Its certificate cannot be verified. */
  | 'untrusted';

export interface Probe {
  readonly kind: ProbeKind;
  readonly result: ProbeResult;
  /** Monotonic milliseconds. */
  readonly startedMs: number;
  readonly endedMs: number;
  /** The delay of this process's own timers during the probe. */
  readonly ownDelayMs: number;
  /** When the process last answered anything over HTTP/2, however late. */
  readonly answeredMs?: number | undefined;
  /** For logs and status: `503 in 4 ms`, `no PING within 150 ms`. */
  readonly detail: string;
}
