/**
 * Finds what others have changed in an object of an add-on. The apiserver records who has last set each field: a value that is still
 * trivet's or Helm's differs only by a default, a spelling or a webhook.
 */

import { isDeepStrictEqual } from 'node:util';
import { asList, asObject } from '../../components/apply-difference.ts';
import type { Difference } from '../../components/differences.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { isObject, parseJson, recordsOf } from '../../model/json.ts';
import { contentOf, type KubeObject } from '../objects.ts';

/** `from`: the present value. `to`: that of the add-on. */
export interface Edit extends Difference {
  /** A controller, such as an autoscaler, rightly owns what it sets. */
  readonly by: 'hand' | 'controller';
  /** Of what was added, and so stays when the object is applied: its JSON pointer. */
  readonly added?: string;
}

export interface Edited {
  readonly object: KubeObject;
  readonly live: KubeObject;
  readonly edits: readonly Edit[];
}

interface Owner {
  readonly manager: string;
  /** Its part of FieldsV1 at this place. Empty: all of the value. */
  readonly fields: JsonObject;
  /** It owns a value that contains this one. */
  readonly inherited?: boolean;
}

interface Place {
  readonly path: readonly string[];
  readonly pointer: string;
  readonly owners: readonly Owner[];
}

/** The programs with which people change objects. */
export function isByHand(manager: string): boolean {
  return /^(kubectl|k9s|oc$|(open|free)?lens|headlamp|dashboard|kuboard|node-fetch|mozilla|curl|python|openapi-generator)/i.test(manager);
}

const isOurs = ({ manager }: Owner): boolean => manager === 'trivet' || manager === 'helm';
const isHand = ({ manager }: Owner): boolean => isByHand(manager);
/** These send whole objects, and so own every default too. */
const sendsAll = ({ manager }: Owner): boolean => /^kubectl-(create|replace|client-side-apply)$/.test(manager);

export function editsOf(wanted: KubeObject, live: KubeObject): readonly Edit[] {
  const owners = recordsOf(live.metadata.managedFields).flatMap(({ manager, fieldsV1: fields }) =>
    isObject(fields) && Object.keys(fields).length > 0 ? { manager: String(manager), fields } : [],
  );
  // People fill in Secrets, scale what names no number, and annotate everything.
  const isTheirs = ({ path, added }: Edit) =>
    added !== undefined && (live.kind === 'Secret' || path.includes('metadata') || added === '/spec/replicas');
  return compare(contentOf(wanted), contentOf(live), { path: [], pointer: '', owners }).filter((edit) => !isTheirs(edit));
}

function compare(wanted: Json | undefined, live: Json | undefined, place: Place): readonly Edit[] {
  const { path, owners } = place;
  const edit = (by: Edit['by']): readonly Edit[] => [{ path, from: live, to: wanted, by }];
  if (wanted === undefined || wanted === null) return live === undefined ? [] : additions(live, place);
  if (live === undefined || live === null) {
    // The apiserver stores no empty values, and drops the fields of features that are off.
    if (withoutEmpty(wanted) === undefined || owners.some((one) => isOurs(one) && !one.inherited)) return [];
    return edit(owners.some((one) => !isOurs(one) && !isHand(one)) ? 'controller' : 'hand');
  }
  if (isObject(wanted) && isObject(live)) return compareMaps(wanted, live, place);
  const keys = owners.flatMap(({ fields }) => Object.keys(fields)).find((key) => key.startsWith('k:'));
  if (keys !== undefined) return compareItems(asList(wanted), asList(live), Object.keys(itemOf(keys)), place);
  const isSame = typeof wanted === 'object' ? isDeepStrictEqual(withoutEmpty(wanted), withoutEmpty(live)) : `${wanted}` === `${live}`;
  if (isSame || owners.length === 0 || owners.some((one) => isOurs(one) && !one.inherited)) return [];
  return owners.some(isHand) ? edit('hand') : owners.every(isOurs) ? [] : edit('controller');
}

function compareMaps(wanted: JsonObject, live: JsonObject, { path, pointer, owners }: Place): readonly Edit[] {
  return [...new Set([...Object.keys(wanted), ...Object.keys(live)])].flatMap((key) => {
    const inner = owners.flatMap(({ manager, fields }): readonly Owner[] => {
      if (Object.keys(fields).length === 0) return [{ manager, fields, inherited: true }];
      return `f:${key}` in fields ? [{ manager, fields: asObject(fields[`f:${key}`]) }] : [];
    });
    const escaped = key.replaceAll('~', '~0').replaceAll('/', '~1');
    return compare(wanted[key], live[key], { path: [...path, key], pointer: `${pointer}/${escaped}`, owners: inner });
  });
}

/** `keys`: the fields that identify an item. A manifest may leave one of them to its default. */
function compareItems(
  wanted: readonly Json[],
  live: readonly Json[],
  keys: readonly string[],
  { path, pointer, owners }: Place,
): readonly Edit[] {
  const fits = (some: Json, item: Json) => keys.every((key) => (asObject(some)[key] ?? asObject(item)[key]) === asObject(item)[key]);
  const at = (item: Json) => [...path, `[${asObject(item).name ?? keys.flatMap((key) => asObject(item)[key] ?? []).join('/')}]`];
  const present = live.flatMap((item, index) => {
    const inner = owners.flatMap(({ manager, fields }) =>
      Object.entries(fields).flatMap(([key, own]) =>
        key.startsWith('k:') && fits(itemOf(key), item) ? { manager, fields: asObject(own) } : [],
      ),
    );
    // Of two variables with one name, the last one counts.
    const own = wanted.find((one) => isDeepStrictEqual(one, item)) ?? wanted.findLast((one) => fits(one, item));
    return compare(own, item, { path: at(item), pointer: `${pointer}/${index}`, owners: inner });
  });
  const gone = wanted.filter((one) => !live.some((item) => fits(one, item)));
  return [...present, ...gone.map((one): Edit => ({ path: at(one), from: undefined, to: one, by: 'hand' }))];
}

function additions(live: Json, place: Place): readonly Edit[] {
  const { path, pointer, owners } = place;
  const hands = owners.filter((one) => isHand(one) && !one.inherited && (!sendsAll(one) || path.at(-1)?.startsWith('[')));
  if (hands.length === 0) return [];
  const isWhole = hands.some(({ fields }) => '.' in fields || Object.keys(fields).length === 0);
  if (isWhole && !owners.some((one) => isOurs(one) && !one.inherited))
    return [{ path, from: live, to: undefined, by: 'hand', added: pointer }];
  return isObject(live) || Array.isArray(live) ? compare(isObject(live) ? {} : [], live, place) : [];
}

function itemOf(key: string): JsonObject {
  const item = parseJson(key.slice(2));
  return isObject(item) ? item : {};
}

function withoutEmpty(value: Json | undefined): Json | undefined {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => withoutEmpty(item) ?? null);
  if (!isObject(value)) return value || undefined;
  const entries = Object.entries(value)
    .map(([key, inner]) => [key, withoutEmpty(inner)])
    .filter(([, kept]) => kept !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
