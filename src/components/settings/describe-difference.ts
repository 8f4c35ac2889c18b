/** Describes for people how a configuration changes. */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../model/cluster.ts';
import { isObject } from '../../model/json.ts';
import { asList, asObject, isKeyedList, keyOf } from '../apply-difference.ts';

/**
 * For example `--profiling=false`, `no --v`, `mount /etc/kubernetes/audit.yaml`, `maxPods: 200`. Empty if nothing differs. Environment
 * variables may contain passwords: only their names are shown.
 */
export function describeDifference(from: Json | undefined, to: Json | undefined): readonly string[] {
  return differences(from, to, []).flatMap(textOf);
}

interface Difference {
  readonly path: readonly string[];
  readonly from: Json | undefined;
  readonly to: Json | undefined;
}

function differences(from: Json | undefined, to: Json | undefined, path: readonly string[]): readonly Difference[] {
  if (isDeepStrictEqual(from, to)) return [];
  const given = [from, to].filter((value) => value !== undefined);
  if (given.length === 2 && given.every(isObject)) {
    const [former, next] = [asObject(from), asObject(to)];
    const keys = new Set([...Object.keys(former), ...Object.keys(next)]);
    return [...keys].flatMap((key) => differences(former[key], next[key], [...path, key]));
  }
  // A list of plain words is shown as a whole.
  if (!given.every(isKeyedList) || (path.at(-1) !== 'command' && given.flatMap(asList).every((item) => typeof item === 'string'))) {
    return [{ path, from, to }];
  }
  const [former, next] = [Map.groupBy(asList(from), keyOf), Map.groupBy(asList(to), keyOf)];
  return [...new Set([...former.keys(), ...next.keys()])].flatMap((key = '') => {
    const [one, other] = [former.get(key), next.get(key)];
    const single = path.at(-1) !== 'command' && (one?.length ?? 1) === 1 && (other?.length ?? 1) === 1;
    return differences(single ? one?.[0] : one, single ? other?.[0] : other, [...path, key]);
  });
}

function textOf({ path, from, to }: Difference): readonly string[] {
  const list = path.find((part) => ['command', 'env', 'volumeMounts', 'volumes'].includes(part));
  const name = list === undefined ? '' : (path[path.indexOf(list) + 1] ?? '');
  const no = to === undefined ? 'no ' : '';
  switch (list) {
    case 'command':
      return to === undefined ? [`no ${name}`] : asList(to).map(String);
    case 'env':
      return [`${no}variable ${name}`];
    case 'volumeMounts':
      return [`${no}mount ${String(asObject(to ?? from).mountPath ?? name)}`];
    case 'volumes':
      // A volume that comes or goes is described by its mount.
      return typeof to === 'string' ? [`new ${to.slice(to.lastIndexOf('/') + 1)}`] : [];
    default:
      return [`${path.join('.')}: ${to === undefined ? 'the default' : typeof to === 'string' ? to : JSON.stringify(to)}`];
  }
}
