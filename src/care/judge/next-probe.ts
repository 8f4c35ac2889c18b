/**
 * Decides when a backend is probed next, and how.
 *
 * The loop for each backend (probes overlap and are not awaited):
 *   arm():  clear the timer; next = nextProbe(health, {…, underWay: {pending, nowMs}}); set the timer to next.afterMs → begin(next.kind)
 *   begin:  pending = probeStarted(pending, kind, now); if it is a check or fresh, remember when; arm()
 *           prober.probe(kind) → pending = probeEnded(pending, kind); health = observe(health, probe, policy, pace); arm()
 *   and arm() after any other event (the open session ended).
 * A loop that awaits each probe leaves underWay out: afterMs then counts from now, and detection is slower.
 *
 * Probes that run in parallel:
 *   UP, open session          PING every E, check every C
 *   UP, no session            fresh every E, and connect if it is not answered within timeoutMs
 *   silent (misses > 0)       connect and PING every S, fresh as soon as none is pending, and again after timeoutMs
 *   silent, host accepts      the same, but connect every E, and one fresh at a time beside PINGs
 *   SUSPECT, never answered   fresh every E, connect as above
 *   SUSPECT, alive, but full checks fail: PING every E, fresh every E
 *   SUSPECT, untrusted or held down; DRAIN: PING every E, check every C/2 (S while it recovers)
 *   DOWN                      fresh every E (S while it recovers; E/2 while none is UP)
 * E, C, S: everyMs, checkEveryMs, suspectEveryMs, extended so that all backends together get at most about maxProbesPerSecond probes.
 */

import type { Pace } from '../settings.ts';
import type { BackendHealth, NextProbe } from './backend-health.ts';
import type { PendingProbes } from './pending-probes.ts';
import type { ProbeKind } from './probe.ts';

export interface NextProbeInput {
  readonly pace: Pace;
  /** A session that supports PING is open. */
  readonly heldSession: boolean;
  /** Milliseconds since the last full check (check or fresh) started; Infinity: none yet. */
  readonly sinceCheckMs: number;
  /** Number of backends of this daemon. */
  readonly backends: number;
  /** How many of them are not UP, including this one; default 1. */
  readonly unhealthy?: number;
  /** From 0 up to 1. */
  readonly random: () => number;
  /** Left out: no probe is pending. */
  readonly underWay?: { readonly pending: PendingProbes; readonly nowMs: number };
}

/** A kind of probe that runs beside others: its interval, and how many may be pending. */
interface Lane {
  readonly kind: ProbeKind;
  readonly everyMs: number;
  readonly most: number;
  /** Monotonic. */
  readonly notBeforeMs?: number;
}

/** A PING costs about 50 µs, a full check on a new TLS connection about ten times as much. */
const maxProbesPerSecond = 400;
const freshWeight = 4;

export function nextProbe(health: BackendHealth, input: NextProbeInput): NextProbe {
  const lanes = lanesOf(health, input);
  const due = lanes.flatMap((lane) => {
    const afterMs = dueInMs(lane, input);
    return afterMs === undefined ? [] : [{ kind: lane.kind, afterMs }];
  });
  const [first, ...others] = due;
  // All lanes are full: one of them ends within its own timeout, and the loop then asks again.
  if (first === undefined) return { kind: lanes[0]?.kind ?? 'fresh', afterMs: input.pace.timeoutMs + 2 * input.pace.checkTimeoutMs };
  return others.reduce((best, next) => (next.afterMs < best.afterMs ? next : best), first);
}

function lanesOf(health: BackendHealth, input: NextProbeInput): readonly Lane[] {
  const { everyMs, checkEveryMs, suspectEveryMs, risingEveryMs, downEveryMs } = stretched(input);
  const rising = health.rises > 0;
  const ping = (ms: number, most: number): readonly Lane[] => (input.heldSession ? [{ kind: 'ping', everyMs: ms, most }] : []);
  const check = (ms: number): Lane => ({ kind: input.heldSession ? 'check' : 'fresh', everyMs: ms, most: 1 });
  const fresh = (ms: number, most: number): Lane => ({ kind: 'fresh', everyMs: ms, most });
  if (health.state === 'DOWN') return [fresh(rising ? risingEveryMs : downEveryMs, 2)];
  if (health.misses > 0) {
    const again = fresh(input.underWay?.pending.fresh.open === 0 ? suspectEveryMs : input.pace.timeoutMs, 2);
    // If probes run one after another, use the one that detects everything.
    if (input.underWay === undefined) return [{ ...again, everyMs: suspectEveryMs }];
    // The host is alive, so its process is frozen or overloaded. More connections cannot tell which, and add to the load.
    if (health.accepts && health.acceptedBegunMs > health.aliveBegunMs)
      return [{ ...again, most: input.heldSession ? 1 : 2 }, { kind: 'connect', everyMs, most: 1 }, ...ping(suspectEveryMs, 3)];
    return [again, { kind: 'connect', everyMs: suspectEveryMs, most: 3 }, ...ping(suspectEveryMs, 3)];
  }
  if (health.state === 'DRAIN' || health.lastCheck === 'untrusted')
    return [...ping(everyMs, 2), check(rising ? risingEveryMs : checkEveryMs / 2)];
  if (health.lastCheck !== 'ok' && input.heldSession) return [...ping(everyMs, 2), fresh(everyMs, 1)];
  if (input.heldSession) return [...ping(everyMs, 2), check(checkEveryMs)];
  return [fresh(everyMs, 2), ...connectBeside(everyMs, input)];
}

/** A full check is pending for longer than timeoutMs: test whether the host is alive. */
function connectBeside(everyMs: number, { pace, underWay }: NextProbeInput): readonly Lane[] {
  if (underWay === undefined || underWay.pending.fresh.open === 0) return [];
  return [{ kind: 'connect', everyMs, most: 2, notBeforeMs: underWay.pending.fresh.lastBegunMs + pace.timeoutMs }];
}

/** undefined: the maximum number is pending. */
function dueInMs({ kind, everyMs, most, notBeforeMs }: Lane, { pace, sinceCheckMs, random, underWay }: NextProbeInput): number | undefined {
  const pauseMs = everyMs * (1 + pace.jitter * (2 * random() - 1));
  if (underWay === undefined) return kind === 'check' ? Math.max(0, pauseMs - sinceCheckMs) : pauseMs;
  const { open, lastBegunMs } = underWay.pending[kind];
  if (open >= most) return undefined;
  const agoMs = kind === 'check' ? sinceCheckMs : underWay.nowMs - lastBegunMs;
  return Math.max(0, pauseMs - agoMs, (notBeforeMs ?? underWay.nowMs) - underWay.nowMs);
}

function stretched({ pace, heldSession, backends, unhealthy = 1 }: NextProbeInput) {
  const eachMs = 1000 / maxProbesPerSecond;
  const everyMs = Math.max(pace.everyMs, backends * eachMs * (heldSession ? 1 : freshWeight));
  return {
    everyMs,
    checkEveryMs: pace.checkEveryMs * Math.max(1, everyMs / Math.max(1, pace.everyMs)),
    // Three probes in parallel, for a short time.
    suspectEveryMs: Math.max(pace.suspectEveryMs, 2 * unhealthy * eachMs),
    risingEveryMs: Math.max(pace.suspectEveryMs, unhealthy * eachMs),
    downEveryMs: Math.max(unhealthy >= backends ? pace.everyMs / 2 : pace.everyMs, backends * eachMs),
  };
}
