import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HealthPolicy } from '../settings.ts';
import type { BackendHealth, BackendState } from './backend-health.ts';
import { newHealth, type ObservePace, observe } from './observe.ts';
import type { Probe, ProbeKind, ProbeResult } from './probe.ts';

const policy: HealthPolicy = { fall: 3, rise: 3, flapCount: 3, flapWindowMs: 60_000, holdDownMs: 5000, maxHoldDownMs: 60_000 };
const pace: ObservePace = { ownStallMs: 100, timeoutMs: 150, checkTimeoutMs: 1000 };

function probe(kind: ProbeKind, result: ProbeResult, startedMs: number, endedMs = startedMs + 1, ownDelayMs = 0): Probe {
  return { kind, result, startedMs, endedMs, ownDelayMs, detail: `${result} to ${kind}` };
}

/** Applies probes such as `ping missed`, one every 10 ms; `*`: this process was paused meanwhile. Returns the state after each. */
function walk(words: readonly string[], start = newHealth(0)): { states: BackendState[]; health: BackendHealth } {
  let health = start;
  const states = words.map((word, index) => {
    const [kind, result] = word.replace('*', '').split(' ');
    const startedMs = start.sinceMs + 10 * (index + 1);
    health = observe(health, probe(kindOf(kind), resultOf(result), startedMs, startedMs + 1, word.startsWith('*') ? 300 : 0), policy, pace);
    return health.state;
  });
  return { states, health };
}
const kinds: readonly ProbeKind[] = ['ping', 'check', 'connect', 'fresh'];
const results: readonly ProbeResult[] = ['ok', 'draining', 'missed', 'refused', 'closed', 'unreachable', 'untrusted'];
const kindOf = (word: string | undefined): ProbeKind => kinds.find((kind) => kind === word) ?? 'ping';
const resultOf = (word: string | undefined): ProbeResult => results.find((result) => result === word) ?? 'ok';
const up = walk(['fresh ok']).health;

describe('observe, from UP', () => {
  it.each<[string, readonly string[], readonly BackendState[]]>([
    ['stays UP while it answers', ['ping ok', 'check ok', 'connect ok'], ['UP', 'UP', 'UP']],
    ['is SUSPECT after a missed PING, and UP after the next answer', ['ping missed', 'ping ok'], ['SUSPECT', 'UP']],
    ['an accepted connection does not end SUSPECT', ['ping missed', 'connect ok', 'connect ok'], ['SUSPECT', 'SUSPECT', 'SUSPECT']],
    ['a refusal is DOWN at once', ['connect refused'], ['DOWN']],
    ['a closed session is only SUSPECT until the next check', ['ping closed', 'fresh ok'], ['SUSPECT', 'UP']],
    ['is DOWN once nothing listens', ['ping closed', 'connect refused'], ['SUSPECT', 'DOWN']],
    [
      'black hole: DOWN after the third failed connect',
      ['ping missed', 'connect missed', 'connect missed', 'ping missed', 'connect missed'],
      ['SUSPECT', 'SUSPECT', 'SUSPECT', 'SUSPECT', 'DOWN'],
    ],
    [
      'counts only consecutive failed connects',
      ['connect missed', 'connect missed', 'connect ok', 'connect missed', 'connect missed'],
      ['SUSPECT', 'SUSPECT', 'UP', 'SUSPECT', 'SUSPECT'],
    ],
    [
      'an unreachable host counts as a failed connect',
      ['connect unreachable', 'fresh unreachable', 'connect missed'],
      ['SUSPECT', 'SUSPECT', 'DOWN'],
    ],
    [
      'slow: only SUSPECT after a missed PING and a missed fresh check',
      ['ping missed', 'connect ok', 'fresh missed'],
      ['SUSPECT', 'SUSPECT', 'SUSPECT'],
    ],
    [
      'slow, and one lost connection: only SUSPECT',
      ['ping missed', 'fresh missed', 'connect missed', 'fresh missed'],
      ['SUSPECT', 'SUSPECT', 'SUSPECT', 'SUSPECT'],
    ],
    [
      'never DOWN because of a single connection',
      Array.from({ length: 9 }, () => 'ping missed'),
      Array.from({ length: 9 }, () => 'SUSPECT'),
    ],
    [
      'DRAIN at once, and PINGs do not end it',
      ['check draining', 'ping ok', 'ping ok', 'ping ok', 'ping ok'],
      ['DRAIN', 'DRAIN', 'DRAIN', 'DRAIN', 'DRAIN'],
    ],
    [
      'DRAIN ends after 3 successes that start with a full check',
      ['check draining', 'check ok', 'ping ok', 'ping ok'],
      ['DRAIN', 'DRAIN', 'DRAIN', 'UP'],
    ],
    ['DRAIN that stops listening is DOWN', ['check draining', 'ping closed', 'connect refused'], ['DRAIN', 'DRAIN', 'DOWN']],
    ['untrusted is SUSPECT until a check succeeds', ['fresh untrusted', 'ping ok', 'check ok'], ['SUSPECT', 'SUSPECT', 'UP']],
    ['ignores misses during a pause of this process', ['*ping missed', '*connect missed', '*fresh missed'], ['UP', 'UP', 'UP']],
    ['a refusal counts even after a pause', ['*connect refused'], ['DOWN']],
    [
      'DOWN ends after 3 successes that start with a full check',
      ['connect refused', 'connect ok', 'fresh ok', 'ping ok', 'ping ok'],
      ['DOWN', 'DOWN', 'DOWN', 'DOWN', 'UP'],
    ],
    [
      'a miss restarts the recovery',
      ['connect refused', 'fresh ok', 'fresh ok', 'ping missed', 'fresh ok', 'ping ok', 'ping ok'],
      ['DOWN', 'DOWN', 'DOWN', 'DOWN', 'DOWN', 'DOWN', 'UP'],
    ],
    [
      'a starting backend is DRAIN before UP',
      ['connect refused', 'fresh draining', 'fresh ok', 'ping ok', 'ping ok'],
      ['DOWN', 'DRAIN', 'DRAIN', 'DRAIN', 'UP'],
    ],
  ])('%s', (_, probes, states) => {
    expect(walk(probes, up).states).toEqual(states);
  });

  it('checks that hang while PINGs are answered: SUSPECT, and nothing is cut', () => {
    let health = observe(up, probe('ping', 'ok', 900), policy, pace);
    for (let at = 0; at < 20; at += 1) {
      health = observe(health, probe('ping', 'ok', 1000 + at * 1000), policy, pace);
      health = observe(health, probe('fresh', 'missed', 500 + at * 1000, 1500 + at * 1000), policy, pace);
    }
    expect(health).toMatchObject({ state: 'SUSPECT', trouble: 'soft', misses: 0 });
  });

  it('ignores silence that is older than an answer', () => {
    const answered = observe(up, probe('fresh', 'ok', 500), policy, pace);
    expect(observe(answered, probe('fresh', 'missed', 400, 1400), policy, pace)).toBe(answered);
    expect(observe(answered, probe('ping', 'missed', 450, 600), policy, pace)).toBe(answered);
    expect(observe(answered, probe('check', 'draining', 450, 600), policy, pace)).toBe(answered);
  });

  it('treats a clock jump during a probe as a pause', () => {
    expect(observe(up, probe('ping', 'missed', 100, 3_600_000), policy, pace)).toBe(up);
    expect(observe(up, probe('fresh', 'missed', 100, 3_600_000), policy, pace)).toBe(up);
  });
});

describe('observe, a new backend', () => {
  it.each<[string, readonly string[], readonly BackendState[]]>([
    ['is UP after the first successful full check', ['fresh ok'], ['UP']],
    ['also after it was DOWN', ['connect refused', 'connect refused', 'fresh ok'], ['DOWN', 'DOWN', 'UP']],
    ['is not UP after a PING or a connect', ['connect ok', 'ping ok'], ['SUSPECT', 'SUSPECT']],
    [
      'needs `rise` successes if its first answer was not ready',
      ['fresh draining', 'fresh ok', 'ping ok', 'ping ok'],
      ['DRAIN', 'DRAIN', 'DRAIN', 'UP'],
    ],
  ])('%s', (_, probes, states) => {
    expect(walk(probes).states).toEqual(states);
  });
});

describe('observe, flapping', () => {
  const rise = ['fresh ok', 'ping ok', 'ping ok'];
  const flap = (times: number, start: BackendHealth) =>
    walk(Array.from({ length: times }, () => ['connect refused', ...rise]).flat(), start);

  it('holds it down after the third DOWN within the window: SUSPECT instead of UP until the hold ends', () => {
    const { states, health } = flap(3, up);
    expect(states.filter((state) => state === 'UP')).toHaveLength(2);
    expect(health).toMatchObject({ state: 'SUSPECT', trouble: 'none', holdMs: 5000 });
    expect(health.why).toMatch(/held down for 5 s after going DOWN 3 times/);
    expect(observe(health, probe('ping', 'ok', health.heldUntilMs - 10), policy, pace).state).toBe('SUSPECT');
    expect(observe(health, probe('ping', 'ok', health.heldUntilMs), policy, pace).state).toBe('UP');
  });

  it('doubles the hold each time up to the maximum, and resets it after a quiet window', () => {
    let health = flap(3, up).health;
    for (const holdMs of [10_000, 20_000, 40_000, 60_000, 60_000]) {
      health = observe(health, probe('ping', 'ok', health.heldUntilMs), policy, pace);
      expect(health.state).toBe('UP');
      health = flap(1, health).health;
      expect(health).toMatchObject({ state: 'SUSPECT', holdMs });
    }
    health = observe(health, probe('ping', 'ok', health.heldUntilMs), policy, pace);
    health = observe(health, probe('connect', 'refused', health.heldUntilMs + 60_002), policy, pace);
    expect(health).toMatchObject({ state: 'DOWN', holdMs: 0 });
    expect(walk(rise, health).health.state).toBe('UP');
  });
});

describe('observe, a backend that flickers', () => {
  const flicker = ['ping missed', 'ping ok'];
  const often = walk([...flicker, ...flicker, ...flicker], up);

  it('is SUSPECT for each of the first 3 silences, and stays UP during the next ones', () => {
    expect(often.states).toEqual(['SUSPECT', 'UP', 'SUSPECT', 'UP', 'SUSPECT', 'UP']);
    expect(often.health.why).toContain('it often misses PINGs for a moment');
    const words = Array.from({ length: 20 }, () => ['ping missed', 'ping missed', 'connect ok', 'ping ok']).flat();
    expect(new Set(walk(words, often.health).states)).toEqual(new Set(['UP']));
  });

  it.each<[string, readonly string[], readonly BackendState[]]>([
    [
      'power off: SUSPECT after the first failed connect, DOWN after the third',
      ['ping missed', 'connect missed', 'connect missed', 'ping missed', 'connect missed'],
      ['UP', 'SUSPECT', 'SUSPECT', 'SUSPECT', 'DOWN'],
    ],
    ['frozen: SUSPECT after a missed fresh check', ['ping missed', 'connect ok', 'fresh missed'], ['UP', 'UP', 'SUSPECT']],
    ['a refusal is DOWN at once', ['connect refused'], ['DOWN']],
    ['not ready is DRAIN at once', ['check draining'], ['DRAIN']],
  ])('%s', (_, words, states) => {
    expect(walk(words, often.health).states).toEqual(states);
  });

  it('a missed PING counts again after a quiet minute, and after a real failure', () => {
    const later = observe(often.health, probe('ping', 'ok', 61_000), policy, pace);
    expect(observe(later, probe('ping', 'missed', 61_100), policy, pace).state).toBe('SUSPECT');
    const failed = walk(['connect refused', 'fresh ok', 'ping ok', 'ping ok', 'ping missed'], often.health);
    expect(failed.states.slice(-2)).toEqual(['UP', 'SUSPECT']);
  });
});

describe('observe, a slow backend', () => {
  /** Silent from `fromMs` on: a PING, then fresh questions of a second each, until it is DOWN; gives how long that took. */
  const silence = (start: BackendHealth, fromMs: number) => {
    let health = observe(start, probe('ping', 'ok', fromMs), policy, pace);
    health = observe(health, probe('ping', 'missed', fromMs + 50, fromMs + 200), policy, pace);
    let atMs = fromMs + 200;
    while (health.state !== 'DOWN') {
      atMs += 1000;
      health = observe(health, probe('fresh', 'missed', atMs - 1000, atMs), policy, pace);
    }
    return { health, tookMs: atMs - fromMs };
  };
  const back = (health: BackendHealth, afterMs: number) =>
    [0, 1, 2].reduce((one, nth) => observe(one, probe('fresh', 'ok', health.sinceMs + afterMs + nth), policy, pace), health);

  it('is DOWN after 5 s of silence, each time, and is never held down for it', () => {
    let [health, atMs] = [up, 1000];
    const took = [1, 2, 3, 4].map(() => {
      const fallen = silence(health, atMs);
      health = back(fallen.health, 3000);
      expect(health).toMatchObject({ state: 'UP', holdMs: 0 });
      atMs = health.sinceMs + 5000;
      return fallen.tookMs;
    });
    expect(took).toEqual([5200, 5200, 5200, 5200]);
  });

  it('is not DOWN while it answers late, and 5 s after its last answer', () => {
    let health = up;
    const states = Array.from({ length: 16 }, (_, second) => {
      const answeredMs = 1000 * Math.min(second + 1, 10);
      for (const kind of ['ping', 'fresh'] as const)
        health = observe(health, { ...probe(kind, 'missed', 1000 * second + 900, 1000 * second + 1000), answeredMs }, policy, pace);
      return health.state;
    });
    expect(states.indexOf('DOWN') + 1).toBe(15);
  });

  it('one that accepts no connections is DOWN without delay', () => {
    const slow = back(silence(up, 1000).health, 3000);
    const words = ['ping missed', 'connect missed', 'connect missed', 'connect missed'];
    expect(walk(words, slow).states).toEqual(['SUSPECT', 'SUSPECT', 'SUSPECT', 'DOWN']);
  });
});

describe('observe, for any sequence of probes', () => {
  const anyLook = fc.record({
    kind: fc.constantFrom(...kinds),
    result: fc.constantFrom(...results),
    // Mostly small steps; sometimes the same time again, or a pause of hours.
    stepMs: fc.oneof(
      { weight: 8, arbitrary: fc.integer({ min: 0, max: 400 }) },
      { weight: 1, arbitrary: fc.integer({ min: 0, max: 1e8 }) },
    ),
    lastedMs: fc.oneof(
      { weight: 8, arbitrary: fc.integer({ min: 0, max: 1150 }) },
      { weight: 1, arbitrary: fc.integer({ min: 0, max: 1e8 }) },
    ),
    ownDelayMs: fc.constantFrom(0, 0, 0, 0, 100, 101, 3000),
  });
  const anyPolicy = fc.record({
    fall: fc.integer({ min: 1, max: 6 }),
    rise: fc.integer({ min: 1, max: 6 }),
    flapCount: fc.integer({ min: 2, max: 4 }),
    flapWindowMs: fc.constant(60_000),
    holdDownMs: fc.constant(5000),
    maxHoldDownMs: fc.constant(60_000),
  });
  type Step = { readonly before: BackendHealth; readonly probe: Probe; readonly after: BackendHealth };
  const steps = (
    recipe: readonly { kind: ProbeKind; result: ProbeResult; stepMs: number; lastedMs: number; ownDelayMs: number }[],
    by: HealthPolicy,
  ) => {
    let [health, endedMs] = [newHealth(0), 0];
    return recipe.map(({ kind, result, stepMs, lastedMs, ownDelayMs }): Step => {
      endedMs += stepMs;
      const before = health;
      const seen = probe(kind, result, Math.max(0, endedMs - lastedMs), endedMs, ownDelayMs);
      health = observe(before, seen, by, pace);
      return { before, probe: seen, after: health };
    });
  };
  const always = (holds: (step: Step, index: number, all: readonly Step[], by: HealthPolicy) => void): void => {
    fc.assert(
      fc.property(fc.array(anyLook, { minLength: 1, maxLength: 60 }), anyPolicy, (recipe, by) => {
        const all = steps(recipe, by);
        all.forEach((step, index) => {
          holds(step, index, all, by);
        });
      }),
      { numRuns: 500 },
    );
  };

  it('is DOWN only after a refusal, or two misses on two connections since the last answer', () => {
    always(({ before, probe: last, after }, index, all) => {
      if (before.state === 'DOWN' || after.state !== 'DOWN' || last.result === 'refused') return;
      const answeredAt = all.slice(0, index).findLastIndex(({ before: was, probe: { kind, result }, after: is }) => {
        if (was === is) return false;
        return result === 'draining' || result === 'untrusted' || (result === 'ok' && kind !== 'connect');
      });
      const misses = all.slice(answeredAt + 1, index + 1).filter(({ before: was, after: is }) => was !== is && is.misses > was.misses);
      expect(misses.length).toBeGreaterThanOrEqual(2);
      // All PINGs and checks share one connection; each connect and each fresh check uses a new one.
      const own = misses.filter(({ probe: { kind } }) => kind === 'connect' || kind === 'fresh' || last.result === 'unreachable');
      expect(own.length).toBeGreaterThanOrEqual(1);
    });
  });

  it('is never DOWN because of silence during a pause or a clock jump', () => {
    always(({ before, probe: { result, ownDelayMs, startedMs, endedMs }, after }) => {
      if (result === 'missed' && (ownDelayMs > 100 || endedMs - startedMs > 2250)) expect(after).toBe(before);
    });
  });

  it('is never DOWN while one of any fall - 1 consecutive probes is answered, unless refused (a fresh miss counts as fall - 1)', () => {
    const quiet = fc.array(
      fc.record({ kind: fc.constantFrom(...kinds), result: fc.constantFrom(...results.filter((one) => one !== 'refused')) }),
      {
        maxLength: 60,
      },
    );
    fc.assert(
      fc.property(quiet, fc.integer({ min: 2, max: 6 }), (recipe, fall) => {
        let [health, sinceGood] = [up, 0];
        recipe.forEach(({ kind, result }, index) => {
          const good = sinceGood >= fall - 2 || (fall > 3 && kind === 'fresh' && result === 'missed');
          sinceGood = good ? 0 : sinceGood + 1;
          const at = 1000 * (index + 1);
          health = observe(health, good ? probe('fresh', 'ok', at) : probe(kind, result, at), { ...policy, fall }, pace);
          expect(health.state).not.toBe('DOWN');
        });
      }),
    );
  });

  it('is not UP before a hold ends; after DOWN or DRAIN it needs `rise` successes that include a full check', () => {
    always(({ before, probe: { endedMs }, after }, index, all, by) => {
      if (after.state !== 'UP' || before.state === 'UP') return;
      expect(Math.max(endedMs, before.sinceMs)).toBeGreaterThanOrEqual(after.heldUntilMs);
      if (!before.mustRise) return;
      const counted = all.slice(0, index + 1).filter((step) => step.before !== step.after);
      const row = counted.slice(counted.length - by.rise);
      expect(row.every(({ probe: { result } }) => result === 'ok')).toBe(true);
      expect(after.rises).toBeGreaterThanOrEqual(by.rise);
      expect(after.lastCheck).toBe('ok');
    });
  });

  it('keeps its values consistent: time never decreases, lists stay bounded, trouble matches the state', () => {
    always(({ before, after }, _index, _all, by) => {
      expect(after.sinceMs).toBeGreaterThanOrEqual(before.sinceMs);
      if (after.state === before.state) expect(after.sinceMs).toBe(before.sinceMs);
      expect(after.downsMs.length).toBeLessThanOrEqual(100);
      expect(after.misses).toBeGreaterThanOrEqual(after.failedConnects + after.freshMisses);
      expect(after.failedConnects).toBeGreaterThanOrEqual(0);
      expect(after.trouble === 'none').toBe(
        after.state === 'UP' || (after.state === 'SUSPECT' && after.misses === 0 && ['ok', 'never'].includes(after.lastCheck)),
      );
      expect(after.silencesMs.length).toBeLessThanOrEqual(by.flapCount);
      if (after.state === 'UP') expect(after).toMatchObject({ failedConnects: 0, lastCheck: 'ok', mustRise: false, neverAnswered: false });
      if (after.state === 'UP' && after.silencesMs.length < by.flapCount) expect(after.misses).toBe(0);
    });
  });

  it('is deterministic, and one fresh success is enough for UP', () => {
    fc.assert(
      fc.property(fc.array(anyLook, { maxLength: 60 }), anyPolicy, (recipe, by) => {
        expect(steps(recipe, by)).toEqual(steps(recipe, by));
      }),
    );
    expect(up.state).toBe('UP');
  });
});
