/** Finds each client's longest time without success around a fault, from one success to the next. */

import type { Attempt, Lane } from './lanes.ts';

export interface GapFigures {
  readonly probe: string;
  readonly from: string;
  readonly client: string | undefined;
  readonly gapMs: number;
  /** Time of the success before the gap; undefined if there was none. */
  readonly beginMs: number | undefined;
  /** Time of the success after the gap; undefined if there was none until the end of probing. */
  readonly endMs: number | undefined;
  /** Lines of these two successes. */
  readonly lines: readonly number[];
  /** The longest gap that ended before the fault; 0 without a fault. */
  readonly beforeMs: number;
  readonly attempts: number;
  /** Failed attempts, and those among them that were refused at once. */
  readonly failed: number;
  readonly refused: number;
  /** How often each reason was given, the most frequent first. */
  readonly reasons: readonly (readonly [reason: string, count: number])[];
}

interface Window {
  /** Gaps that ended before this time do not count; undefined: all count. */
  readonly faultMs: number | undefined;
  readonly untilMs: number;
}

/** A client without any attempt for this long before the end counts as not served. */
const silentMs = 2000;

/** The client must have made at least one attempt. */
export function judgeGap({ probe, from, client, attempts }: Lane, { faultMs, untilMs }: Window): GapFigures {
  const successes = attempts.filter(({ event }) => event.ok);
  const failures = attempts.filter(({ event }) => !event.ok);
  const startMs = attempts.reduce((first, { event }) => Math.min(first, event.startedMs), Number.POSITIVE_INFINITY);
  const lastMs = attempts.at(-1)?.event.endedMs ?? 0;
  const endMs = untilMs - lastMs > silentMs ? untilMs : lastMs;
  let longest: { readonly lengthMs: number; readonly before?: Attempt | undefined; readonly after?: Attempt | undefined } = { lengthMs: 0 };
  let beforeMs = 0;
  for (let index = 0; index <= successes.length; index++) {
    const before = successes[index - 1];
    const after = successes[index];
    const toMs = after?.event.endedMs ?? endMs;
    const lengthMs = toMs - (before?.event.endedMs ?? startMs);
    if (faultMs !== undefined && toMs < faultMs) beforeMs = Math.max(beforeMs, lengthMs);
    else if (lengthMs > longest.lengthMs) longest = { lengthMs, before, after };
  }
  return {
    probe,
    from,
    client,
    gapMs: longest.lengthMs,
    beginMs: longest.before?.event.endedMs,
    endMs: longest.after?.event.endedMs,
    lines: [longest.before?.line, longest.after?.line].filter((line) => line !== undefined),
    beforeMs,
    attempts: attempts.length,
    failed: failures.length,
    refused: failures.filter(({ event }) => /\b(ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|status \d+)\b/.test(event.detail ?? ''))
      .length,
    reasons: reasonsOf(failures),
  };
}

function reasonsOf(failures: readonly Attempt[]): GapFigures['reasons'] {
  const counts = new Map<string, number>();
  for (const { event } of failures) {
    const reason = (event.detail ?? 'no reason given').replace(/^(#\d+|w\d+) ?/, '') || 'no reason given';
    counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  return [...counts].toSorted(([, a], [, b]) => b - a).slice(0, 10);
}

/** Returns how long the probing process was delayed within a span, in milliseconds. `delays`: its `own delay` events in the same place. */
export function lateWithin(delays: readonly Pick<Attempt, 'event'>[], fromMs: number, toMs: number): number {
  return delays.reduce((sum, { event }) => sum + Math.max(0, Math.min(toMs, event.endedMs) - Math.max(fromMs, event.startedMs)), 0);
}
