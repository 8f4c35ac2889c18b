/** Access to data of unknown shape. */

import { isRecord } from '../model/json.ts';
import type { Path } from './finding.ts';

/** The value as a map; anything else as an empty one. */
export function record(value: unknown): Readonly<Record<string, unknown>> {
  return isRecord(value) ? value : {};
}

/** undefined if there is no such path; inherited properties do not count. */
export function valueAt(path: Path, data: unknown): unknown {
  let value = data;
  for (const part of path) {
    if (typeof value !== 'object' || value === null || !Object.prototype.propertyIsEnumerable.call(value, part)) return undefined;
    value = Reflect.get(value, part);
  }
  return value;
}

/** The value at a path, and the map without it; a map that becomes empty is removed too. */
export function takeOut(data: Readonly<Record<string, unknown>>, path: Path): readonly [unknown, Readonly<Record<string, unknown>>] {
  const [key = '', ...deeper] = path;
  const { [key]: value, ...rest } = data;
  if (deeper.length === 0 || value === undefined) return [value, rest];
  const [found, inner] = takeOut(record(value), deeper);
  if (found === undefined) return [undefined, data];
  return [found, Object.keys(inner).length === 0 ? rest : { ...data, [key]: inner }];
}
