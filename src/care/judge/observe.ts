/**
 * Updates the health of a backend with a probe: states UP, SUSPECT, DRAIN, DOWN.
 *
 * A backend is silent while misses > 0: something was not answered since the process last answered a PING or a request. An accepted
 * connection does not count as an answer, because the kernel accepts it, not the process.
 *
 * probe                                 effect
 * ok (ping, check, fresh)               no longer silent; a successful full check (check, fresh) also sets lastCheck = ok
 * ok (connect)                          the host is alive: resets failed connections, but no other misses
 * draining                              DRAIN at once, from any state; not silent
 * untrusted                             SUSPECT at once, from any state; not silent
 * missed (ping), closed (open session)  a miss
 * missed (check)                        a miss, and lastCheck = unanswered; only the latter if PINGs were answered meanwhile
 * missed (fresh)                        the same, and a fresh miss: a full timeout of silence, which counts as fall - 1 misses
 * missed (connect), unreachable, closed (fresh)  a miss and a failed connection
 * refused                               DOWN at once
 *
 * state    becomes   if
 * any      DOWN      refused; or `fall` failed connections in a row; or 5 s of misses that count `fall`, including a fresh miss. At least 2
 *                    misses, so that one connection never decides: each connect is a new one, and one fresh miss alone counts too little.
 *                    Power off: 1 PING and 3 connects. Frozen: 5 s after the first miss, and after the last answer, even a late one.
 * UP       SUSPECT   a miss; or a full check without an answer. A missed PING is not enough if that happens often (flicker.ts)
 * SUSPECT  UP        not silent, and the last full check succeeded (and recovered, if it was DOWN or DRAIN before)
 * DRAIN    UP        recovered: `rise` consecutive successes, the first of them a full check
 * DOWN     UP        recovered; SUSPECT instead while it is held down
 * New backends are SUSPECT; the first successful full check is enough, also after DOWN.
 *
 * Ignored: silence while this process was paused, and silence or failures older than a success that started later.
 */

import type { HealthPolicy, Pace } from '../settings.ts';
import type { BackendHealth, BackendState } from './backend-health.ts';
import { flickers, learnSilence } from './flicker.ts';
import { holdAfterDown } from './hold-down.ts';
import { learnProbe } from './learn-probe.ts';
import type { Probe } from './probe.ts';
import { troubleOf, whyOf } from './state-reason.ts';

export type ObservePace = Pick<Pace, 'ownStallMs' | 'timeoutMs' | 'checkTimeoutMs'>;

/** A process whose kernel accepts connections may be this slow before they are cut: docs/decisions/0018-slow-is-not-frozen.md. */
const slowMs = 5000;

/** A backend that was never probed. */
export function newHealth(nowMs: number): BackendHealth {
  return {
    state: 'SUSPECT',
    sinceMs: nowMs,
    why: 'not checked yet',
    neverAnswered: true,
    trouble: 'none',
    misses: 0,
    failedConnects: 0,
    accepts: false,
    freshMisses: 0,
    lastCheck: 'never',
    mustRise: false,
    aliveBegunMs: Number.NEGATIVE_INFINITY,
    goodBegunMs: Number.NEGATIVE_INFINITY,
    acceptedBegunMs: Number.NEGATIVE_INFINITY,
    firstMissBegunMs: Number.NEGATIVE_INFINITY,
    lastMissBegunMs: Number.NEGATIVE_INFINITY,
    rises: 0,
    silencesMs: [],
    downsMs: [],
    heldUntilMs: Number.NEGATIVE_INFINITY,
    holdMs: 0,
  };
}

/** Returns the same object if the probe changes nothing. Times may repeat and jump; sinceMs never decreases. */
export function observe(health: BackendHealth, probe: Probe, policy: HealthPolicy, pace: ObservePace): BackendHealth {
  if (isVoid(health, probe, pace)) return health;
  const nowMs = Math.max(probe.endedMs, health.sinceMs);
  const learnt = learnProbe(health, probe);
  const facts = { ...learnt, silencesMs: learnSilence(health, learnt, nowMs, policy) };
  const state = nextState(health.state, facts, { probe, policy, nowMs });
  const risen = state === 'UP' ? { mustRise: false } : {};
  const next: BackendHealth = { ...facts, ...risen, state, trouble: troubleOf(state, facts) };
  if (state === health.state) return next.trouble === health.trouble ? next : { ...next, why: whyOf(state, next, probe, nowMs) };
  if (state === 'DOWN') {
    const fallen = downFacts(health, next, { probe, policy, nowMs });
    return { ...next, ...fallen, sinceMs: nowMs, why: whyOf(state, next, probe, nowMs) };
  }
  const damped =
    state === 'UP' && flickers(next, nowMs, policy)
      ? '; it often misses PINGs for a moment: stays UP until a connection or a full check fails'
      : '';
  return { ...next, sinceMs: nowMs, why: `${whyOf(state, next, probe, nowMs)}${damped}` };
}

interface Circumstances {
  readonly probe: Probe;
  readonly policy: HealthPolicy;
  readonly nowMs: number;
}

function isVoid(health: BackendHealth, { kind, result, startedMs, endedMs, ownDelayMs }: Probe, pace: ObservePace): boolean {
  if (result === 'ok') return false;
  const isFullCheck = kind === 'check' || kind === 'fresh';
  const allowedMs = pace.timeoutMs + (isFullCheck ? 2 * pace.checkTimeoutMs : 0);
  // A clock jump during the probe counts as a pause.
  if (result === 'missed' && Math.max(ownDelayMs, endedMs - startedMs - allowedMs) > pace.ownStallMs) return true;
  if (result === 'draining' || result === 'untrusted' || (result === 'missed' && isFullCheck)) return startedMs < health.goodBegunMs;
  return startedMs < (kind === 'connect' ? Math.max(health.aliveBegunMs, health.acceptedBegunMs) : health.aliveBegunMs);
}

function nextState(state: BackendState, facts: BackendHealth, { probe, policy, nowMs }: Circumstances): BackendState {
  if (probe.result === 'refused' || hasFallen(facts, { probe, policy, nowMs })) return 'DOWN';
  if (probe.result === 'draining') return 'DRAIN';
  if (probe.result === 'untrusted') return 'SUSPECT';
  const well = facts.misses === 0 && facts.lastCheck === 'ok';
  const risen = !facts.mustRise || facts.rises >= policy.rise;
  if (state === 'UP' && facts.lastCheck === 'ok' && facts.failedConnects === 0 && flickers(facts, nowMs, policy)) return 'UP';
  if (!well || !risen) return state === 'UP' ? 'SUSPECT' : state;
  return nowMs < facts.heldUntilMs ? 'SUSPECT' : 'UP';
}

function hasFallen(facts: BackendHealth, { probe, policy, nowMs }: Circumstances): boolean {
  const { misses, failedConnects, freshMisses } = facts;
  const fall = Math.max(2, policy.fall);
  if (failedConnects >= fall) return true;
  if (freshMisses === 0 || misses - freshMisses + freshMisses * (fall - 1) < fall) return false;
  return nowMs - Math.max(facts.firstMissBegunMs, probe.answeredMs ?? Number.NEGATIVE_INFINITY) >= slowMs;
}

/** A backend that fell for silence is not held down: if all are slow, a hold would overload the remaining ones. */
function downFacts(
  before: BackendHealth,
  { failedConnects }: BackendHealth,
  { probe, policy, nowMs }: Circumstances,
): Partial<BackendHealth> {
  const fellSilent = probe.result !== 'refused' && failedConnects < Math.max(2, policy.fall);
  const fallen = { lastCheck: 'unanswered', rises: 0 } as const;
  if (before.neverAnswered) return fallen;
  // After a real failure, the next missed PING counts at once.
  return { ...fallen, mustRise: true, ...(fellSilent ? {} : { silencesMs: [], ...holdAfterDown(before, nowMs, policy) }) };
}
