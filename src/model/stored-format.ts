/**
 * The versions of what trivet stores. A file of a later trivet is named as such, never taken for a damaged or an absent one. What has no
 * `formatVersion` has the format 1.
 */

import type { Fact } from './fact.ts';
import { Failure } from './failure.ts';
import { parseJson } from './json.ts';

/** Throws NEWER_FORMAT. `found`: the marker in the file, if it has one. */
export function refuseNewerFormat(what: string, found: unknown, newest = 1): void {
  if (typeof found === 'number' && found > newest) throw newerFormat(what, found, newest);
}

/** For a cluster file that trivet has kept on a host. Throws NEWER_FORMAT. */
export function refuseNewerClusterFile(text: string): void {
  const found = /^apiVersion: trivet\.dev\/(\w+)/m.exec(text)?.[1] ?? 'v1alpha1';
  if (found !== 'v1alpha1') throw newerFormat('the cluster file in the cluster', found, 'v1alpha1');
}

function newerFormat(what: string, found: number | string, newest: number | string): Failure {
  return new Failure(
    'NEWER_FORMAT',
    `${what} was written by a newer trivet: it has the format ${found}, and this one reads up to ${newest}`,
    {
      remedy: 'use the trivet that wrote it, or a later one; trivet --version shows this one',
    },
  );
}

/** The value of a file of JSON; undefined if it is something else. Throws NEWER_FORMAT. */
export function storedValue(what: string, text: string): unknown {
  const value = parseJson(text);
  refuseNewerFormat(what, Object(value).formatVersion);
  return value;
}

/** A record that trivet keeps on hosts or in the API, as JSON. docs/reference/records.md lists them. */
export interface RecordDefinition<T> {
  /** A path on the hosts, or an object of the API. */
  readonly place: string;
  readonly purpose: string;
  /** The newest format that this trivet reads. */
  readonly version: number;
  /** As of zod, which trivet care must not load. */
  readonly schema: {
    readonly safeParse: (value: unknown) => {
      readonly data?: T;
      readonly error?: { readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[] };
    };
  };
  /** What to do if it is damaged. */
  readonly remedy: string;
}

/** `text`: of recordText(), or without a marker; undefined: there is no record. Keeps unknown fields. Throws DAMAGED_RECORD or NEWER_FORMAT. */
export function readRecord<T>(definition: RecordDefinition<T>, text: string | undefined, host?: string): T | undefined {
  if (text === undefined) return undefined;
  const { place, version, schema, remedy } = definition;
  const value = parseJson(text);
  refuseNewerFormat(place, Object(value).formatVersion, version);
  const [issue] = schema.safeParse(value).error?.issues ?? [];
  if (issue !== undefined) {
    const why = value === undefined ? 'it is not JSON' : `${issue.path.join('.') || 'its content'}: ${issue.message}`;
    throw new Failure('DAMAGED_RECORD', `${place} is damaged (${why})`, { remedy, ...(host !== undefined && { host }) });
  }
  const record = Object(value);
  delete record.formatVersion;
  return record;
}

/** The record in a file of the host; undefined: there is no such file. */
export function recordFact<T>(name: string, definition: RecordDefinition<T>): Fact<T | undefined> {
  return {
    name,
    argv: ['cat', definition.place],
    parse: ({ code, stdout }, host) => readRecord(definition, code === 0 ? stdout : undefined, host?.name),
  };
}

export function recordText(record: object): string {
  return `${JSON.stringify({ formatVersion: 1, ...record })}\n`;
}
