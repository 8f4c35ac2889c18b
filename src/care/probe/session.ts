/** A session that stays open, so that its end is detected at once: one interface for HTTP/2 and HTTP/1.1. */

import type { Address } from '../address.ts';
import type { HealthCheck, Pace } from '../settings.ts';
import type { Outcome } from './outcome.ts';

export interface Session {
  /** undefined: HTTP/1.1 has no PING. */
  readonly ping: (() => Promise<Outcome>) | undefined;
  /** Sends the full check. */
  readonly get: (timeoutMs: number, path: string) => Promise<Outcome>;
  /** false: it ended, or accepts no more requests. */
  readonly isOpen: () => boolean;
  /** HTTP/1.1: a request is pending, and another one would wait for it. */
  readonly isBusy: () => boolean;
  /** Monotonic milliseconds of the oldest request since the last answer; undefined: all are answered. */
  readonly silentSinceMs: () => number | undefined;
  /** Pending requests count as missed. */
  readonly close: () => void;
}

export interface SessionInput {
  readonly address: Address;
  readonly check: Exclude<HealthCheck, { kind: 'tcp' }>;
  /** No client certificate is presented. */
  readonly anonymous: boolean;
  readonly pace: Pace;
  readonly now: () => number;
  readonly onEnd: (end: SessionEnd) => void;
  /** HTTP/2: at each answer, also one that comes too late for its request. */
  readonly onAnswer: () => void;
}

/** Reported at most once; not for close(), and not if a pending request reports it. */
export type SessionEnd =
  /** It broke while no request was pending. */
  | { readonly kind: 'broken'; readonly detail: string }
  /** The backend closed it in order: GOAWAY, or an idle HTTP/1.1 connection. `requests`: how many it had taken. */
  | { readonly kind: 'leaving'; readonly requests: number };

/** The outcome of a request whose session was replaced before the answer. */
export const givenUp: Outcome = { result: 'missed', detail: 'no answer before the session was replaced', ownFault: true };
