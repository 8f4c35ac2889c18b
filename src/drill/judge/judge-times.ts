/** Measures how long the cluster took to detect a fault and to recover, by its reported state. */

import type { RecordedEvent } from '../../model/event.ts';
import type { RecordedLine, Recording } from '../recording/recording.ts';
import { timeOf } from '../recording/recording.ts';
import type { FaultTimes } from './lanes.ts';

/** Time since the fault was injected or undone. */
export interface Took {
  readonly ms: number;
  readonly line: number;
  /** The state change that ended it. */
  readonly by: string;
}

/** Returns the time from the fault to the first state change that reflects it; undefined if there was none. */
export function judgeDetect({ lines, header }: Recording, { injectedMs, victims }: FaultTimes): Took | undefined {
  if (injectedMs === undefined) return undefined;
  const names = new Set([...victims, ...header.machines.filter(({ name }) => victims.includes(name)).map(({ address }) => address)]);
  const states = new Map<string, string>();
  for (const { line, event } of lines) {
    const state = stateOf(event);
    if (state === undefined) continue;
    const before = states.get(state.of);
    states.set(state.of, state.is);
    if (timeOf(event) < injectedMs) continue;
    const moved = (event.kind === 'vip' || event.kind === 'leader') && before !== undefined && before !== state.is;
    if (moved || (!state.good && names.has(subjectOf(event))))
      return { ms: timeOf(event) - injectedMs, line, by: `${state.of} ${state.is}` };
  }
  return undefined;
}

/** Returns the time from the end of the fault to the first healthy status, or without one to the last state that became good. */
export function judgeRecover({ lines }: Recording, { healedMs }: FaultTimes): Took | undefined {
  if (healedMs === undefined) return undefined;
  const after = lines.filter(({ event }) => timeOf(event) >= healedMs);
  const firstHealthy = after.find(({ event }) => event.kind === 'health' && event.healthy);
  if (firstHealthy !== undefined)
    return { ms: timeOf(firstHealthy.event) - healedMs, line: firstHealthy.line, by: 'the cluster is healthy' };
  const last = lastRecovery(lines, healedMs);
  return last === undefined ? undefined : { ...last, ms: last.ms - healedMs };
}

function lastRecovery(lines: readonly RecordedLine[], healedMs: number): Took | undefined {
  const states = new Map<string, { readonly good: boolean }>();
  let last: Took | undefined;
  for (const { line, event } of lines) {
    const state = stateOf(event);
    if (state === undefined) continue;
    const wasBad = states.get(state.of)?.good === false;
    states.set(state.of, state);
    if (state.good && wasBad && timeOf(event) >= healedMs) last = { ms: timeOf(event), line, by: `${state.of} ${state.is}` };
  }
  return [...states.values()].every(({ good }) => good) ? last : undefined;
}

export interface State {
  /** Name of the part: `etcd leader`. */
  readonly of: string;
  readonly is: string;
  readonly good: boolean;
}

/** Returns the state of the cluster that an event reports; undefined for other events. */
export function stateOf(event: RecordedEvent): State | undefined {
  switch (event.kind) {
    case 'vip': {
      const split = (event.owners?.length ?? 0) > 1;
      return {
        of: 'VIP',
        is: split ? `${event.owners?.join(' and ')}` : (event.owner ?? 'none'),
        good: !split && event.owner !== undefined,
      };
    }
    case 'leader':
      return { of: event.of === 'etcd' ? 'etcd leader' : event.of, is: event.holder ?? 'none', good: event.holder !== undefined };
    case 'backend':
      return { of: `${event.on} sees ${event.backend}`, is: event.state, good: event.state === 'UP' };
    case 'node': {
      const wanted = event.condition === 'Ready' ? 'True' : 'False';
      return { of: `node ${event.node} ${event.condition}`, is: event.status, good: event.status === wanted };
    }
    case 'replicas':
      return { of: 'replicas', is: `${event.ready} of ${event.wanted} ready`, good: event.ready >= event.wanted };
    case 'member':
      return { of: `etcd ${event.member}`, is: event.state, good: event.state === 'healthy' };
    default:
      return undefined;
  }
}

function subjectOf(event: RecordedEvent): string {
  if (event.kind === 'backend') return event.backend.replace(/:\d+$/, '');
  if (event.kind === 'node') return event.node;
  return event.kind === 'member' ? event.member : '';
}

/** Returns the VIP holder at a time; undefined if it was not recorded. */
export function vipOwnerAt({ lines }: Recording, atMs: number): string | undefined {
  const last = lines.findLast(({ event }) => event.kind === 'vip' && event.atMs <= atMs)?.event;
  return last?.kind === 'vip' ? last.owner : undefined;
}
