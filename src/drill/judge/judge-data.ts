/** Checks writes: acknowledged ones must be stored, refused ones must not be, and all must be in order. */

import { ownClientProbe } from '../../model/drill-budgets.ts';
import type { ProbeEvent } from '../probes/probe-event.ts';
import { isRejection } from '../probes/write-probe.ts';
import type { Recording } from '../recording/recording.ts';
import { clocksOf } from './clocks.ts';
import { olderThan } from './older.ts';

export interface WriteFigures {
  readonly from: string;
  readonly attempted: number;
  readonly acknowledged: number;
  /** undefined: never read back. */
  readonly readBackLine: number | undefined;
  readonly lost: readonly DataFinding[];
  readonly refusedButThere: readonly DataFinding[];
  readonly outOfOrder: readonly DataFinding[];
  /** Stored, but not written by any client. */
  readonly foreign: readonly number[];
  /** Writes without an answer, which may or may not be stored. */
  readonly unknown: { readonly there: number; readonly notThere: number };
  /** Whether revisions were recorded, which show the order. */
  readonly ordered: boolean;
}

export interface DataFinding {
  /** Number of the write. */
  readonly number?: number;
  readonly line: number;
  readonly atMs: number;
  /** The event that contradicts it. */
  readonly against?: { readonly line: number; readonly atMs: number; readonly revision: number };
  readonly revision?: number;
}

interface Write {
  readonly line: number;
  readonly event: ProbeEvent;
  readonly number: number;
  readonly outcome: 'acknowledged' | 'refused' | 'unknown';
}

export function judgeWrites({ lines, header }: Recording): readonly WriteFigures[] {
  const { apartMs } = clocksOf(header);
  const writes = lines.flatMap(({ line, event }) => {
    const number = event.kind === 'probe' && ['writes', ownClientProbe].includes(event.probe) ? writeNumber(event) : undefined;
    return event.kind !== 'probe' || number === undefined ? [] : [{ line, event, number, outcome: outcomeOf(event) }];
  });
  const readBacks = lines.flatMap(({ line, event }) => (event.kind === 'read-back' ? [{ line, event }] : []));
  const placeOf = ({ event }: Write) => (event.probe === ownClientProbe ? ownClientProbe : event.from);
  const places = new Set([...writes.map(placeOf), ...readBacks.map(({ event }) => event.from)]);
  return [...places].map((from) => {
    const own = writes.filter((write) => placeOf(write) === from);
    const readBack = readBacks.findLast(({ event }) => event.from === from);
    const there = readBack === undefined ? undefined : new Map(readBack.event.writes);
    return judgePlace(from, own, { there, readBackLine: readBack?.line, apartMs: apartMs(from, from) });
  });
}

function judgePlace(
  from: string,
  writes: readonly Write[],
  {
    there,
    readBackLine,
    apartMs,
  }: { readonly there: ReadonlyMap<number, number> | undefined; readonly readBackLine: number | undefined; readonly apartMs: number },
): WriteFigures {
  const acknowledged = writes.filter(({ outcome }) => outcome === 'acknowledged');
  const found = ({ line, event, number }: Write): DataFinding => ({ number, line, atMs: event.endedMs });
  const isThere = ({ number }: Write) => there?.has(number) === true;
  const attempted = new Set(writes.map(({ number }) => number));
  const unknown = writes.filter(({ outcome }) => outcome === 'unknown');
  const dated = acknowledged.flatMap((write) => {
    const revision = there?.get(write.number) || write.event.revision || 0;
    return revision === 0 ? [] : [{ ...write, revision }];
  });
  return {
    from,
    attempted: writes.length,
    acknowledged: acknowledged.length,
    readBackLine,
    lost: there === undefined ? [] : acknowledged.filter((write) => !isThere(write)).map(found),
    refusedButThere: writes.filter((write) => write.outcome === 'refused' && isThere(write)).map(found),
    outOfOrder: olderThan(dated, dated, apartMs).map(({ one, than }) => ({
      ...(one.number !== undefined && { number: one.number }),
      line: one.line,
      atMs: one.event.endedMs,
      revision: one.revision,
      against: { line: than.line, atMs: than.event.endedMs, revision: than.revision },
    })),
    foreign: [...(there?.keys() ?? [])].filter((number) => !attempted.has(number)),
    unknown: { there: unknown.filter(isThere).length, notThere: unknown.filter((write) => !isThere(write)).length },
    ordered: dated.length > 0,
  };
}

/** A write's detail begins with its number: #7. */
function writeNumber(event: ProbeEvent): number | undefined {
  const digits = /^#(\d{1,15})\b/.exec(event.detail ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * A refused write never reached etcd: there was no connection, or the apiserver rejected the request. After any other failure, such as
 * `already exists`, it may have been stored.
 */
function outcomeOf({ ok, outcome, detail = '' }: ProbeEvent): Write['outcome'] {
  if (ok) return 'acknowledged';
  if (outcome !== undefined) return outcome;
  const status = Number(/\bstatus (\d+)/.exec(detail)?.[1]);
  if (isRejection(status)) return 'refused';
  return /\b(ECONNREFUSED|EHOSTUNREACH|ENETUNREACH)\b/.test(detail) ? 'refused' : 'unknown';
}

/** Finds acknowledged writes that started at `afterMs` or later and ended before `untilMs`. */
export function acknowledgedBetween({ lines, header }: Recording, afterMs: number, untilMs: number): readonly DataFinding[] {
  const { errorMs } = clocksOf(header);
  return lines.flatMap(({ line, event }) =>
    event.kind === 'probe' &&
    event.probe === 'writes' &&
    event.ok &&
    event.startedMs - errorMs(event.from) >= afterMs &&
    event.endedMs + errorMs(event.from) <= untilMs
      ? [{ line, atMs: event.endedMs, ...(writeNumber(event) !== undefined && { number: writeNumber(event) ?? 0 }) }]
      : [],
  );
}
