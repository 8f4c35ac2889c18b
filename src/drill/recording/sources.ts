/** Tracks the sources of a recording: counts their events, and checks that each source's events are in order of time. */

import type { RecordedEvent } from '../../model/event.ts';
import { countKey, timeOf } from './recording.ts';

export interface Sources {
  /** Counts an event. Returns the time of its source's latest event if that is later. */
  readonly take: (event: RecordedEvent) => number | undefined;
  /** By the keys of the footer. */
  readonly counts: () => ReadonlyMap<string, number>;
}

interface Source {
  latestMs: number;
  count: number;
}

export function openSources(): Sources {
  // Nested maps, as joining hundreds of thousands of keys would take a second.
  const groups = new Map<string, Map<string, Source>>();

  function sourceFor(event: RecordedEvent): Source {
    const group = countKey(event);
    let within = groups.get(group);
    if (within === undefined) {
      within = new Map();
      groups.set(group, within);
    }
    const name = event.kind === 'probe' ? event.from : sourceOf(event);
    let source = within.get(name);
    if (source === undefined) {
      source = { latestMs: Number.NEGATIVE_INFINITY, count: 0 };
      within.set(name, source);
    }
    return source;
  }

  return {
    take(event) {
      const source = sourceFor(event);
      const { latestMs } = source;
      source.count += 1;
      source.latestMs = Math.max(latestMs, timeOf(event));
      return timeOf(event) < latestMs ? latestMs : undefined;
    },
    counts: () => new Map([...groups].map(([name, within]) => [name, [...within.values()].reduce((sum, { count }) => sum + count, 0)])),
  };
}

/** Returns the event's source. Events of one source must be in order of time. */
export function sourceOf(event: RecordedEvent): string {
  switch (event.kind) {
    case 'probe':
      return `probe ${event.from} ${event.probe}`;
    case 'leader':
      return `leader ${event.of}`;
    case 'backend':
      return `backend ${event.on} ${event.backend}`;
    case 'node':
      return `node ${event.node} ${event.condition}`;
    case 'member':
      return `member ${event.member}`;
    case 'load':
      return `load ${event.host ?? ''}`;
    default:
      return event.kind;
  }
}
