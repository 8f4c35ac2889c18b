/** How long a fault hurt an application. While one of two replicas is dead, half of the requests fail, and the longest gap is short. */

import type { Recording } from '../recording/recording.ts';
import type { FaultTimes, Lane } from './lanes.ts';

/** Times in milliseconds since the fault. */
export interface ApplicationFigures {
  readonly failed: number;
  readonly attempts: number;
  /** The start of the last request that failed; 0 without one. */
  readonly failedUntilMs: number;
  /** Absent: its replicas were not watched. `backMs` is 0 if none was missed, and undefined if one is still missing. */
  readonly replicas?: { readonly backMs: number | undefined };
}

/** undefined without an application, or without a fault. */
export function judgeApplication({ lines }: Recording, lanes: readonly Lane[], { injectedMs }: FaultTimes): ApplicationFigures | undefined {
  if (injectedMs === undefined) return undefined;
  const attempts = lanes
    .flatMap((lane) => (lane.probe === 'application' ? lane.attempts : []))
    .filter(({ event }) => event.endedMs >= injectedMs);
  if (attempts.length === 0) return undefined;
  const failed = attempts.filter(({ event }) => !event.ok);
  const last = lines.findLast(({ event }) => event.kind === 'replicas')?.event;
  return {
    failed: failed.length,
    attempts: attempts.length,
    failedUntilMs: failed.reduce((latest, { event }) => Math.max(latest, event.startedMs - injectedMs), 0),
    ...(last?.kind === 'replicas' && { replicas: { backMs: last.ready < last.wanted ? undefined : Math.max(0, last.atMs - injectedMs) } }),
  };
}
