/** Writes the receipt of one host: every change is recorded before it is made, so that it can be undone. */

import { hash } from 'node:crypto';
import pLimit from 'p-limit';
import type { Connection } from '../model/connection.ts';
import { type Change, type ReceiptEntry, receiptDirectory, receiptFormat, receiptPath } from '../model/receipt.ts';
import { version } from '../model/version.ts';
import { RECORD, script } from './host-scripts.ts';
import { mustRun } from './must-run.ts';
import { addEntry, keyOf, latestEntries, parseReceipt, thingOf } from './receipt.ts';

export interface Receipt {
  /** The same receipt, with this component in its new entries. */
  readonly of: (component: string) => Receipt;
  /** The latest entry for a thing; undefined: trivet never changed it. */
  readonly latest: (thing: Pick<ReceiptEntry, 'kind'> & { readonly key: string }) => Promise<ReceiptEntry | undefined>;
  /** Appends an entry unless it equals the latest one for the same thing. */
  readonly record: (entry: Change) => Promise<void>;
  /**
   * Appends the entry of a unit again if it is older than the undo of a step: what a program keeps in the kernel can be removed only after the
   * program has stopped. An earlier version of trivet may have started the unit without that undo.
   */
  readonly stopsFirst: (unit: string, step: string) => Promise<void>;
  /** The receipt was deleted: later changes are recorded again. */
  readonly forget: () => void;
  /** Appends entries for paths that are about to change. Copies a file that trivet did not write; its entry names the copy. */
  readonly recordPaths: (changes: readonly PathChange[]) => Promise<void>;
}

export interface PathChange {
  readonly entry: PathEntry;
  /** Unit that must restart after the change. */
  readonly restarts: string | undefined;
}

type PathEntry = Extract<Change, { original: string | undefined }>;

/** Reads the receipt once, when it is first needed. Writes run one at a time. */
export function receiptOf(connection: Connection, signal: AbortSignal, now = () => new Date().toISOString()): Receipt {
  let entries: Promise<Map<string, ReceiptEntry>> | undefined;
  const known = () => {
    entries ??= connection.read(receiptPath).then((text) => latestEntries(parseReceipt(text ?? '')));
    return entries;
  };
  const inTurn = pLimit(1);
  const append = async (component: string | undefined, groups: readonly Group[]) => {
    if (groups.length === 0) return;
    const text = (entry: Change | undefined) =>
      entry === undefined ? '' : JSON.stringify({ ...entry, component, at: now(), version, formatVersion: receiptFormat });
    const stdin = groups
      .map(({ path, keepAt, restarts, kept, fresh }) => `${[path, keepAt, restarts, text(kept), text(fresh)].join('\n')}\n`)
      .join('');
    const { stdout } = await mustRun({ connection, signal }, 'write the receipt', script(RECORD), { stdin });
    const map = await known();
    for (const entry of parseReceipt(stdout)) addEntry(map, entry);
  };
  const groupOf = async ({ entry, restarts = '' }: PathChange): Promise<readonly Group[]> => {
    const { path } = entry;
    const map = await known();
    const earlier = ['file', 'upload', 'link'].map((kind) => map.get(`${kind} ${path}`)).find((found) => found !== undefined);
    if (earlier === undefined || !('path' in earlier) || earlier.kind === 'block') {
      const original = originalPath(path);
      return [{ path, keepAt: original, restarts, kept: { ...entry, original }, fresh: entry }];
    }
    const again = { ...entry, original: earlier.original };
    const fresh = same(earlier, again) ? undefined : again;
    // An interrupted reset has restored the original and deleted its copy: it must be kept again.
    if (earlier.original !== undefined) return [{ path, keepAt: `?${earlier.original}`, restarts, kept: again, fresh }];
    return fresh === undefined && restarts === '' ? [] : [{ path, keepAt: '', restarts, kept: undefined, fresh }];
  };
  const receipt = (component: string | undefined): Receipt => ({
    of: receipt,
    forget: () => {
      entries = undefined;
    },
    latest: async ({ kind, key }) => (await known()).get(`${kind} ${key}`),
    record: (entry) =>
      inTurn(async () => {
        const earlier = (await known()).get(keyOf(entry));
        if (earlier !== undefined && same(earlier, entry)) return;
        await append(component, [{ path: thingOf(entry), keepAt: '', restarts: '', kept: undefined, fresh: entry }]);
      }),
    stopsFirst: (unit, step) =>
      inTurn(async () => {
        const map = await known();
        const keys = [...map.keys()];
        const entry = map.get(`service ${unit}`);
        if (entry === undefined || keys.indexOf(`service ${unit}`) > keys.indexOf(`command ${step}`)) return;
        await append(entry.component ?? component, [{ path: unit, keepAt: '', restarts: '', kept: undefined, fresh: entry }]);
      }),
    recordPaths: (changes) => inTurn(async () => append(component, (await Promise.all(changes.map(groupOf))).flat())),
  });
  return receipt(undefined);
}

/** One change in the input of RECORD. */
interface Group {
  readonly path: string;
  readonly keepAt: string;
  readonly restarts: string;
  readonly kept: Change | undefined;
  readonly fresh: Change | undefined;
}

/** Returns where the original of a path is kept. */
export function originalPath(path: string): string {
  return `${receiptDirectory}/originals/${digestOf(path)}`;
}

export function digestOf(text: string): string {
  return hash('sha256', text);
}

/** Whether two entries record the same change, ignoring their provenance. JSON omits undefined values. */
function same(one: ReceiptEntry, other: ReceiptEntry): boolean {
  const sorted = ({ component: _, at: __, version: ___, ...change }: ReceiptEntry) =>
    JSON.stringify(
      Object.entries(change)
        .filter(([, value]) => value !== undefined)
        .sort(),
    );
  return sorted(one) === sorted(other);
}
