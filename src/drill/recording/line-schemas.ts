/** The lines of a recording: a header, events, a footer. Recordings are untrusted. */

import * as z from 'zod';
import type { RecordedEvent } from '../../model/event.ts';
import { isRecord, parseJson } from '../../model/json.ts';

/** Describes what is wrong with a line. Internal to reading recordings. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}

/** Without control characters, which a terminal could execute. */
const text = z.string().overwrite((value) => value.slice(0, 2000).replace(/[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu, '\ufffd'));
const texts = z.array(text).readonly();
const nameOrNobody = text.nullish().transform((name) => name ?? undefined);
/** Milliseconds since the start, up to eleven days. Slightly negative if a probe has started before the recording. */
const time = z.number('not a time').min(-1e9, 'not a time').max(1e9, 'not a time');
const count = z.int().nonnegative();
const numbers = z.record(text, z.number().min(0).max(1e9)).readonly();

export const headerSchema = z.object({
  kind: z.literal('recording'),
  format: count,
  /** Version of trivet that recorded it. */
  trivet: text,
  cluster: text,
  /** The variant: `vip-on-masters/haproxy`. */
  scheme: text,
  profile: z.enum(['standard', 'good-lan']).exactOptional(),
  /** Name of the drill: `machine-power-off`. */
  drill: text,
  /** Description: `power-off of m1`. */
  fault: text,
  /** `address`: the one that its apiserver advertises. Identifies the apiserver of a watch. */
  machines: z.array(z.object({ name: text, address: text.exactOptional(), roles: texts })).readonly(),
  /** The drill fails if one never ran. `everyMs`: the interval between two attempts, if they have one. */
  probes: z.array(z.object({ probe: text, from: text, everyMs: time.exactOptional() })).readonly(),
  /** Wall clock time of the start. All other times are milliseconds since then. */
  startedAt: text,
  /** no-writes: the fault breaks the quorum of etcd, so writes must be refused until it is undone. Default service. */
  expects: z.enum(['service', 'no-writes']).exactOptional(),
  /** Milliseconds by name. They override those of the scheme. */
  budgets: numbers,
  /** Clock errors of places with a different clock than the recorder's. */
  clocks: z
    .array(z.object({ from: text, errorMs: time.overwrite(Math.abs) }))
    .readonly()
    .exactOptional(),
});

export const footerSchema = z.object({
  kind: z.literal('end'),
  /** Length of the recording. */
  atMs: time,
  /** false: stopped early by Ctrl-C or a failure. */
  complete: z.boolean(),
  /** Number of events by kind, and of probe events by probe. Shows whether lines are missing. */
  counts: numbers,
});

export const probeSchema = z.object({
  kind: z.literal('probe'),
  probe: text,
  from: text,
  startedMs: z.number(),
  endedMs: z.number(),
  ok: z.boolean(),
  detail: text.exactOptional(),
  outcome: z.enum(['refused', 'unknown']).exactOptional(),
  revision: count.exactOptional(),
});

const timed = <const Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, shape: Shape) =>
  z.object({ kind: z.literal(kind), atMs: time, ...shape });

const eventSchemas = [
  probeSchema.extend({ startedMs: time, endedMs: time }).refine((one) => one.startedMs <= one.endedMs, 'its end is before its start'),
  timed('fault', { fault: text, host: text, state: z.enum(['injected', 'healed']) }),
  timed('vip', { owner: nameOrNobody, owners: texts.exactOptional() }),
  timed('leader', { of: text, holder: nameOrNobody, term: count.exactOptional() }),
  timed('backend', { on: text, backend: text, state: z.enum(['UP', 'SUSPECT', 'DRAIN', 'DOWN']) }),
  timed('node', { node: text, condition: text, status: z.enum(['True', 'False', 'Unknown']) }),
  timed('member', { member: text, state: z.enum(['healthy', 'unhealthy', 'learner', 'gone']) }),
  timed('replicas', { ready: count, wanted: count }),
  timed('load', { host: text.exactOptional(), tasksPerCore: z.number().min(0), stolen: z.number().min(0).max(1).exactOptional() }),
  timed('pod', { pod: text, host: text, state: z.enum(['restarted', 'evicted', 'deleted', 'ended', 'failed']) }),
  timed('repair', { host: text, done: z.boolean(), detail: text }),
  timed('health', { healthy: z.boolean(), problems: texts }),
  timed('read-back', { from: text, writes: z.array(z.tuple([count, count])) }),
  timed('warning', { message: text, host: text.exactOptional() }),
];
const byKind = new Map<unknown, z.ZodType<RecordedEvent>>(eventSchemas.map((schema) => [schema.shape.kind.value, schema]));

export type Fields = Readonly<Record<string, unknown>>;

/** Throws Unreadable, as the other functions do. */
export function readFields(line: string): Fields {
  const value = parseJson(line);
  if (!isRecord(value)) throw new Unreadable(value === undefined ? 'not JSON' : 'not a JSON object');
  return value;
}

export function readAs<T>(schema: z.ZodType<T>, fields: Fields): T {
  const { data, error } = schema.safeParse(fields);
  if (error === undefined) return data;
  throw new Unreadable(text.parse([error.issues[0]?.path.join('.'), error.issues[0]?.message].filter(Boolean).join(': ')));
}

/** Returns undefined for an unknown kind. */
export function readEvent(fields: Fields): RecordedEvent | undefined {
  if (typeof fields.kind !== 'string') throw new Unreadable('it has no kind');
  const schema = byKind.get(fields.kind);
  return schema && readAs(schema, fields);
}
