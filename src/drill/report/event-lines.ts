/** Describes events other than probes: faults, holders, backends, nodes, health checks. */

import type { RecordedEvent } from '../../model/event.ts';
import { plural } from '../../model/text.ts';
import { isExercise } from '../judge/judge-failures.ts';
import { stateOf } from '../judge/judge-times.ts';
import type { Recording } from '../recording/recording.ts';
import { timeOf } from '../recording/recording.ts';

export interface EventText {
  readonly text: string;
  readonly tone: 'bad' | 'good' | 'plain';
  /** The first known state, which is not a change. */
  readonly initial: boolean;
  /** What changed, and its new state; undefined for events that are not changes of a state. */
  readonly change?: { readonly of: string; readonly is: string };
}

export interface EventLine extends EventText {
  readonly atMs: number;
  readonly line: number;
}

/** In order of time. */
export function eventLines({ lines }: Recording): readonly EventLine[] {
  const describe = eventTexts();
  return lines.flatMap(({ line, event }) => {
    const words = describe(event);
    return words === undefined ? [] : [{ atMs: timeOf(event), line, ...words }];
  });
}

/** Bounds memory, as a hostile recording could contain any number of states. */
const maxKnown = 10_000;

/** Expects events in order of time. Returns undefined for probes and for unchanged states. */
export function eventTexts(): (event: RecordedEvent) => EventText | undefined {
  const known = new Map<string, string>();
  const plain = (text: string, tone: EventText['tone'] = 'plain') => ({ text, tone, initial: false });
  return (event) => {
    const state = stateOf(event);
    if (state !== undefined) {
      const before = known.get(state.of);
      if (before === state.is || (before === undefined && known.size >= maxKnown)) return undefined;
      known.set(state.of, state.is);
      if (before === undefined) return { text: `${state.of}: ${state.is}`, tone: 'plain', initial: true };
      return { ...plain(`${state.of}: ${before} → ${state.is}`, state.good ? 'good' : 'bad'), change: { of: state.of, is: state.is } };
    }
    switch (event.kind) {
      case 'fault':
        return plain(faultText(event), event.state === 'injected' ? 'bad' : 'good');
      case 'health':
        return healthText(event);
      case 'pod':
        return plain(`the pod ${event.pod} on ${event.host} ${event.state === 'failed' ? 'has' : 'was'} ${event.state}`, 'bad');
      case 'repair':
        return plain(`${event.host} has ${event.done ? '' : 'not '}repaired it: ${event.detail}`, event.done ? 'good' : 'bad');
      case 'read-back':
        return plain(`${plural(event.writes.length, 'write')} from ${event.from} read back`);
      case 'warning':
        return plain(event.host === undefined ? event.message : `${event.host}: ${event.message}`);
      default:
        return undefined;
    }
  };
}

function healthText({ healthy, problems }: Extract<RecordedEvent, { readonly kind: 'health' }>): EventText {
  const is = healthy ? 'healthy' : `not healthy: ${problems.join('; ')}`;
  return { text: `cluster ${is}`, tone: healthy ? 'good' : 'bad', initial: false, change: { of: 'cluster', is } };
}

/** More changes than this are one line. A host that fails and returns causes four. */
const maxChanges = 6;

/**
 * Replaces the changes of what changed often by one line, at the time of the first: on an overloaded host, load balancers change their mind
 * several times a second. `until` renders the time of the last change.
 */
export function groupedLines(lines: readonly EventLine[], until: (atMs: number) => string): readonly EventLine[] {
  const changes = Map.groupBy(lines, ({ change }) => change?.of);
  return lines.flatMap((line) => {
    const own = line.change === undefined ? [] : (changes.get(line.change.of) ?? []);
    if (own.length <= maxChanges) return [line];
    const last = own.at(-1);
    if (line !== own[0] || last?.change === undefined) return [];
    const { of, is } = last.change;
    return [{ ...line, tone: last.tone, text: `${of}: ${own.length} changes until ${until(last.atMs)}, then ${is}` }];
  });
}

/** `power-off of m1 injected`; an exercise of the application is not a fault: `rolling-update started`. */
export function faultText({ fault, host, state }: Extract<RecordedEvent, { readonly kind: 'fault' }>): string {
  const injected = state === 'injected';
  if (isExercise(fault)) return `${fault} ${injected ? 'started' : 'finished'}`;
  return `${fault} of ${host} ${injected ? 'injected' : 'recovered'}`;
}
