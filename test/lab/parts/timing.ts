/**
 * Timings on shared cores. Only they may be measured twice, or be inconclusive; the test then counts as skipped, with the reason. A safety
 * property (no lost write, one holder of the VIP, no restart) is an `expect`, which ends the test at its first failure.
 */

import { afterEach } from 'vitest';
import { overloadedTasksPerCore } from '../../../src/drill/judge/overload.ts';
import { sampleComputerLoad } from '../../../src/drill/samples/computer-load.ts';

const doubts: string[] = [];

// Not earlier: the rest of the test still has to hold, and to repair the cluster.
afterEach(({ task, skip }) => {
  const reason = doubts.splice(0).join('; ');
  if (reason === '' || task.result?.state === 'fail') return;
  // launcher/test-count.ts reads it from the report.
  Object.assign(task.meta, { inconclusive: reason });
  skip(`inconclusive: ${reason}`);
});

export function inconclusive(reason: string): void {
  doubts.push(reason);
}

/** A bad result is inconclusive if this computer was overloaded, by the rule of drills. Otherwise it fails once the `tries` are used up. */
export async function expectInTime<T>(what: string, measure: () => Promise<T>, isGood: (found: T) => boolean, tries = 2): Promise<void> {
  const loads: number[] = [];
  const stop = sampleComputerLoad(
    (event) => event.kind === 'load' && loads.push(event.tasksPerCore / Math.max(0.1, 1 - (event.stolen ?? 0))),
  );
  const found = await measure().finally(stop);
  if (isGood(found)) return;
  const load = loads.reduce((sum, one) => sum + one, 0) / Math.max(1, loads.length);
  const text = `${what}: ${JSON.stringify(found)} with ${load.toFixed(1)} runnable tasks for each core`;
  if (load > overloadedTasksPerCore) return inconclusive(text);
  if (tries === 1) throw new Error(text);
  console.log(`${text}: measuring again`);
  await expectInTime(what, measure, isGood, tries - 1);
}

declare module 'vitest' {
  interface TaskMeta {
    /** In a file without a cluster: after this test has failed, the file does not run again. */
    safety?: boolean;
  }
}
