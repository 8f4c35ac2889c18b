/** Reads receipts: what trivet changed on a host and has not undone. */

import type { Fact } from '../model/fact.ts';
import { parseJson } from '../model/json.ts';
import { type ReceiptEntry, receiptDirectory, receiptFormat, receiptPath } from '../model/receipt.ts';
import { refuseNewerFormat } from '../model/stored-format.ts';

export interface HostReceipt {
  /** Name of the cluster that the host belongs to; undefined if trivet never changed the host. */
  readonly cluster: string | undefined;
  /** The latest entry for each thing that was not undone, in the order in which they were made. */
  readonly entries: readonly ReceiptEntry[];
}

export const hostReceipt: Fact<HostReceipt> = {
  name: 'receipt',
  argv: ['sh', '-c', `cat ${receiptDirectory}/cluster 2> /dev/null || echo; cat ${receiptPath} 2> /dev/null; true`],
  parse: ({ stdout }) => {
    const [cluster = '', ...lines] = stdout.split('\n');
    return { cluster: cluster === '' ? undefined : cluster, entries: [...latestEntries(parseReceipt(lines.join('\n'))).values()] };
  },
};

/** Parses a receipt. Ignores a line that a crash truncated: its change was not made either. Throws NEWER_FORMAT. */
export function parseReceipt(text: string): readonly ReceiptEntry[] {
  return text.split('\n').flatMap((line) => {
    // An exception takes longer than the rest.
    if (line === '') return [];
    const { formatVersion, ...entry }: (ReceiptEntry | object) & { readonly formatVersion?: unknown } = Object(parseJson(line));
    refuseNewerFormat(receiptPath, formatVersion, receiptFormat);
    return 'kind' in entry ? [entry] : [];
  });
}

/** Maps things to their latest entries; a key looks like `file /etc/thing.conf`. */
export function latestEntries(entries: readonly ReceiptEntry[]): Map<string, ReceiptEntry> {
  const latest = new Map<string, ReceiptEntry>();
  for (const entry of entries) addEntry(latest, entry);
  return latest;
}

/** A thing keeps the place of its first change. A service moves to the end: see Receipt.stopsFirst. */
export function addEntry(latest: Map<string, ReceiptEntry>, entry: ReceiptEntry): void {
  if (entry.kind === 'undone') latest.delete(entry.thing);
  else {
    if (entry.kind === 'service') latest.delete(keyOf(entry));
    latest.set(keyOf(entry), entry);
  }
}

export function keyOf(entry: ReceiptEntry): string {
  return `${entry.kind} ${thingOf(entry)}`;
}

export function thingOf(entry: ReceiptEntry): string {
  switch (entry.kind) {
    case 'file':
    case 'upload':
    case 'link':
      return entry.path;
    case 'block':
      return `${entry.path} ${entry.name}`;
    case 'service':
      return entry.unit;
    case 'command':
      return entry.step;
    case 'packages':
      return entry.names.join(' ');
    case 'undone':
      return entry.thing;
  }
}
