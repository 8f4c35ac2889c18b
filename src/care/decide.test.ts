import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { addressText } from './address.ts';
import { cutOf, decideTable, type PoolMember } from './decide.ts';
import type { BackendHealth } from './judge/backend-health.ts';
import { newHealth, observe } from './judge/observe.ts';
import { defaultHealth, defaultPace } from './settings.ts';

const base = { ...newHealth(0), neverAnswered: false } satisfies BackendHealth;
const up: BackendHealth = { ...base, state: 'UP', lastCheck: 'ok', aliveBegunMs: 120 };
const silent: BackendHealth = { ...base, state: 'SUSPECT', lastCheck: 'ok', trouble: 'hard', misses: 1 };
const hung: BackendHealth = { ...base, state: 'SUSPECT', lastCheck: 'unanswered', trouble: 'soft' };
const held: BackendHealth = { ...base, state: 'SUSPECT', lastCheck: 'ok', mustRise: true, heldUntilMs: 5000 };
const untrusted: BackendHealth = { ...base, state: 'SUSPECT', lastCheck: 'untrusted', trouble: 'untrusted' };
const drain: BackendHealth = { ...base, state: 'DRAIN', lastCheck: 'draining', trouble: 'soft', mustRise: true };
const missed = { firstMissBegunMs: 100, lastMissBegunMs: 130 };
const down: BackendHealth = { ...base, ...missed, state: 'DOWN', lastCheck: 'unanswered', trouble: 'hard', misses: 4, mustRise: true };
/** DOWN, although its kernel accepts connections. */
const frozen: BackendHealth = { ...down, trouble: 'soft', accepts: true };
const neverAnswered = newHealth(0);

function pool(healths: readonly BackendHealth[], localIndex?: number): readonly PoolMember[] {
  return healths.map((health, index) => ({
    address: { ip: `10.0.0.${index + 1}`, family: 4, port: 6443 },
    health,
    local: index === localIndex,
  }));
}
function weights(healths: readonly BackendHealth[], localIndex?: number, preferLocal = true): string {
  const table = decideTable(pool(healths, localIndex), { preferLocal });
  return `${table.kind} ${table.targets.map(({ address, weight }) => `${address.ip.slice(7)}:${weight}`).join(' ')}`.trim();
}

describe('decideTable', () => {
  it.each([
    ['all UP', [up, up, up], undefined, 'serve 1:1 2:1 3:1'],
    ['SUSPECT and DRAIN keep their connections, DOWN is removed', [up, silent, drain, down], undefined, 'serve 1:1 2:0 3:0'],
    ['only the local one while it is UP', [up, up, silent], 1, 'serve 1:0 2:1 3:0'],
    ['all others while the local one is not UP', [up, silent, up], 1, 'serve 1:1 2:0 3:1'],
    ['all silent: perhaps this node’s own network', [silent, silent, silent], undefined, 'serve 1:1 2:1 3:1'],
    ['none UP: held down before silent', [held, silent, down], undefined, 'serve 1:1 2:0'],
    ['none UP: silent and hanging before DRAIN', [silent, drain, hung], undefined, 'serve 1:1 2:0 3:1'],
    ['none UP: DRAIN before not yet reached', [drain, neverAnswered], undefined, 'serve 1:1 2:0'],
    ['all not ready', [drain, drain, down], undefined, 'serve 1:1 2:1'],
    ['none reached yet', [neverAnswered, neverAnswered], undefined, 'serve 1:1 2:1'],
    ['an untrusted one only as the last resort', [untrusted, neverAnswered], undefined, 'serve 1:0 2:1'],
    ['all untrusted', [untrusted, untrusted, down], undefined, 'serve 1:1 2:1'],
    ['all DOWN', [down, down], undefined, 'reject'],
    ['all DOWN, some only frozen: used instead of a refusal', [down, frozen, frozen], undefined, 'serve 2:1 3:1'],
    ['no frozen one while another is left', [frozen, silent], undefined, 'serve 2:1'],
    ['no members', [], undefined, 'reject'],
  ] as const)('%s', (_, healths, localIndex, expected) => {
    expect(weights(healths, localIndex)).toBe(expected);
  });

  it('spreads over all UP ones if the local one is not preferred', () => {
    expect(weights([up, up], 0, false)).toBe('serve 1:1 2:1');
  });

  it('an overloaded host, on which all backends miss PINGs at once, changes the table only at first', () => {
    let healths: readonly BackendHealth[] = [up, up, up];
    let [atMs, changes, text] = [1000, 0, weights(healths)];
    const look = (result: 'ok' | 'missed') => {
      for (const index of healths.keys()) {
        atMs += 20;
        const probe = { kind: 'ping', result, startedMs: atMs - 10, endedMs: atMs, ownDelayMs: 0, detail: '' } as const;
        healths = healths.map((health, at) => (at === index ? observe(health, probe, defaultHealth, defaultPace) : health));
        if (weights(healths) !== text) changes += 1;
        text = weights(healths);
      }
    };
    const rounds = (count: number) => {
      changes = 0;
      for (let round = 0; round < count; round += 1) {
        look('missed');
        look('ok');
      }
      return changes;
    };
    expect(rounds(3)).toBeGreaterThan(3);
    expect(rounds(200)).toBe(0);
  });

  const notFrozen = fc.constantFrom(up, silent, hung, held, untrusted, drain, down, neverAnswered);
  const anyHealth = fc.constantFrom(up, silent, hung, held, untrusted, drain, down, frozen, neverAnswered);

  it('for any pool: serve has a target; rejects only if all are DOWN and none is only frozen; contains each other backend once', () => {
    fc.assert(
      fc.property(fc.array(anyHealth, { maxLength: 12 }), fc.nat(12), fc.boolean(), (healths, localIndex, preferLocal) => {
        const members = pool(healths, localIndex);
        const table = decideTable(members, { preferLocal });
        const notDown = members.filter(({ health }) => health.state !== 'DOWN');
        const alive = notDown.length > 0 ? notDown : members.filter(({ health }) => health.accepts);
        expect(table.kind).toBe(alive.length === 0 ? 'reject' : 'serve');
        expect(table.targets.map(({ address }) => address)).toEqual(alive.map(({ address }) => address));
        if (table.kind === 'serve') expect(table.targets.some(({ weight }) => weight > 0)).toBe(true);
        const served = table.targets.filter(({ weight }) => weight > 0).map(({ address }) => address);
        const servedStates = alive.filter(({ address }) => served.includes(address)).map(({ health }) => health.state);
        if (healths.includes(up)) expect(new Set(servedStates)).toEqual(new Set(['UP']));
        expect(decideTable(members, { preferLocal })).toEqual(table);
      }),
    );
  });

  it('cutOf: never backends in the table, and none twice', () => {
    const keeps = (members: readonly PoolMember[]) => decideTable(members, { preferLocal: true }).targets.map(({ address }) => address);
    expect(cutOf(pool([up, up]), pool([frozen, up]))).toEqual([{ ip: '10.0.0.1', family: 4, port: 6443 }]);
    expect(cutOf(pool([up, up]), pool([frozen, frozen]))).toEqual([]);
    expect(cutOf(pool([frozen, frozen]), pool([frozen, up]))).toEqual([{ ip: '10.0.0.1', family: 4, port: 6443 }]);
    expect(cutOf(pool([down, frozen]), pool([down, down]))).toEqual([]);
    const some = fc.array(anyHealth, { minLength: 4, maxLength: 4 });
    fc.assert(
      fc.property(some, some, (was, is) => {
        const [before, after] = [pool(was), pool(is)];
        const cut = cutOf(before, after);
        for (const address of cut)
          expect([...keeps(after), address]).toHaveLength(new Set([...keeps(after), address].map(addressText)).size);
        expect(cutOf(after, after)).toEqual([]);
      }),
    );
  });

  it('cutOf: exactly the backends that are now DOWN beside one that is UP, or have left', () => {
    const some = fc.array(fc.option(notFrozen, { nil: undefined }), { minLength: 8, maxLength: 8 });
    const from = (healths: readonly (BackendHealth | undefined)[]): readonly PoolMember[] =>
      pool(healths.map((health) => health ?? down)).filter((_, index) => healths[index] !== undefined);
    fc.assert(
      fc.property(some, some, (was, is) => {
        const cut = new Set(cutOf(from(was), from(is)).map(addressText));
        for (let index = 0; index < 8; index += 1) {
          const [before, after] = [was[index]?.state, is[index]?.state];
          const expected =
            after === undefined ? before !== undefined : after === 'DOWN' && is.includes(up) && !(before === 'DOWN' && was.includes(up));
          expect(cut.has(`10.0.0.${index + 1}:6443`)).toBe(expected);
        }
      }),
    );
  });
});
