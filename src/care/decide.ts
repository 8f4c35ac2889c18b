/**
 * Decides from the health of all backends which of them get connections, and whose connections are cut.
 *
 * Some UP:      they get new connections (only the local one, if preferred). SUSPECT and DRAIN keep theirs, weight 0.
 * None UP:      the best that are not DOWN get new connections, the others have weight 0, in this order:
 *   1. held down after flapping, but healthy
 *   2. SUSPECT for another reason: silent for a moment (perhaps because of this node's own network), or requests fail
 *   3. DRAIN: answers that it is not ready
 *   4. not reached yet
 *   5. SUSPECT because of its certificate: clients verify it themselves
 * All DOWN:     those that still accept connections, if any. When all fail at once, an overloaded host is the likely reason, and
 *               waiting is better than a refusal. Otherwise reject.
 * In all other cases DOWN backends are not in the table. Their connections are cut while another backend is UP.
 */

import { type Address, addressText } from './address.ts';
import type { Table } from './dataplane/dataplane.ts';
import type { BackendHealth } from './judge/backend-health.ts';

export interface PoolMember {
  readonly address: Address;
  readonly health: BackendHealth;
  /** It runs on this host. */
  readonly local: boolean;
}

/** serve always has a target of weight 1; reject has no targets. Targets keep the order of the pool. */
export function decideTable(pool: readonly PoolMember[], { preferLocal }: { readonly preferLocal: boolean }): Table {
  const alive = kept(pool);
  if (alive.length === 0) return { kind: 'reject', targets: [] };
  const best = Math.min(...alive.map(({ health }) => rank(health)));
  const chosen = alive.filter(({ health }) => rank(health) === best);
  const own = preferLocal ? chosen.filter(({ local, health }) => local && health.state === 'UP') : [];
  const served = new Set(own.length > 0 ? own : chosen);
  return { kind: 'serve', targets: alive.map((member) => ({ address: member.address, weight: served.has(member) ? 1 : 0 })) };
}

/** The backends in the table. */
function kept(pool: readonly PoolMember[]): readonly PoolMember[] {
  const alive = pool.filter(({ health }) => health.state !== 'DOWN');
  return alive.length > 0 ? alive : pool.filter(({ health }) => health.trouble === 'soft');
}

/** Backends whose established connections must be cut between two states of the pool: those that are now lost, or no longer members. */
export function cutOf(before: readonly PoolMember[], after: readonly PoolMember[]): readonly Address[] {
  const lostBefore = textsOf(lost(before));
  const members = textsOf(after);
  const fallen = lost(after).filter(({ address }) => !lostBefore.has(addressText(address)));
  const left = before.filter(({ address }) => !members.has(addressText(address)));
  return [...fallen, ...left].map(({ address }) => address);
}

/**
 * The backends that fail while another one answers. Without that proof, this host's own network may have paused: then they go DOWN one after
 * another, return one after another, and their connections would have survived.
 */
function lost(pool: readonly PoolMember[]): readonly PoolMember[] {
  const up = pool.filter(({ health }) => health.state === 'UP').map(({ health }) => health);
  return pool.filter(
    ({ health: { state, firstMissBegunMs, lastMissBegunMs } }) =>
      state === 'DOWN' && up.some(({ sinceMs, aliveBegunMs }) => sinceMs <= lastMissBegunMs && aliveBegunMs > firstMissBegunMs),
  );
}

function textsOf(pool: readonly PoolMember[]): ReadonlySet<string> {
  return new Set(pool.map(({ address }) => addressText(address)));
}

function rank({ state, neverAnswered, lastCheck, misses, trouble }: BackendHealth): number {
  if (state === 'UP') return 0;
  if (state === 'DOWN') return 6;
  if (state === 'DRAIN') return 3;
  if (trouble === 'untrusted') return 5;
  if (neverAnswered) return 4;
  return lastCheck === 'ok' && misses === 0 ? 1 : 2;
}
