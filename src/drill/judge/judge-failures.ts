/** Counts failed attempts during a fault or an exercise. */

import { exercises } from '../application/exercise.ts';
import type { Recording } from '../recording/recording.ts';
import { budgetName } from './budgets.ts';
import type { Attempt, FaultTimes, Lane } from './lanes.ts';

export interface Failures {
  readonly failed: readonly Attempt[];
  readonly attempts: number;
}

/** Returns the time in which attempts count: the exercise of an application, otherwise the fault; all of it if no fault was planned. */
export function failuresWindow({ header, lines, endMs }: Recording, { injectedMs, healedMs }: FaultTimes) {
  const exercised = lines.flatMap(({ event }) => (event.kind === 'fault' && isExercise(event.fault) ? [event] : []));
  const first = exercised.find(({ state }) => state === 'injected');
  if (first !== undefined) return { fromMs: first.atMs, toMs: exercised.findLast(({ state }) => state === 'healed')?.atMs ?? endMs };
  if (injectedMs === undefined) return header.fault === '' ? { fromMs: 0, toMs: endMs } : undefined;
  return { fromMs: injectedMs, toMs: healedMs ?? endMs };
}

export function isExercise(fault: string): boolean {
  return exercises.some((name) => name === fault);
}

/** Counts attempts of all clients of a probe, in one place or in all, by their start, a watch's by its end. Returns undefined if there were none. */
export function failuresOf(
  lanes: readonly Lane[],
  {
    name,
    place,
    window,
  }: { readonly name: string; readonly place: string | undefined; readonly window: ReturnType<typeof failuresWindow> },
): Failures | undefined {
  if (window === undefined) return undefined;
  const own = lanes.filter(({ probe, from }) => budgetName(probe) === name && (place === undefined || from === place));
  const within = own
    .flatMap(({ attempts }) => attempts)
    .filter(({ event }) => {
      const atMs = event.probe === 'watch' ? event.endedMs : event.startedMs;
      return atMs >= window.fromMs && atMs <= window.toMs;
    });
  return within.length === 0 ? undefined : { failed: within.filter(({ event }) => !event.ok), attempts: within.length };
}
