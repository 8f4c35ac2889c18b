/** Updates the counters of a backend with one probe; observe() decides about its state. */

import type { BackendHealth } from './backend-health.ts';
import type { Probe } from './probe.ts';

/** `probe` must not be void. Leaves state, since and why unchanged. */
export function learnProbe(health: BackendHealth, probe: Probe): BackendHealth {
  const next = counted(health, probe);
  if (next.misses <= health.misses) return next;
  const { startedMs } = probe;
  return { ...next, firstMissBegunMs: health.misses === 0 ? startedMs : health.firstMissBegunMs, lastMissBegunMs: startedMs };
}

function counted(health: BackendHealth, probe: Probe): BackendHealth {
  const { kind, result, startedMs } = probe;
  const isFullCheck = kind === 'check' || kind === 'fresh';
  const aliveSince = startedMs < health.aliveBegunMs;
  const bad = { ...health, rises: 0, ...(isFullCheck && result !== 'refused' ? { lastCheck: 'unanswered' as const } : {}) };
  switch (result) {
    case 'ok':
      return kind === 'connect' ? accepted(health, startedMs) : answered(health, probe, 'ok');
    case 'draining':
    case 'untrusted':
      return { ...answered(health, probe, result), rises: 0, mustRise: health.mustRise || result === 'draining' };
    case 'missed':
      if (kind === 'connect') return { ...bad, accepts: false, misses: health.misses + 1, failedConnects: health.failedConnects + 1 };
      if (aliveSince) return bad;
      return { ...bad, misses: health.misses + 1, freshMisses: health.freshMisses + (kind === 'fresh' ? 1 : 0) };
    case 'closed':
      return { ...bad, misses: health.misses + 1, failedConnects: health.failedConnects + (kind === 'ping' || kind === 'check' ? 0 : 1) };
    case 'unreachable':
      return { ...bad, accepts: false, misses: health.misses + 1, failedConnects: health.failedConnects + 1 };
    case 'refused':
      return { ...bad, accepts: false, lastCheck: 'unanswered', misses: health.misses + 1 };
  }
}

function answered(health: BackendHealth, { kind, startedMs }: Probe, answer: 'ok' | 'draining' | 'untrusted'): BackendHealth {
  const isFullCheck = kind === 'check' || kind === 'fresh' || answer !== 'ok';
  const lastCheck = isFullCheck ? answer : health.lastCheck;
  return {
    ...accepted(health, startedMs),
    neverAnswered: health.neverAnswered && !isFullCheck,
    misses: 0,
    failedConnects: 0,
    freshMisses: 0,
    lastCheck,
    aliveBegunMs: Math.max(health.aliveBegunMs, startedMs),
    goodBegunMs: isFullCheck && answer === 'ok' ? Math.max(health.goodBegunMs, startedMs) : health.goodBegunMs,
    rises: lastCheck === 'ok' ? health.rises + 1 : 0,
  };
}

function accepted(health: BackendHealth, startedMs: number): BackendHealth {
  return {
    ...health,
    misses: health.misses - health.failedConnects,
    failedConnects: 0,
    accepts: true,
    acceptedBegunMs: Math.max(health.acceptedBegunMs, startedMs),
    rises: health.lastCheck === 'ok' ? health.rises + 1 : 0,
  };
}
