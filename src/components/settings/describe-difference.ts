/** Describes for people how a configuration changes. */

import type { FieldChange } from '../../model/change.ts';
import type { Json } from '../../model/json.ts';
import { asList, asObject } from '../apply-difference.ts';
import { type Difference, differences, pathText } from '../differences.ts';
import { fieldChange } from '../field-change.ts';

/**
 * For example `--profiling=false`, `no --v`, `mount /etc/kubernetes/audit.yaml`, `maxPods: 200`. Empty if nothing differs. Environment
 * variables may contain passwords: only their names are shown.
 */
export function describeDifference(from: Json | undefined, to: Json | undefined): readonly string[] {
  return differences(from, to).flatMap(textOf);
}

function textOf({ path, from, to }: Difference): readonly string[] {
  const list = path.find((part) => ['command', 'env', 'volumeMounts', 'volumes'].includes(part));
  const name = list === undefined ? '' : (path[path.indexOf(list) + 1] ?? '').slice(1, -1);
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
      return [`${pathText(path)}: ${to === undefined ? 'the default' : typeof to === 'string' ? to : JSON.stringify(to)}`];
  }
}

/** The same with both values. An argument is named by its flag. */
export function settingChanges(from: Json | undefined, to: Json | undefined): readonly FieldChange[] {
  return differences(from, to).map((one) => {
    const start = one.path.findIndex((part) => ['command', 'env', 'volumeMounts', 'volumes'].includes(part));
    const path = one.path.slice(Math.max(0, start));
    if (path[0] !== 'command') return fieldChange({ ...one, path }, { all: path[0] === 'env' });
    const values = (words: Json | undefined) =>
      words &&
      asList(words)
        .map((word) => String(word).replace(/^[^=]*=?/, ''))
        .join(', ');
    return fieldChange({ path: [(path[1] ?? '').slice(1, -1)], from: values(one.from), to: values(one.to) });
  });
}
