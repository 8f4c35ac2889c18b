/** What has changed in an object, and by which managers. Pure. */

import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../model/json.ts';
import { type ApiObject, objectName } from './resources.ts';

export interface ObjectChange {
  readonly change: 'created' | 'changed' | 'replaced' | 'deleted';
  readonly namespace: string | undefined;
  readonly object: string;
  /** Kubernetes does not record who deletes an object or a field. */
  readonly managers: readonly string[];
  readonly fields: readonly FieldChange[];
}

export interface Shown {
  readonly showSecrets: boolean;
  readonly showStatus: boolean;
}

interface FieldChange {
  readonly path: string;
  readonly from: unknown;
  readonly to: unknown;
}

const ignored =
  /^(apiVersion|metadata\.(resourceVersion|generation|managedFields|uid|creationTimestamp|annotations\.kubectl\.kubernetes\.io\/last-applied-configuration))$/;

/** undefined: nothing. Annotations of Secrets are hidden too: tools keep copies of the values there. */
export function objectChange(
  before: ApiObject | undefined,
  after: ApiObject | undefined,
  { showSecrets, showStatus }: Shown,
): ObjectChange | undefined {
  const object = after ?? before;
  if (object === undefined) return undefined;
  const isSame = before?.body.metadata.uid === after?.body.metadata.uid;
  const hides = (path: string) => !showSecrets && object.resource.kind === 'Secret' && /^(data|metadata\.annotations)\b/.test(path);
  const hidden = (value: unknown) => (value === undefined ? value : '«secret»');
  const fields = (before && after ? fieldChanges('', before.body, after.body) : [])
    .filter(({ path }) => showStatus || !/^status\b/.test(path))
    .map((field) => (hides(field.path) ? { ...field, from: hidden(field.from), to: hidden(field.to) } : field));
  if (isSame && fields.length === 0) return undefined;
  const [earlier, entries] = [(isSame && before?.body.metadata.managedFields) || [], after?.body.metadata.managedFields ?? []];
  const renewed = entries.filter(
    ({ manager, time, subresource }) =>
      !earlier.some((one) => one.manager === manager && one.time === time && one.subresource === subresource),
  );
  return {
    change: before === undefined ? 'created' : after === undefined ? 'deleted' : isSame ? 'changed' : 'replaced',
    namespace: object.body.metadata.namespace,
    object: objectName(object),
    managers: [
      ...new Set(
        (renewed.length > 0 ? renewed : entries.filter(({ fieldsV1 }) => fields.some(({ path }) => owns(fieldsV1, path)))).flatMap(
          ({ manager }) => manager ?? [],
        ),
      ),
    ],
    fields,
  };
}

/** For changes within one second, which leave the time of a manager as it is. Lists count as a whole. */
function owns(tree: unknown, path: string): boolean {
  return Object.entries(Object(tree)).some(([field, below]) => {
    const name = field.slice(2);
    return path === name || path.startsWith(`${name}[`) || (path.startsWith(`${name}.`) && owns(below, path.slice(name.length + 1)));
  });
}

function fieldChanges(path: string, from: unknown, to: unknown): readonly FieldChange[] {
  if (ignored.test(path) || isDeepStrictEqual(from, to)) return [];
  if (Array.isArray(from) && Array.isArray(to)) {
    return (from.length > to.length ? from : to).flatMap((_, index) => fieldChanges(`${path}[${index}]`, from[index], to[index]));
  }
  const [one, other] = [from ?? {}, to ?? {}];
  if (!isRecord(one) || !isRecord(other) || isDeepStrictEqual(one, other)) return [{ path, from, to }];
  const [old, present] = [new Map(Object.entries(one)), new Map(Object.entries(other))];
  return Object.keys({ ...one, ...other }).flatMap((key) => fieldChanges(path ? `${path}.${key}` : key, old.get(key), present.get(key)));
}

/** Ends with a newline. Long values are cut to where they differ. */
export function changeText({ change, namespace, object, managers, fields }: ObjectChange): string {
  const lines = fields.map(({ path, from, to }) => {
    const [one = '(none)', other = '(none)'] = [from, to].map((value): string | undefined => JSON.stringify(value));
    const start = Math.max(one.length, other.length) > 60 ? one.split('').findIndex((letter, index) => letter !== other[index]) - 20 : 0;
    const cut = (text: string) => (start > 0 ? `…${text.slice(start)}` : text).replace(/^(.{60}).+/su, '$1…');
    return `    ${path}: ${cut(one)} → ${cut(other)}`;
  });
  const title = `${change.padEnd(8)} ${object}${namespace ? ` in ${namespace}` : ''}${managers.length > 0 ? `, by ${managers.join(', ')}` : ''}`;
  return [title, ...lines].map((line) => `${line.replace(/\p{Cc}/gu, '?')}\n`).join('');
}
