/** Merges the user's settings for kubeadm over trivet's. */

import { Failure } from '../../model/failure.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { isNamedList } from '../apply-difference.ts';

/**
 * Keys of `over` win. Objects are merged, and so are lists of named items (arguments, variables, volumes); other lists are replaced. null is a
 * field that is not set, as for Kubernetes. Throws CLUSTER_FILE where `over` has another type: it would remove what trivet needs.
 */
export function merge(base: JsonObject, over: JsonObject): JsonObject {
  const merged: Record<string, Json> = { ...base };
  for (const [key, value] of Object.entries(over)) {
    const below = merged[key];
    if (below === undefined || below === null) merged[key] = value;
    else if (value === null) continue;
    else if (isObject(below) && isObject(value)) merged[key] = merge(below, value);
    else if (Array.isArray(below) && Array.isArray(value)) merged[key] = mergeLists(below, value);
    else if (typeof below === 'object') throw wrongType(key, below);
    else merged[key] = value;
  }
  return merged;
}

function wrongType(key: string, expected: Json): Failure {
  const type = Array.isArray(expected) ? 'a list' : 'a map';
  return new Failure('CLUSTER_FILE', `kubeadm expects ${type} as ${key}`, { remedy: `correct ${key} below spec.kubernetes.kubeadm` });
}

function mergeLists(below: readonly Json[], value: readonly Json[]): readonly Json[] {
  if (!isNamedList(below) || !isNamedList(value)) return value;
  const names = value.map(({ name }) => name);
  return [...below.filter(({ name }) => !names.includes(name)), ...value];
}
