/** Proves that work on a filled cluster violates no disruption budget, and changes nothing that is not trivet's. */

import { expect } from 'vitest';
import { type Difference, describeDifference, differences, type Inventory, readInventory } from '../../../src/lab/fill/inventory.ts';
import { openLabCluster } from '../../../src/lab/fill/lab-cluster.ts';
import { printedByTrivet, trivetOk, until } from '../on-lab.ts';
import { type WatchedBudgets, watchBudgets } from './watch-budgets.ts';

/** What a test does to hosts on purpose. */
export interface Losses {
  /** They are off, or lose power: their pods are lost. */
  readonly dead?: readonly string[];
  /** They leave the cluster, with the labels and taints of their Nodes. */
  readonly removed?: readonly string[];
  /** They get an empty disk. */
  readonly reinstalled?: readonly string[];
  /** NAMESPACE/NAME of objects that it deletes. */
  readonly deleted?: readonly string[];
}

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
  const before = await inventoryOf(lab);
  expect(
    before.items.map(({ name }) => name),
    `trivet lab fill --name ${lab}`,
  ).toContain('shop/web');
  const stop = await watchBudgets(lab, [...dead, ...reinstalled]);
  const start = printedByTrivet.length;
  await work().catch(async (error: unknown) => {
    await stop().catch(() => undefined);
    throw error;
  });
  const budgets = await stop();
  const printed = printedByTrivet.slice(start).join('\n');
  const found = differences(before, await inventoryOf(lab));
  const harmed = found.filter((difference) => !isAccepted(difference, losses, printed));
  const harm = [...harmed.map(describeDifference), ...budgets.violations];
  expect(harm, harm.join('; ')).toEqual([]);
  return { ...budgets, compared: before.items.length, accepted: found.map(describeDifference) };
}

function isAccepted({ kind, name, host = '', change }: Difference, losses: Losses, printed: string): boolean {
  const { dead = [], removed = [], reinstalled = [] } = losses;
  if (losses.deleted?.includes(name)) return true;
  if (change === 'unknown') return dead.includes(host);
  if (kind === 'label' || kind === 'taint') return removed.includes(host);
  if (kind === 'Pod' || kind === 'emptyDir') return dead.includes(host) || reinstalled.includes(host) || printed.includes(name);
  return reinstalled.includes(host);
}

/** Only the reading is repeated: an apiserver may still be starting. */
async function inventoryOf(lab: string): Promise<Inventory> {
  let inventory: Inventory = { hosts: [], items: [] };
  await until('the inventory can be read', 30, async () => {
    inventory = await readInventory(await openLabCluster(lab));
    return true;
  });
  return inventory;
}
