import { expect, test } from 'vitest';
import type { ProbeEvent } from '../probes/probe-event.ts';
import { liveBudgets } from './live-budgets.ts';

/** One write a second: `+` succeeds, `-` fails, a space is no attempt. */
function writes(pattern: string): readonly ProbeEvent[] {
  return [...pattern].flatMap((sign, second): ProbeEvent[] => {
    const times = { startedMs: second * 1000, endedMs: second * 1000 };
    return sign === ' ' ? [] : [{ kind: 'probe', probe: 'writes', from: 'outside', ...times, ok: sign === '+', detail: '#1 status 500' }];
  });
}

const judge = (budgets: Record<string, number>, events: readonly ProbeEvent[]) =>
  events.map(liveBudgets(new Map(Object.entries(budgets)))).at(-1);

test('liveBudgets: reports an outage while it lasts', () => {
  expect(judge({ writes: 3000 }, writes('++-----'))).toMatchObject({ budget: 'writes', measured: 4000, lastError: 'status 500' });
});

test.each([
  ['short gaps do not add up', { writes: 3000 }, '+--+--+--++', undefined],
  ['a client counts from its first success', { writes: 3000, 'writes-failures': 0 }, '-------+++', undefined],
  ['the budget of a place overrides the general one', { writes: 3000, 'writes@outside': 9000 }, '+------++', undefined],
  ['failures add up', { 'writes-failures': 1 }, '+-+-++', 'writes-failures'],
])('liveBudgets: %s', (_, budgets, pattern, exceeded) => {
  expect(judge(budgets, writes(pattern))?.budget).toBe(exceeded);
});

test.each([
  ['outside', undefined],
  ['w1', 'writes'],
])("liveBudgets: subtracts only a delay of the client's own process, even if it is reported late: %s", (from, exceeded) => {
  const delay: ProbeEvent = { kind: 'probe', probe: 'own delay', from, startedMs: 1100, endedMs: 9001, ok: false };
  expect(judge({ writes: 3000 }, writes('++       -+++').toSpliced(3, 0, delay))?.budget).toBe(exceeded);
});
