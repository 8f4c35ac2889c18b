/** Settings of another tool. Unread ones are listed at the end, so that nothing is dropped silently. */

import { isRecord } from '../../model/json.ts';
import { readYaml } from '../read-yaml.ts';
import { record, takeOut } from '../record.ts';
import type { Note } from './foreign-cluster.ts';

export interface Settings {
  /** The value, which then no longer counts as left. undefined if there is none. */
  readonly take: (...path: readonly string[]) => unknown;
  /** A string, or a number as one. undefined for an empty string, and for anything else. */
  readonly text: (...path: readonly string[]) => string | undefined;
  readonly port: (...path: readonly string[]) => number | undefined;
  readonly list: (...path: readonly string[]) => readonly unknown[];
  /** `spec.hooks.apply`: the unread settings, without those that are empty or switched off. */
  readonly left: () => readonly string[];
}

export function settings(data: unknown): Settings {
  let rest = record(data);
  const take = (...path: readonly string[]): unknown => {
    const [value, without] = takeOut(rest, path);
    rest = without;
    return value;
  };
  return {
    take,
    text: (...path) => textOf(take(...path)),
    port: (...path) => portOf(take(...path)),
    list: (...path) => itemsOf(take(...path)),
    left: () => leaves(rest, []),
  };
}

/** A list. Also a single value in its place, or a list inside a string, as in Ansible's INI files. */
export function itemsOf(value: unknown): readonly unknown[] {
  const inner = typeof value === 'string' && /^\[.*\]$/s.test(value) ? readYaml(value).documents[0]?.value : value;
  if (Array.isArray(inner)) return inner;
  return isEmpty(value) || isOff(value) ? [] : [value];
}

export function textOf(value: unknown): string | undefined {
  const text = typeof value === 'number' ? String(value) : typeof value === 'string' ? value.trim() : '';
  return text === '' ? undefined : text;
}

/** NaN for a value that is not a number: completeCluster leaves it out with a note. */
export function portOf(value: unknown): number | undefined {
  if (isEmpty(value)) return undefined;
  return /^\d{1,5}$/.test(textOf(value) ?? '') ? Number(value) : Number.NaN;
}

/** Whether a string, at any depth, has a placeholder of Jinja, Go's templates or envsubst. */
export function hasPlaceholder(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(hasPlaceholder);
  return typeof value === 'string' && /\{[{%]|\$[{(]?[a-z_]/i.test(value);
}

/** A boolean as YAML 1.1, Ansible and Go write it. */
export function isTrue(value: unknown): boolean {
  return value === true || (typeof value === 'string' && /^(true|yes|on)$/i.test(value.trim()));
}

/** The paths of all values that mean something. Lists count as one value. */
function leaves(value: unknown, path: readonly string[]): readonly string[] {
  if (isEmpty(value) || isOff(value)) return [];
  if (!isRecord(value)) return [path.join('.')];
  return Object.entries(value).flatMap(([key, inner]) => leaves(inner, [...path, key]));
}

export function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === '') return true;
  if (Array.isArray(value)) return value.length === 0;
  return isRecord(value) && Object.values(value).every(isEmpty);
}

/** A feature that is off has nothing to carry over. */
export function isOff(value: unknown): boolean {
  return value === false || (typeof value === 'string' && /^(false|no|off)$/i.test(value.trim()));
}

/** What to do about a setting and those below it, or about all with such a start (kubelet_*) or end (*_dir). The first that fits counts. */
export type Hints = Readonly<Record<string, string>>;

export const notNeeded = 'not needed: trivet does this by itself';
export const ofPlugin = 'of the network plugin';
export const dataDirectory = 'for data on another disk, set spec.directories before trivet up: trivet explain spec.directories';
export const byDefault = 'not needed: at the default level of spec.security, trivet encrypts Secrets and keeps an audit log';
export const etcdDirectory = 'before trivet up, mount your disk at /var/lib/etcd; with etcd: external, at /var/lib/trivet-etcd';
const unknown = 'no counterpart in trivet';

/** Explains the settings that are left; those with the same explanation share a note. */
export function explain(left: readonly string[], hints: Hints): readonly Note[] {
  const found = left.map((setting) => ({ setting, ...hintFor(setting, hints) }));
  const notes = Array.from(
    Map.groupBy(found, ({ text }) => text),
    ([text, group]) => {
      // Settings that need no attention are not listed in full.
      const names = Array.from(new Set(group.map(({ setting, pattern }) => (isMinor(text) ? pattern : setting))));
      return { settings: isMinor(text) && names.length > 6 ? [...names.slice(0, 5), `${names.length - 5} more`] : names, text };
    },
  );
  return notes.toSorted((a, b) => Number(isMinor(a.text)) - Number(isMinor(b.text)));
}

function isMinor(text: string): boolean {
  return text === notNeeded || text === ofPlugin;
}

/** `pattern`: the setting, or the one above it that the hint is for. */
function hintFor(setting: string, hints: Hints): { readonly pattern: string; readonly text: string } {
  for (const [pattern, text] of Object.entries(hints)) {
    const isEnd = pattern.startsWith('*') && setting.endsWith(pattern.slice(1));
    const isStart = pattern.endsWith('*') && setting.startsWith(pattern.slice(0, -1));
    if (isEnd || isStart) return { pattern: setting, text };
    if (`${setting}.`.startsWith(`${pattern}.`)) return { pattern, text };
  }
  return { pattern: setting, text: unknown };
}
