/** Starts attempts at fixed intervals, without waiting for earlier ones. */

import { messageOf } from '../../model/failure.ts';
import { monotonicMs } from './monotonic.ts';
import { pause } from './pause.ts';
import type { ProbeEvent } from './probe-event.ts';

/** Result of one attempt. */
export interface Outcome {
  readonly ok: boolean;
  readonly detail?: string;
  readonly outcome?: 'refused' | 'unknown';
  readonly revision?: number;
}

export interface Pace {
  /** Interval between the starts of two attempts. */
  readonly everyMs: number;
  /** Maximum number of attempts. */
  readonly maximum: number;
  /** Attempts that may wait for an answer at the same time; while there are as many, none is started. Default: any number. */
  readonly atOnce?: number;
  /** A failed attempt is repeated once after this pause, and the second outcome counts. Default: it is not repeated. */
  readonly retryAfterMs?: number | undefined;
  readonly signal: AbortSignal;
}

export interface ProbeName {
  readonly probe: string;
  /** Where the client runs. */
  readonly from: string;
}

/** Ends when the signal aborts or the maximum is reached, and waits for pending attempts, which must have their own timeout. */
export async function startEvery(
  name: ProbeName,
  pace: Pace,
  attempt: (number: number) => Promise<Outcome>,
  emit: (event: ProbeEvent) => void,
): Promise<void> {
  const underWay = new Set<Promise<void>>();
  const firstMs = monotonicMs();
  const start = (number: number) => {
    const startedMs = monotonicMs();
    const one: Promise<void> = retried(() => attempt(number), pace).then((outcome) => {
      underWay.delete(one);
      emit({ kind: 'probe', ...name, startedMs, endedMs: monotonicMs(), ...outcome });
    });
    underWay.add(one);
  };
  for (let number = 0, ticks = 0; number < pace.maximum && !pace.signal.aborted; ) {
    if (underWay.size < (pace.atOnce ?? Number.POSITIVE_INFINITY)) start(number++);
    // Skips ticks that were missed on a busy host, to avoid a burst. A timer that fires early must not repeat its tick.
    ticks = Math.max(ticks, Math.floor((monotonicMs() - firstMs) / pace.everyMs)) + 1;
    await pause(firstMs + ticks * pace.everyMs - monotonicMs(), pace.signal);
  }
  await Promise.all(underWay);
}

/** In the detail of a repeated attempt, before that of the first one. */
export const retryMark = 'after: ';

async function retried(attempt: () => Promise<Outcome>, { retryAfterMs, signal }: Pace): Promise<Outcome> {
  const once = () => attempt().catch((error: unknown): Outcome => ({ ok: false, detail: messageOf(error) }));
  const first = await once();
  if (first.ok || retryAfterMs === undefined) return first;
  await pause(retryAfterMs, signal);
  const second = await once();
  return { ...second, detail: `${second.detail ?? ''} ${retryMark}${first.detail}`.trim() };
}
