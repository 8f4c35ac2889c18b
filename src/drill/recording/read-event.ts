/** Parses the events of a recording. */

import type { RecordedEvent } from '../../model/event.ts';
import { bool, type Fields, fieldsOf, integer, list, milliseconds, oneOf, optionalText, text, textOf, Unreadable } from './fields.ts';

/** Returns undefined for an unknown kind. Throws Unreadable. */
export function readEvent(fields: Fields): RecordedEvent | undefined {
  const kind = fields.get('kind');
  return kind === 'probe' ? readProbe(fields) : readOther(kind, fields);
}

function readProbe(fields: Fields): RecordedEvent {
  const startedMs = milliseconds(fields, 'startedMs');
  const endedMs = milliseconds(fields, 'endedMs');
  if (endedMs < startedMs) throw new Unreadable('its end is before its start');
  const detail = optionalText(fields, 'detail');
  const revision = fields.get('revision');
  return {
    kind: 'probe',
    probe: text(fields, 'probe'),
    from: text(fields, 'from'),
    startedMs,
    endedMs,
    ok: bool(fields, 'ok'),
    ...(detail !== undefined && { detail }),
    ...(fields.has('outcome') && { outcome: oneOf(fields, 'outcome', ['refused', 'unknown']) }),
    ...(revision !== undefined && { revision: integer(revision, 'revision') }),
  };
}

function readOther(kind: unknown, fields: Fields): RecordedEvent | undefined {
  const at = () => ({ atMs: milliseconds(fields, 'atMs') });
  switch (kind) {
    case 'fault':
      return {
        kind,
        ...at(),
        fault: text(fields, 'fault'),
        host: text(fields, 'host'),
        state: oneOf(fields, 'state', ['injected', 'healed']),
      };
    case 'vip':
      return {
        kind,
        ...at(),
        owner: optionalText(fields, 'owner'),
        ...(fields.has('owners') && { owners: list(fields, 'owners', textOf) }),
      };
    case 'leader':
      return {
        kind,
        ...at(),
        of: text(fields, 'of'),
        holder: optionalText(fields, 'holder'),
        ...(fields.has('term') && { term: integer(fields.get('term'), 'term') }),
      };
    case 'backend':
      return {
        kind,
        ...at(),
        on: text(fields, 'on'),
        backend: text(fields, 'backend'),
        state: oneOf(fields, 'state', ['UP', 'SUSPECT', 'DRAIN', 'DOWN']),
      };
    case 'node':
      return {
        kind,
        ...at(),
        node: text(fields, 'node'),
        condition: text(fields, 'condition'),
        status: oneOf(fields, 'status', ['True', 'False', 'Unknown']),
      };
    case 'member':
      return {
        kind,
        ...at(),
        member: text(fields, 'member'),
        state: oneOf(fields, 'state', ['healthy', 'unhealthy', 'learner', 'gone']),
      };
    case 'replicas':
      return { kind, ...at(), ready: integer(fields.get('ready'), 'ready'), wanted: integer(fields.get('wanted'), 'wanted') };
    case 'load': {
      const tasksPerCore = fields.get('tasksPerCore');
      if (typeof tasksPerCore !== 'number' || !(tasksPerCore >= 0)) throw new Unreadable('tasksPerCore is not a number');
      const host = optionalText(fields, 'host');
      const stolen = fields.get('stolen') ?? 0;
      if (typeof stolen !== 'number' || !(stolen >= 0 && stolen <= 1)) throw new Unreadable('stolen is not a share');
      return { kind, ...at(), ...(host !== undefined && { host }), tasksPerCore, ...(stolen > 0 && { stolen }) };
    }
    case 'pod':
      return {
        kind,
        ...at(),
        pod: text(fields, 'pod'),
        host: text(fields, 'host'),
        state: oneOf(fields, 'state', ['restarted', 'evicted', 'deleted', 'ended']),
      };
    case 'health':
      return { kind, ...at(), healthy: bool(fields, 'healthy'), problems: list(fields, 'problems', textOf) };
    case 'read-back':
      return { kind, ...at(), from: text(fields, 'from'), writes: list(fields, 'writes', pair) };
    case 'warning': {
      const host = optionalText(fields, 'host');
      return { kind, ...at(), message: text(fields, 'message'), ...(host !== undefined && { host }) };
    }
    default:
      if (typeof kind !== 'string') throw new Unreadable('it has no kind');
      return undefined;
  }
}

function pair(value: unknown): readonly [number, number] {
  if (!Array.isArray(value) || value.length !== 2) throw new Unreadable('writes is not a list of pairs');
  return [integer(value[0], 'the number of a write'), integer(value[1], 'the revision of a write')];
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

/** Returns the kind and the fields of a line. Throws Unreadable. */
export function kindOf(value: unknown): { readonly kind: unknown; readonly fields: Fields } {
  const fields = fieldsOf(value);
  return { kind: fields.get('kind'), fields };
}
