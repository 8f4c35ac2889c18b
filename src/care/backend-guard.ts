/** Probes one backend while it is a member, and tracks its health. */

import type { Address } from './address.ts';
import type { BackendHealth } from './judge/backend-health.ts';
import { nextProbe } from './judge/next-probe.ts';
import { newHealth, observe } from './judge/observe.ts';
import { noPendingProbes, probeEnded, probeStarted } from './judge/pending-probes.ts';
import type { Probe, ProbeKind, ProbeResult } from './judge/probe.ts';
import type { Prober } from './probe/prober.ts';
import type { HealthPolicy, Pace } from './settings.ts';

export interface BackendGuard {
  readonly address: Address;
  readonly health: () => BackendHealth;
  readonly history: () => ProbeHistory;
  readonly close: () => void;
}

/** Counted since the guard started. */
export interface ProbeHistory {
  readonly transitions: number;
  readonly results: Readonly<Record<ProbeResult, number>>;
  readonly answers: { readonly count: number; readonly seconds: number };
  readonly lastProbe: Probe | undefined;
}

export interface GuardInput {
  readonly address: Address;
  readonly prober: Prober;
  readonly pace: Pace;
  readonly policy: HealthPolicy;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  readonly random: () => number;
  /** The number of backends, and how many of them are not UP. */
  readonly crowd: () => { readonly backends: number; readonly unhealthy: number };
  /** Called after each probe; `before` and `after` are the same object if nothing changed. */
  readonly onProbe: (probe: Probe, before: BackendHealth, after: BackendHealth) => void;
}

/** Starts at once. */
export function guardBackend({ address, prober, pace, policy, now, random, crowd, onProbe }: GuardInput): BackendGuard {
  let health = newHealth(now());
  let underWay = noPendingProbes;
  let checkBegunMs = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | undefined;
  let closed = false;
  const results = { ok: 0, draining: 0, missed: 0, refused: 0, closed: 0, unreachable: 0, untrusted: 0 };
  let history: ProbeHistory = { transitions: 0, results, answers: { count: 0, seconds: 0 }, lastProbe: undefined };

  const take = (probe: Probe): void => {
    const before = health;
    health = observe(before, probe, policy, pace);
    history = withProbe(history, probe, before.state !== health.state);
    onProbe(probe, before, health);
  };
  const begin = (kind: ProbeKind): void => {
    underWay = probeStarted(underWay, kind, now());
    if (kind === 'check' || kind === 'fresh') checkBegunMs = now();
    const { backends, unhealthy } = crowd();
    // An apiserver that lost etcd still answers /readyz without etcd, but serves no requests. Accept that only if no backend is better.
    void prober.probe(kind, health.mustRise && unhealthy < backends).then((probe) => {
      if (closed) return;
      underWay = probeEnded(underWay, kind);
      take(probe);
      arm();
    });
    arm();
  };
  const arm = (): void => {
    clearTimeout(timer);
    if (closed) return;
    const nowMs = now();
    const heldSession = prober.held;
    const sinceCheckMs = nowMs - checkBegunMs;
    const next = nextProbe(health, { pace, heldSession, sinceCheckMs, ...crowd(), random, underWay: { pending: underWay, nowMs } });
    const isCalm = heldSession && health.state === 'UP' && health.misses === 0;
    timer = setTimeout(begin, isCalm ? onTheBeat(nowMs, next.afterMs, pace) : next.afterMs, next.kind);
  };
  prober.onClosed((event) => {
    if (closed) return;
    if (event.kind === 'closed') take(event.probe);
    // Probe at once, but not in a loop if the server closes every connection after its answer.
    if (event.kind === 'leaving' && now() - checkBegunMs > pace.suspectEveryMs) begin('fresh');
    else arm();
  });
  arm();
  return {
    address,
    health: () => health,
    history: () => history,
    close: () => {
      closed = true;
      clearTimeout(timer);
      prober.close();
    },
  };
}

/**
 * Moves a probe to the nearest moment that all backends share: waking the process costs more than a PING. The process id keeps hosts that
 * share a clock apart.
 */
function onTheBeat(nowMs: number, afterMs: number, { everyMs, checkEveryMs }: Pace): number {
  const beatMs = Math.min(everyMs, checkEveryMs);
  const ownMs = nowMs + process.pid;
  return Math.max(0, Math.round((ownMs + afterMs) / beatMs) * beatMs - ownMs);
}

function withProbe(history: ProbeHistory, probe: Probe, changed: boolean): ProbeHistory {
  const { count, seconds } = history.answers;
  const answered = probe.result === 'ok';
  return {
    transitions: history.transitions + (changed ? 1 : 0),
    results: { ...history.results, [probe.result]: history.results[probe.result] + 1 },
    answers: answered ? { count: count + 1, seconds: seconds + (probe.endedMs - probe.startedMs) / 1000 } : history.answers,
    lastProbe: probe,
  };
}
