/** Applies what differs between two configurations to a third one, which others may have changed too. */

import { isDeepStrictEqual } from 'node:util';
import type { Json, JsonObject } from '../model/json.ts';
import { isObject } from '../model/json.ts';

/**
 * Returns `live` with the differences between `before` and `after`; the rest of it stays, such as changes made by hand. Compares objects by
 * key, lists of arguments by flag, and lists of named items (containers, volumes, variables) by name. undefined: there is no such value.
 */
export function applyDifference(live: Json | undefined, before: Json | undefined, after: Json | undefined): Json | undefined {
  if (isDeepStrictEqual(before, after)) return live;
  const given = [live, before, after].filter((value) => value !== undefined);
  if (given.every(isObject)) return objectWith(asObject(live), asObject(before), asObject(after));
  if (given.every(isKeyedList)) return listWith(asList(live), asList(before), asList(after));
  return after;
}

function objectWith(live: JsonObject, before: JsonObject, after: JsonObject): JsonObject {
  const changed = new Set([...Object.keys(before), ...Object.keys(after)]);
  const keys = new Set([...Object.keys(live), ...changed]);
  return Object.fromEntries(
    [...keys].flatMap((key) => {
      const value = changed.has(key) ? applyDifference(live[key], before[key], after[key]) : live[key];
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

/** Items with the same key change together: an argument may be given several times. */
function listWith(live: readonly Json[], before: readonly Json[], after: readonly Json[]): readonly Json[] {
  const [had, have, want] = [Map.groupBy(before, keyOf), Map.groupBy(live, keyOf), Map.groupBy(after, keyOf)];
  const changed = new Set([...had.keys(), ...want.keys()].filter((key) => !isDeepStrictEqual(had.get(key), want.get(key))));
  const groups = new Map(
    [...changed].map((key) => {
      const [one, former, next] = [have.get(key), had.get(key), want.get(key)].map(onlyObject);
      if (one === undefined || former === undefined || next === undefined) return [key, want.get(key) ?? []];
      return [key, [objectWith(one, former, next)]];
    }),
  );
  const emitted = new Set<string | undefined>();
  const kept = live.flatMap((item) => {
    const key = keyOf(item);
    if (!changed.has(key)) return [item];
    if (emitted.has(key)) return [];
    emitted.add(key);
    return groups.get(key) ?? [];
  });
  return [...kept, ...[...groups].flatMap(([key, items]) => (emitted.has(key) ? [] : items))];
}

function onlyObject(items: readonly Json[] | undefined): JsonObject | undefined {
  const [item, ...others] = items ?? [];
  return isObject(item) && others.length === 0 ? item : undefined;
}

/** `--profiling` for an argument, the name of an object; undefined: the item has no key. */
export function keyOf(item: Json): string | undefined {
  if (typeof item === 'string') return /^--[^=]+/.exec(item)?.[0] ?? item;
  return isObject(item) && typeof item.name === 'string' ? item.name : undefined;
}

export function isKeyedList(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value) && value.every((item) => keyOf(item) !== undefined);
}

/** An empty object for anything else. */
export function asObject(value: Json | undefined): JsonObject {
  return isObject(value) ? value : {};
}

/** An empty list for anything else. */
export function asList(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? value : [];
}

/** False for an empty list, which removes all items. */
export function isNamedList(value: Json): value is readonly JsonObject[] {
  return Array.isArray(value) && value.length > 0 && value.every((item) => isObject(item) && typeof item.name === 'string');
}
