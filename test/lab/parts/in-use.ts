/** Proves that work on a filled cluster violates no disruption budget, and keeps the invariants. */

import { expect } from 'vitest';
import { printedByTrivet, trivetOk } from '../on-lab.ts';
import { checkInvariants, type Losses, observe } from './invariants.ts';
import { expectingLosses } from './under-invariants.ts';
import { type WatchedBudgets, watchBudgets } from './watch-budgets.ts';

export type { Losses };

export interface Compared extends WatchedBudgets {
  readonly compared: number;
  /** What was lost with a host, or destroyed after trivet had named it. */
  readonly accepted: readonly string[];
}

export function fill(lab: string): Promise<string> {
  return trivetOk('lab', 'fill', '--name', lab);
}

/** The API must serve before and after the work. A pod without a controller, or an emptyDir, may be gone only if trivet has named the pod. */
export async function harmingNothing(lab: string, work: () => Promise<unknown>, losses: Losses = {}): Promise<Compared> {
  const { dead = [], reinstalled = [] } = losses;
  const before = await observe(lab);
  const { items } = before.inventory;
  expect(
    items.map(({ name }) => name),
    `trivet lab fill --name ${lab}`,
  ).toContain('shop/web');
  const stop = await watchBudgets(lab, [...dead, ...reinstalled]);
  const start = printedByTrivet.length;
  await expectingLosses(lab, losses, work).catch(async (error: unknown) => {
    await stop().catch(() => undefined);
    throw error;
  });
  const budgets = await stop();
  const { violations, accepted } = await checkInvariants(lab, before, { ...losses, printed: printedByTrivet.slice(start).join('\n') });
  const harm = [...violations, ...budgets.violations];
  expect(harm, harm.join('; ')).toEqual([]);
  return { ...budgets, compared: items.length, accepted };
}
