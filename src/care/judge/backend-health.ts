/** The health of one backend, an immutable value; observe() returns the next one. */

import type { ProbeKind } from './probe.ts';

/** UP: gets connections. SUSPECT: gets no new ones, keeps its own. DRAIN: the same, on its own request. DOWN: its connections are cut. */
export type BackendState = 'UP' | 'SUSPECT' | 'DRAIN' | 'DOWN';

export interface BackendHealth {
  readonly state: BackendState;
  /** Monotonic milliseconds of the last state change. */
  readonly sinceMs: number;
  /** The reason for the last change: `connection refused`, `3 checks failed, 2 of them on new connections: no connection within 150 ms`. */
  readonly why: string;
  /** It has never answered: the first success is enough. */
  readonly neverAnswered: boolean;
  /** The kind of failure, which decides between backends if none is UP. none: healthy, or not probed yet. */
  readonly trouble: 'none' | 'soft' | 'untrusted' | 'hard';
  /** Consecutive misses since the process last answered anything; 0: it is not silent. */
  readonly misses: number;
  /** Of these: new connections that failed. */
  readonly failedConnects: number;
  /** The kernel accepted the last new connection: the host is alive, whatever the state of the process. */
  readonly accepts: boolean;
  /** Of these: full checks without an answer on a new connection. */
  readonly freshMisses: number;
  /** The result of the last full check. */
  readonly lastCheck: 'ok' | 'draining' | 'untrusted' | 'unanswered' | 'never';
  /** It was DOWN or DRAIN since it was last UP: one success is not enough. */
  readonly mustRise: boolean;
  /** Start times of the newest probe with any answer, the newest successful full check, and the newest accepted connection. */
  readonly aliveBegunMs: number;
  readonly goodBegunMs: number;
  readonly acceptedBegunMs: number;
  /** Start times of the first and the newest of the consecutive misses. */
  readonly firstMissBegunMs: number;
  readonly lastMissBegunMs: number;
  /** Consecutive successes, counted from the first successful full check. */
  readonly rises: number;
  /** When it answered again after its last silences without a failed connection, newest last; at most flapCount. */
  readonly silencesMs: readonly number[];
  /** When it went DOWN within the flap window, newest last. */
  readonly downsMs: readonly number[];
  /** It stays out of UP until this time because of flapping. */
  readonly heldUntilMs: number;
  /** Length of the last hold, doubled by the next one; 0: none recently. */
  readonly holdMs: number;
}

/** The next probe, and the delay before it in milliseconds. */
export interface NextProbe {
  readonly kind: ProbeKind;
  readonly afterMs: number;
}
