/** The versions of what trivet stores. A file of a later trivet is named as such, never taken for a damaged or an absent one. */

import { Failure } from './failure.ts';

/** Throws NEWER_FORMAT. `found`: the marker in the file, if it has one. */
export function refuseNewerFormat(what: string, found: unknown, newest = 1): void {
  if (typeof found !== 'number' || found <= newest) return;
  throw new Failure(
    'NEWER_FORMAT',
    `${what} was written by a newer trivet: it has the format ${found}, and this one reads up to ${newest}`,
    {
      remedy: 'use the trivet that wrote it, or a later one; trivet --version shows this one',
    },
  );
}

/** The value of a file of JSON; undefined if it is something else. Throws NEWER_FORMAT. */
export function storedValue(what: string, text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  refuseNewerFormat(what, Object(value).formatVersion);
  return value;
}

/** For the records of operations on the hosts. */
export function recordText(record: object): string {
  return `${JSON.stringify({ formatVersion: 1, ...record })}\n`;
}

/** Of recordText(), or of a release that wrote no marker. undefined: the text is empty. */
export function parseRecord<T>(path: string, text: string): T | undefined {
  if (text.trim() === '') return undefined;
  const { formatVersion, ...record } = JSON.parse(text);
  refuseNewerFormat(path, formatVersion);
  return record;
}
