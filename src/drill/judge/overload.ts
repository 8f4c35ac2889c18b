/** Judges whether hosts were too busy for a verdict. The hosts of a lab share a few cores; others may simply have too much to do. */

import type { RecordedEvent } from '../../model/event.ts';
import type { Recording } from '../recording/recording.ts';
import type { FaultTimes } from './lanes.ts';
import { isLoad } from './load-reasons.ts';
import { type Reason, reason, seconds } from './reason.ts';

export const restWords = 'stopped the clients, so that the cluster can recover';

/** Whether the drill stopped its clients before the fault had ended. A gap that was open then says nothing about its end. */
export function hasRested({ lines }: Recording, { firstHealedMs = 0 }: FaultTimes): boolean {
  return lines.some(({ event }) => event.kind === 'warning' && event.atMs < firstHealedMs && event.message.endsWith(restWords));
}

/** Mean number of runnable tasks for each core. Drills on a lab of two cores caused 4 to 7, and 10 where two hosts booted. */
export const overloadedTasksPerCore = 8;

/** Of the time of a virtual machine. It is taken in pauses of all its hosts at once, which no priority shortens. */
const overloadedStolen = 0.2;

export interface Overload {
  /** undefined: the computer of a lab. */
  readonly host: string | undefined;
  readonly tasksPerCore: number;
  /** The share of its time that went to other virtual machines. */
  readonly stolen?: number;
  readonly durationMs: number;
}

/**
 * The mean load of the busiest host from the fault until the clients ended, if it was too high. Victims do not count: they may be busy
 * because of the fault. In a drill of a load, only stolen time does.
 */
export function overloadOf(
  { lines }: Pick<Recording, 'lines'>,
  { injectedMs = 0, victims, faults = [] }: Pick<FaultTimes, 'injectedMs' | 'victims'> & Partial<Pick<FaultTimes, 'faults'>>,
  untilMs: number,
): Overload | undefined {
  const events = lines.flatMap(({ event }) => (event.kind === 'load' && !victims.includes(event.host ?? '') ? [event] : []));
  const found = busiest(events, { fromMs: injectedMs, untilMs });
  return isLoad({ faults }) && (found?.stolen ?? 0) <= overloadedStolen ? undefined : found;
}

/** Returns the busiest host if it was overloaded between these times. */
export function busiest(
  events: readonly RecordedEvent[],
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
): Overload | undefined {
  const loads = events.flatMap((event) => (event.kind === 'load' && event.atMs >= fromMs && event.atMs <= untilMs ? [event] : []));
  const means = [...Map.groupBy(loads, ({ host }) => host)].map(([host, own]) => {
    const stolen = own.reduce((sum, one) => sum + (one.stolen ?? 0), 0) / own.length;
    const tasks = own.reduce((sum, { tasksPerCore }) => sum + tasksPerCore, 0) / own.length;
    // For each core that it really had.
    return { host, tasksPerCore: tasks / Math.max(0.1, 1 - stolen), ...(stolen > 0 && { stolen }), durationMs: untilMs - fromMs };
  });
  const overloaded = means.filter(({ tasksPerCore, stolen = 0 }) => tasksPerCore > overloadedTasksPerCore || stolen > overloadedStolen);
  return overloaded.toSorted((a, b) => b.tasksPerCore - a.tasksPerCore)[0];
}

/** `m2 was overloaded: 20.0 runnable tasks for each core in 15.00 s`. */
export function overloadText({ host, tasksPerCore, stolen = 0, durationMs }: Overload): string {
  const taken = stolen < 0.05 ? '' : `; other virtual machines took ${Math.round(stolen * 100)} % of its time`;
  const shared = host === undefined ? ", and the lab's hosts share its cores" : '';
  return `${host ?? 'this computer'} was overloaded: ${tasksPerCore.toFixed(1)} runnable tasks for each core in ${seconds(durationMs)}${shared}${taken}`;
}

/** What a lack of CPU time can cause. Lost writes, stale reads and two VIP holders never have this excuse. */
const causedByLoad: ReadonlySet<string> = new Set(['budget', 'watch-stuck', 'never-served', 'broken-after', 'harmed-by-load']);

/** Turns failures that the load can explain into doubts. What passed under load has passed. */
export function excuseOverload(reasons: readonly Reason[], overload: Overload | undefined): readonly Reason[] {
  const excused = (one: Reason) => one.verdict === 'fail' && causedByLoad.has(one.rule);
  if (overload === undefined || !reasons.some(excused)) return reasons;
  return [
    reason('inconclusive', 'overload', overloadText(overload)),
    ...reasons.map((one): Reason => (excused(one) ? { ...one, verdict: 'inconclusive' } : one)),
  ];
}
