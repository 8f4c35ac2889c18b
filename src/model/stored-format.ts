/**
 * The versions of what trivet stores. A file of a later trivet is named as such, never taken for a damaged or an absent one. What has no
 * `formatVersion` has the format 1.
 */

import { Failure } from './failure.ts';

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

/** Of recordText(), or without a marker. undefined: the text is empty. */
export function parseRecord<T>(path: string, text = ''): T | undefined {
  if (text.trim() === '') return undefined;
  const value = JSON.parse(text);
  const { formatVersion, ...record } = value;
  refuseNewerFormat(path, formatVersion);
  return formatVersion === undefined ? value : record;
}
