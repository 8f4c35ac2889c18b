/** Waits for a state of the cluster. After the limit, reports the actual state. */

import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { Failure } from '../../model/failure.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import { type ApiCalls, apiCalls, TemporaryError } from './api-calls.ts';

export interface WaitLimits {
  /** Limit of a single wait. */
  readonly limitSeconds: number;
  /** Between two checks. */
  readonly pauseMs: number;
  /** A monotonic clock. */
  readonly nowMs: () => number;
}

export const defaultLimits: WaitLimits = { limitSeconds: 120, pauseMs: 250, nowMs: monotonicMs };

/** `actual` completes the message "timed out … waiting until …: …". */
export type Attempt<T> = { readonly kind: 'done'; readonly value: T } | { readonly kind: 'pending'; readonly actual: string };

export interface WaitOptions {
  readonly client: KubernetesClient;
  readonly limits: WaitLimits;
  readonly signal: AbortSignal;
  /** The next command, for people. Default: trivet status. */
  readonly remedy?: string;
}

/**
 * Polls, as a watch would hang if its apiserver dies, which drills cause. Throws DRILL_EXERCISE after the limit or a timeout of the signal,
 * INTERRUPTED if the signal aborts otherwise, and any error of `attempt` except TemporaryError.
 */
export async function until<T>(what: string, options: WaitOptions, attempt: (api: ApiCalls) => Promise<Attempt<T>>): Promise<T> {
  const { client, limits, signal, remedy = 'trivet status' } = options;
  const { limitSeconds, pauseMs, nowMs } = limits;
  const startedMs = nowMs();
  let actual = 'no time was left to check';
  for (;;) {
    const lateMs = nowMs() - startedMs;
    if (lateMs > limitSeconds * 1000 || isTimeout(signal)) {
      throw new Failure('DRILL_EXERCISE', `timed out after ${(lateMs / 1000).toFixed(1)} s waiting until ${what}: ${actual}`, {
        remedy,
      });
    }
    if (signal.aborted) throw new Failure('INTERRUPTED', `stopped while waiting: ${what}`);
    try {
      const seen = await attempt(apiCalls(client, signal));
      if (seen.kind === 'done') return seen.value;
      actual = seen.actual;
    } catch (error) {
      if (error instanceof TemporaryError) actual = error.message;
      else if (!signal.aborted) throw error;
    }
    await delay(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Retries a call until it succeeds. Throws as until() does. */
export function retry<T>(what: string, options: WaitOptions, call: (api: ApiCalls) => Promise<T>): Promise<T> {
  return until(what, options, async (api) => ({ kind: 'done', value: await call(api) }));
}

/** Distinguishes a timeout of the whole exercise from an interruption. */
function isTimeout({ aborted, reason }: AbortSignal): boolean {
  return aborted && reason instanceof Error && reason.name === 'TimeoutError';
}

export function secondsSince(startedMs: number): string {
  return `${((monotonicMs() - startedMs) / 1000).toFixed(1)} s`;
}
