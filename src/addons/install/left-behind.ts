/** What neither Helm nor kubectl apply would change, although the files of an add-on have changed. */

import { isDeepStrictEqual } from 'node:util';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { isSame, type KubeObject } from '../objects.ts';

export interface Revoked {
  readonly secret: KubeObject;
  readonly keys: readonly string[];
}

const keysOf = (value: unknown): readonly string[] => Object.keys(fieldsOf(value));

/** The apiserver moves `stringData` into `data`, where nobody owns them. `before`: the objects of a release. */
export function revokedKeys(wanted: readonly KubeObject[], before: readonly KubeObject[], live: readonly KubeObject[]): readonly Revoked[] {
  return live.flatMap((secret) => {
    if (secret.kind !== 'Secret' || secret.apiVersion !== 'v1') return [];
    const [now, released] = [wanted, before].map((objects) => objects.find((one) => isSame(one, secret)));
    const applied = recordsOf(secret.metadata.managedFields).find(({ manager }) => manager === 'trivet');
    const former = [...keysOf(released?.stringData), ...keysOf(fieldsOf(applied?.fieldsV1)['f:stringData']).map((key) => key.slice(2))];
    const kept = [...keysOf(now?.stringData), ...keysOf(now?.data)];
    const keys = keysOf(secret.data).filter((key) => former.includes(key) && !kept.includes(key));
    return keys.length === 0 ? [] : [{ secret, keys }];
  });
}

/** The live StorageClasses that differ in an immutable field. Volumes and claims outlast their class. */
export function outdatedClasses(wanted: readonly KubeObject[], live: readonly KubeObject[]): readonly KubeObject[] {
  const fixed = (one?: KubeObject): readonly unknown[] => [one?.provisioner, one?.parameters, one?.reclaimPolicy, one?.volumeBindingMode];
  return live.filter(
    (found) => found.kind === 'StorageClass' && !isDeepStrictEqual(fixed(found), fixed(wanted.find((one) => isSame(one, found)))),
  );
}

export interface Outdated {
  readonly definition: KubeObject;
  /** Such as `v1.spec.size`: the apiserver drops them from objects. */
  readonly lacks: readonly string[];
  /** Nobody but Helm and trivet has written it, and the chart's version has all its fields. */
  readonly isSafe: boolean;
}

/** Helm creates the definitions in the folder crds, and never changes them. */
export function outdatedDefinitions(wanted: readonly KubeObject[], live: readonly KubeObject[]): readonly Outdated[] {
  return wanted.flatMap((definition) => {
    const found = live.find((one) => isSame(one, definition));
    if (found === undefined) return [];
    const [now, next] = [fieldNames(found), fieldNames(definition)];
    const lacks = [...next].filter((field) => !now.has(field));
    const isOurs =
      recordsOf(found.metadata.managedFields).every(({ manager }) => /^(helm|trivet|kube-apiserver)$/.test(String(manager))) &&
      !keysOf(found.metadata.annotations).some((key) => /^(meta\.helm\.sh|trivet\.dev)\//.test(key));
    return lacks.length === 0 ? [] : [{ definition, lacks, isSafe: isOurs && [...now].every((field) => next.has(field)) }];
  });
}

function fieldNames({ spec }: KubeObject): ReadonlySet<string> {
  const below = (path: string, schema: unknown): readonly string[] => {
    if (schema === undefined) return [];
    const { properties, items, additionalProperties, 'x-kubernetes-preserve-unknown-fields': any } = fieldsOf(schema);
    const inner = Object.entries({ ...fieldsOf(properties), '*': items ?? additionalProperties, '**': any || undefined });
    return [path, ...inner.flatMap(([name, one]) => below(`${path}.${name}`, one))];
  };
  return new Set(recordsOf(fieldsOf(spec).versions).flatMap(({ name, schema }) => below(String(name), fieldsOf(schema).openAPIV3Schema)));
}
