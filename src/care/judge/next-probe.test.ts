import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defaultPace as pace, defaultHealth as policy } from '../settings.ts';
import type { BackendHealth } from './backend-health.ts';
import { type NextProbeInput, nextProbe } from './next-probe.ts';
import { newHealth, observe } from './observe.ts';
import { noPendingProbes, type PendingProbes, probeEnded, probeStarted } from './pending-probes.ts';
import type { ProbeKind, ProbeResult } from './probe.ts';

function seen(...pending: readonly (readonly [ProbeKind, ProbeResult])[]): BackendHealth {
  return pending.reduce((health, [kind, result], index) => {
    const startedMs = index * 10 + 1;
    return observe(health, { kind, result, startedMs, endedMs: startedMs + 1, ownDelayMs: 0, detail: '' }, policy, pace);
  }, newHealth(0));
}
function ask(health: BackendHealth, more: Partial<NextProbeInput> & { readonly pending?: PendingProbes; readonly nowMs?: number } = {}) {
  const { pending = noPendingProbes, nowMs = 10_000, ...input } = more;
  return nextProbe(health, {
    pace,
    heldSession: true,
    sinceCheckMs: 100,
    backends: 3,
    random: () => 0.5,
    underWay: { pending, nowMs },
    ...input,
  });
}
const begun = (...kinds: readonly [ProbeKind, number][]): PendingProbes =>
  kinds.reduce((pending, [kind, at]) => probeStarted(pending, kind, at), noPendingProbes);
const healthy = seen(['fresh', 'ok']);

describe('nextProbe', () => {
  it('sends a healthy backend a PING every everyMs, from the start of the last one, and a check every checkEveryMs', () => {
    expect(ask(healthy, { pending: probeEnded(begun(['ping', 9_900]), 'ping') })).toEqual({ kind: 'ping', afterMs: 100 });
    expect(ask(healthy, { pending: begun(['ping', 9_990]), sinceCheckMs: 950 })).toEqual({ kind: 'check', afterMs: 50 });
  });

  it('varies each pause by the jitter, up and down', () => {
    const pending = begun(['ping', 10_000]);
    expect(ask(healthy, { pending, random: () => 0 }).afterMs).toBeCloseTo(180);
    expect(ask(healthy, { pending, random: () => 0.999 }).afterMs).toBeCloseTo(220, 0);
  });

  it('probes a new backend at once', () => {
    expect(ask(newHealth(0), { heldSession: false, sinceCheckMs: Number.POSITIVE_INFINITY })).toEqual({ kind: 'fresh', afterMs: 0 });
  });

  it('also connects if a check is not answered within timeoutMs and there is no session for a PING', () => {
    const pending = begun(['fresh', 9_900]);
    expect(ask(healthy, { pending, heldSession: false })).toEqual({ kind: 'connect', afterMs: 50 });
  });

  it('probes a silent backend with a fresh check and with connects every suspectEveryMs, at most three at once', () => {
    const silent = seen(['fresh', 'ok'], ['ping', 'missed']);
    expect(ask(silent, { heldSession: false })).toEqual({ kind: 'fresh', afterMs: 0 });
    expect(ask(silent, { heldSession: false, pending: begun(['fresh', 10_000]) })).toEqual({ kind: 'connect', afterMs: 0 });
    expect(ask(silent, { heldSession: false, pending: begun(['fresh', 10_000], ['connect', 10_000]) })).toEqual({
      kind: 'connect',
      afterMs: 50,
    });
    const full = begun(['fresh', 10_000], ['connect', 9_900], ['connect', 9_950], ['connect', 10_000]);
    expect(ask(silent, { heldSession: false, pending: full }).kind).toBe('fresh');
    expect(ask(silent, { heldSession: false, pending: full }).afterMs).toBeGreaterThanOrEqual(150);
  });

  it('spares a silent backend whose host accepts connections, until one fails', () => {
    const slow = [
      ['fresh', 'ok'],
      ['ping', 'missed'],
      ['connect', 'ok'],
    ] as const;
    const pending = probeEnded(
      begun(['fresh', 10_000], ['connect', 10_000], ['ping', 9_900], ['ping', 9_950], ['ping', 10_000]),
      'connect',
    );
    expect(ask(seen(...slow), { pending })).toEqual({ kind: 'connect', afterMs: 200 });
    // Without PINGs it takes two full checks to find a frozen process.
    expect(ask(seen(...slow), { pending, heldSession: false })).toEqual({ kind: 'fresh', afterMs: 150 });
    expect(ask(seen(...slow, ['connect', 'missed']), { pending })).toEqual({ kind: 'connect', afterMs: 50 });
  });

  it('sends a silent backend only a fresh check if probes cannot run in parallel', () => {
    const silent = seen(['fresh', 'ok'], ['ping', 'missed']);
    expect(nextProbe(silent, { pace, heldSession: true, sinceCheckMs: 0, backends: 3, random: () => 0.5 })).toEqual({
      kind: 'fresh',
      afterMs: 50,
    });
  });

  it('probes a DOWN backend every everyMs, sooner if none is UP, and soonest while it recovers', () => {
    const down = seen(['fresh', 'ok'], ['connect', 'refused']);
    const pending = probeEnded(begun(['fresh', 10_000]), 'fresh');
    expect(ask(down, { heldSession: false, pending })).toEqual({ kind: 'fresh', afterMs: 200 });
    expect(ask(down, { heldSession: false, pending, unhealthy: 3 })).toEqual({ kind: 'fresh', afterMs: 100 });
    const rising = seen(['fresh', 'ok'], ['connect', 'refused'], ['fresh', 'ok']);
    expect(ask(rising, { heldSession: false, pending })).toEqual({ kind: 'fresh', afterMs: 50 });
  });

  it.each([
    [3, true],
    [50, true],
    [200, true],
    [2000, true],
    [200, false],
  ])('needs at most about 500 probes a second for %i healthy backends (session: %s)', (backends, heldSession) => {
    let [pending, nowMs, count, checkMs] = [noPendingProbes, 10_000, 0, 10_000];
    while (nowMs < 110_000) {
      const next = ask(healthy, { pending, nowMs, backends, heldSession, sinceCheckMs: nowMs - checkMs });
      nowMs += Math.max(next.afterMs, 0.01);
      pending = probeEnded(probeStarted(pending, next.kind, nowMs), next.kind);
      if (next.kind === 'check') checkMs = nowMs;
      count += 1;
    }
    expect((count / 100) * backends).toBeLessThanOrEqual(500);
    expect(count).toBeGreaterThan(0);
  });

  it('for any health and any pending probes: a finite, non-negative pause, and a PING only with a held session', () => {
    const kind = fc.constantFrom<ProbeKind>('ping', 'check', 'connect', 'fresh');
    const result = fc.constantFrom<ProbeResult>('ok', 'draining', 'missed', 'refused', 'closed', 'unreachable', 'untrusted');
    const open = fc.array(fc.tuple(kind, fc.integer({ min: 0, max: 20_000 })), { maxLength: 8 });
    const input = fc.record({
      heldSession: fc.boolean(),
      sinceCheckMs: fc.oneof(fc.integer({ min: 0, max: 1e9 }), fc.constant(Number.POSITIVE_INFINITY)),
      backends: fc.integer({ min: 1, max: 5000 }),
      unhealthy: fc.integer({ min: 1, max: 5000 }),
    });
    fc.assert(
      fc.property(fc.array(fc.tuple(kind, result), { maxLength: 10 }), open, input, fc.boolean(), (pending, opened, more, overlap) => {
        const underWay = { pending: begun(...opened), nowMs: 10_000 };
        const bare = { pace, random: () => 0.5, ...more };
        const next = nextProbe(seen(...pending), overlap ? { ...bare, underWay } : bare);
        expect(Number.isFinite(next.afterMs) && next.afterMs >= 0).toBe(true);
        if (!more.heldSession) expect(['connect', 'fresh']).toContain(next.kind);
      }),
    );
  });
});
