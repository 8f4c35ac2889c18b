/** Measures how busy this computer is. */

import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { RecordedEvent } from '../../model/event.ts';
import { monotonicMs } from '../probes/monotonic.ts';

const sampleEveryMs = 100;
const reportEveryMs = 5000;

/** Reports the mean number of runnable tasks for each core every five seconds. Returns a function that stops it. */
export function sampleComputerLoad(report: (event: RecordedEvent) => void, host?: string): () => void {
  // Elsewhere, only the delays of the clients themselves show an overload.
  if (process.platform !== 'linux') return () => undefined;
  const cores = availableParallelism();
  let samples: number[] = [];
  let reportedMs = monotonicMs();
  let ticks = cpuTicks(readFileSync('/proc/stat', 'utf8'));
  const timer = setInterval(() => {
    const running = runnableTasks(readFileSync('/proc/loadavg', 'utf8'));
    if (running !== undefined) samples.push(running);
    const atMs = monotonicMs();
    if (atMs - reportedMs < reportEveryMs || samples.length === 0) return;
    const mean = samples.reduce((sum, tasks) => sum + tasks, 0) / samples.length;
    const before = ticks;
    ticks = cpuTicks(readFileSync('/proc/stat', 'utf8'));
    const stolen = Math.min(1, Number(((ticks.stolen - before.stolen) / (ticks.all - before.all)).toFixed(2)));
    report({
      kind: 'load',
      atMs,
      ...(host !== undefined && { host }),
      tasksPerCore: Number((mean / cores).toFixed(2)),
      ...(stolen > 0 && { stolen }),
    });
    samples = [];
    reportedMs = atMs;
  }, sampleEveryMs);
  return () => clearInterval(timer);
}

/** Parses /proc/loadavg: `32.88 30.10 25.07 69/1237 41822`. */
export function runnableTasks(loadavg: string): number | undefined {
  const count = /^(?:[\d.]+ ){3}(\d+)\//.exec(loadavg)?.[1];
  return count === undefined ? undefined : Number(count);
}

/** Parses /proc/stat: `cpu user nice system idle iowait irq softirq steal …`. */
export function cpuTicks(stat: string): { readonly all: number; readonly stolen: number } {
  const times = (/^cpu +(.*)/m.exec(stat)?.[1] ?? '').split(' ').slice(0, 8).map(Number);
  return { all: times.reduce((sum, one) => sum + one), stolen: times[7] ?? 0 };
}
