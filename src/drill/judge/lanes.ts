/** Groups a recording's attempts by client, and finds the times of the fault. */

import type { ProbeEvent } from '../probes/probe-event.ts';
import { readWatchDetail } from '../probes/watch-probe.ts';
import type { RecordedLine, Recording } from '../recording/recording.ts';
import { compareLanes } from '../report/chart.ts';

export interface Attempt {
  readonly line: number;
  readonly event: ProbeEvent;
}

/** The attempts of one client. There are several watch clients in one place. */
export interface Lane {
  readonly probe: string;
  readonly from: string;
  readonly client: string | undefined;
  /** Ordered by their ends. */
  readonly attempts: readonly Attempt[];
}

/** Probe name of events that report delays of the probing process itself. */
export const ownDelay = 'own delay';

/** Ordered by probe, then by place (outside first), then by client. */
export function lanesOf(lines: readonly RecordedLine[]): readonly Lane[] {
  const lanes = new Map<string, Map<string, { readonly lane: Omit<Lane, 'attempts'>; readonly attempts: Attempt[] }>>();
  for (const { line, event } of lines) {
    if (event.kind !== 'probe') continue;
    const { probe, from } = event;
    const client = probe === 'watch' ? readWatchDetail(event)?.client : undefined;
    const key = client === undefined ? probe : `${probe} ${client}`;
    const places = lanes.get(key) ?? new Map();
    lanes.set(key, places);
    const found = places.get(from);
    if (found === undefined) places.set(from, { lane: { probe, from, client }, attempts: [{ line, event }] });
    else found.attempts.push({ line, event });
  }
  return [...lanes.values()]
    .flatMap((places) => [...places.values()].map(({ lane, attempts }): Lane => ({ ...lane, attempts })))
    .toSorted((a, b) => Number(a.probe === ownDelay) - Number(b.probe === ownDelay) || compareLanes(a, b) || compareClients(a, b));
}

/** Sorts w2 before w10. */
function compareClients({ client: a = '' }: Lane, { client: b = '' }: Lane): number {
  return a.length - b.length || a.localeCompare(b);
}

/** Times in milliseconds since the recording's start. */
export interface FaultTimes {
  /** The first fault; undefined without one. */
  readonly injectedMs: number | undefined;
  /** The last one. */
  readonly allInMs: number | undefined;
  /** The last recovery; undefined while a fault lasts. */
  readonly healedMs: number | undefined;
  /** The first recovery. */
  readonly firstHealedMs: number | undefined;
  /** Names of faults and exercises, in order. */
  readonly faults: readonly string[];
  /** Hosts with a fault. */
  readonly victims: readonly string[];
  /** Faults that were never undone, as `fault on host`. */
  readonly unhealed: readonly string[];
  readonly lines: readonly number[];
}

export function faultTimes({ lines }: Recording): FaultTimes {
  const faults = lines.flatMap(({ line, event }) => (event.kind === 'fault' ? [{ line, event }] : []));
  const injected = faults.filter(({ event }) => event.state === 'injected');
  const healed = faults.filter(({ event }) => event.state === 'healed');
  const unhealed = injected.filter(
    (one) => !healed.some(({ event }) => event.fault === one.event.fault && event.host === one.event.host && event.atMs >= one.event.atMs),
  );
  return {
    injectedMs: injected[0]?.event.atMs,
    allInMs: injected.at(-1)?.event.atMs,
    healedMs: unhealed.length === 0 ? healed.at(-1)?.event.atMs : undefined,
    firstHealedMs: healed[0]?.event.atMs,
    faults: [...new Set(injected.map(({ event }) => event.fault))],
    victims: [...new Set(injected.map(({ event }) => event.host))],
    unhealed: unhealed.map(({ event }) => `${event.fault} on ${event.host}`),
    lines: faults.map(({ line }) => line),
  };
}

/** Returns the end of the last attempt of all clients. */
export function probedUntil(lanes: readonly Lane[]): number {
  return lanes.reduce((latestMs, { attempts }) => Math.max(latestMs, attempts.at(-1)?.event.endedMs ?? 0), 0);
}
