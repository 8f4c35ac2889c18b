/** Locks a cluster for a drill: on every control-plane node, as the fault breaks the locks of its victims. */

import { type Lock, type LockInput, lockHosts } from '../../engine/lock.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Connect } from '../../model/connection.ts';
import type { Failure } from '../../model/failure.ts';

export interface DrillLock {
  /** Settles when only victims hold the lock, so that a second operator could start. Never settles if all nodes are victims. */
  readonly lost: (victims: readonly string[]) => Promise<Failure>;
  readonly release: () => Promise<void>;
}

export interface DrillLockInput {
  readonly cluster: Cluster;
  readonly connect: Connect;
  /** user@computer */
  readonly operator: string;
  readonly signal: AbortSignal;
}

/**
 * Throws LOCKED with the holder: another drill, or trivet up. Any remaining lock keeps a second operator out.
 */
export async function lockForDrill(
  { cluster, connect, operator, signal }: DrillLockInput,
  lock: (input: LockInput) => Promise<Omit<Lock, 'handOver'>> = lockHosts,
): Promise<DrillLock> {
  const held: { readonly name: string; readonly lock: Omit<Lock, 'handOver'> }[] = [];
  const release = async () => void (await Promise.allSettled(held.map((one) => one.lock.release())));
  try {
    // Always in the same order, so that one of two operators gets all locks.
    for (const host of masters(cluster).toSorted((one, other) => (one.name < other.name ? -1 : 1))) {
      held.push({ name: host.name, lock: await lock({ hosts: [host], connect, operator, signal }) });
    }
  } catch (error) {
    await release();
    throw error;
  }
  return {
    async lost(victims) {
      const others = held.filter(({ name }) => !victims.includes(name));
      if (others.length === 0) return new Promise(() => undefined);
      const failures = await Promise.all(others.map((one) => one.lock.lost));
      const [first] = failures;
      return first ?? new Promise(() => undefined);
    },
    release,
  };
}
