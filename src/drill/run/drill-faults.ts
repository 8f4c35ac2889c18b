/** Injects, records and undoes the faults of a drill. */

import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Fault, Injected } from '../faults/fault.ts';
import type { DrillContext } from './context.ts';
import type { DrillTools } from './drill-tools.ts';
import type { DrillPlan } from './plan-drill.ts';
import type { Running } from './running.ts';

export interface DrillFaults {
  /** Injects the fault on all victims at the same time. If it fails on one, recover() undoes the others. */
  readonly inject: () => Promise<void>;
  /** Returns once the victim has repaired the fault or failed to, or after that time. Records which. */
  readonly awaitRepair: (limitMs: number) => Promise<void>;
  /** Undoes the first fault. Returns false if there is none. */
  readonly recoverFirst: () => Promise<boolean>;
  /** Undoes all faults, and cannot be aborted. Tries all before it throws the first DRILL_HEAL. */
  readonly recover: () => Promise<void>;
  /** Gives the victims their usual share of a lab's processors again. Never rejects. */
  readonly release: () => Promise<void>;
}

/** Timeout of an injection. Ctrl-C does not interrupt it. */
const injectSeconds = 90;
const recoverTries = 3;

export function drillFaults(
  plan: DrillPlan,
  context: Pick<DrillContext, 'cluster' | 'connect' | 'power'>,
  { id, run }: { readonly id: string; readonly run: Running },
  { inject }: Pick<DrillTools, 'inject'>,
): DrillFaults {
  const { cluster, connect, power } = context;
  const active: { readonly victim: Host; readonly fault: Fault; readonly injected: Injected }[] = [];

  /** Ignores errors, as this only reduces the load of the other hosts. */
  async function setAside(machine: string, is: boolean): Promise<void> {
    await power?.aside?.(machine, is).catch(() => undefined);
  }

  async function injectOn(fault: Fault, victim: Host): Promise<void> {
    const injected = await inject({
      fault,
      victim,
      view: { cluster, status: plan.status },
      connect,
      power,
      id,
      limitSeconds: plan.limitSeconds,
      signal: AbortSignal.timeout(injectSeconds * 1000),
    });
    active.push({ victim, fault, injected });
    if (fault.effects.includes('spins')) await setAside(victim.name, true);
    run.record({ kind: 'fault', atMs: injected.atMs, fault: fault.name, host: victim.name, state: 'injected' });
  }

  async function recoverOne({ victim, fault, injected }: (typeof active)[number]): Promise<void> {
    // First, as the host needs its CPU again to recover.
    await setAside(victim.name, false);
    const { atMs } = await retried(injected.recover);
    // A real host boots with its own processors, and does not slow down those that serve the clients.
    if (fault.inLab === 'off') await setAside(victim.name, true);
    run.record({ kind: 'fault', atMs, fault: fault.name, host: victim.name, state: 'healed' });
  }

  /** Retries, as a second Ctrl-C also kills the child processes that undo the fault. */
  async function retried(recover: Injected['recover']): Promise<{ readonly atMs: number }> {
    for (let left = recoverTries - 1; ; left--) {
      try {
        return await recover();
      } catch (error) {
        if (left === 0) throw error;
        await run.clock.pause(1000);
      }
    }
  }

  return {
    async release() {
      for (const { name } of plan.victims) await setAside(name, false);
    },
    async inject() {
      const { fault } = plan;
      if (fault === undefined) return;
      // Left by a drill whose operator was killed.
      for (const { name } of cluster.hosts) await setAside(name, false);
      const tried = await Promise.allSettled(plan.victims.map((victim) => injectOn(fault, victim)));
      const failed = tried.find((one) => one.status === 'rejected');
      if (failed !== undefined) throw failed.reason;
    },
    async awaitRepair(limitMs) {
      const endMs = run.clock.nowMs() + limitMs;
      for (const { victim, injected } of active) {
        let last = await injected.repair?.();
        while (last?.state !== 'done' && last?.state !== 'failed' && run.clock.nowMs() < endMs) {
          await run.pause(1000);
          last = (await injected.repair?.()) ?? last;
        }
        const detail = last?.detail || `it has not ${last ? 'finished' : 'begun'} within ${limitMs / 1000} s`;
        run.record({ kind: 'repair', atMs: run.clock.nowMs(), host: victim.name, done: last?.state === 'done', detail });
      }
    },
    async recoverFirst() {
      const first = active.shift();
      if (first === undefined) return false;
      try {
        await recoverOne(first);
      } catch (error) {
        // recover() will retry it.
        active.push(first);
        throw error;
      }
      return true;
    },
    async recover() {
      const tried = await Promise.allSettled(active.splice(0).map(recoverOne));
      const failures = tried.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
      if (failures.length === 0) return;
      throw failures.find((error) => error instanceof Failure && error.code === 'DRILL_HEAL') ?? failures[0];
    },
  };
}
