/** Finds the values in which two configurations differ. */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../model/json.ts';
import { isObject } from '../model/json.ts';
import { asList, asObject, isKeyedList, keyOf } from './apply-difference.ts';

export interface Difference {
  /** Keys; `[name]` for an item of a list. */
  readonly path: readonly string[];
  readonly from: Json | undefined;
  readonly to: Json | undefined;
}

/** Compares maps by key, a command by flag, and lists of named items by name. A list of plain words is one value. */
export function differences(from: Json | undefined, to: Json | undefined, path: readonly string[] = []): readonly Difference[] {
  if (isDeepStrictEqual(from, to)) return [];
  const given = [from, to].filter((value) => value !== undefined);
  const isItem = path.at(-1)?.startsWith('[') === true;
  if (given.every(isObject) && (given.length === 2 || (!isItem && given.some((map) => Object.keys(map).length > 0)))) {
    const [former, next] = [asObject(from), asObject(to)];
    const keys = new Set([...Object.keys(former), ...Object.keys(next)]);
    return [...keys].flatMap((key) => differences(former[key], next[key], [...path, key]));
  }
  const isCommand = path.at(-1) === 'command';
  if (!given.every(isKeyedList) || (!isCommand && given.flatMap(asList).every((item) => typeof item === 'string'))) {
    return [{ path, from, to }];
  }
  const [former, next] = [Map.groupBy(asList(from), keyOf), Map.groupBy(asList(to), keyOf)];
  return [...new Set([...former.keys(), ...next.keys()])].flatMap((key = '') => {
    const [one, other] = [former.get(key), next.get(key)];
    const inner = [...path, `[${key}]`];
    if (!isCommand && (one?.length ?? 1) === 1 && (other?.length ?? 1) === 1) return differences(one?.[0], other?.[0], inner);
    return isDeepStrictEqual(one, other) ? [] : [{ path: inner, from: one, to: other }];
  });
}

/** `spec.containers[web].image` */
export function pathText(path: readonly string[]): string {
  return path.map((part, index) => (index === 0 || part.startsWith('[') ? part : `.${part}`)).join('');
}
