/** Strategic merge patches, as far as trivet uses them: whether one changes an object, and the result. */

import { isDeepStrictEqual } from 'node:util';
import type { Json, JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { asList, isNamedList } from '../apply-difference.ts';

/**
 * Whether the patch would change nothing. Compares objects key by key, and as a whole with `$patch: replace`; lists of named items
 * (containers, env) by name; other lists must be equal.
 */
export function isPatched(have: Json | undefined, patch: Json): boolean {
  if (isNamedList(patch)) return patch.every((item) => isPatched(namesake(have, item), item));
  if (!isObject(patch)) return isDeepStrictEqual(have, patch);
  const { $patch: directive, ...wanted } = patch;
  if (directive === 'replace') return isDeepStrictEqual(have, wanted);
  return isObject(have) && Object.entries(wanted).every(([key, value]) => isPatched(have[key], value));
}

/** The object as the apiserver would patch it. */
export function patched(have: Json | undefined, patch: Json): Json {
  if (isNamedList(patch)) {
    const kept = asList(have).filter((item) => !patch.some((other) => isObject(item) && item.name === other.name));
    return [...kept, ...patch.map((item) => patched(namesake(have, item), item))];
  }
  return isObject(patch) ? patchedObject(have, patch) : patch;
}

/** patched() for an object. */
export function patchedObject(have: Json | undefined, { $patch: directive, ...wanted }: JsonObject): JsonObject {
  const base = isObject(have) && directive !== 'replace' ? have : {};
  return { ...base, ...Object.fromEntries(Object.entries(wanted).map(([key, value]) => [key, patched(base[key], value)])) };
}

function namesake(have: Json | undefined, { name }: JsonObject): Json | undefined {
  return asList(have).find((item) => isObject(item) && item.name === name);
}
