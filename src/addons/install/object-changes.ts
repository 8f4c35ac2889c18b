/** What applying an add-on changes in its objects, as a plan shows it. */

import { type Difference, differences, pathText } from '../../components/differences.ts';
import { fieldChange, secretsIn } from '../../components/field-change.ts';
import { type Change, type Effects, type FieldChange, joinEffects } from '../../model/change.ts';
import { fieldsOf } from '../../model/json.ts';
import type { AddonInput } from '../named-addon.ts';
import { contentOf, findSame, isCustom, isWorkload, type KubeObject, titleOf } from '../objects.ts';
import { editsOf } from './edits.ts';
import { onceApplied } from './live-objects.ts';

export interface Applying {
  readonly objects: readonly KubeObject[];
  /** Those of them that exist. */
  readonly live: readonly KubeObject[];
  /** From knownSecrets(). */
  readonly secrets: readonly string[];
}

/** Texts that no plan may show, wherever a template has put them. `values`: of a chart. */
export function knownSecrets(objects: readonly KubeObject[], ...values: readonly unknown[]): readonly string[] {
  const encoded = objects.flatMap((object) =>
    object.kind === 'Secret' ? Object.values(fieldsOf(contentOf(object).data)).map(String) : [],
  );
  const plain = [...values.flatMap((one) => secretsIn(one)), ...encoded.map((text) => Buffer.from(text, 'base64').toString().trim())];
  const all = [...plain, ...plain.map((text) => Buffer.from(text).toString('base64'))];
  return [...new Set(all)].filter((text) => text !== '').toSorted((one, other) => other.length - one.length);
}

/** The apiserver tells the result. `isChanged`: its manifest differs from the one that was applied. */
export async function manifestChanges(
  input: AddonInput,
  { objects, live, secrets }: Applying,
  isChanged: (object: KubeObject) => boolean,
): Promise<Effects> {
  const pairs = objects.map((object) => [object, findSame(live, object)] as const);
  const touched = pairs.flatMap(([object, now]) => (now && (isChanged(object) || editsOf(object, now).length > 0) ? [object] : []));
  const results = await onceApplied(input, touched);
  return joinEffects(
    ...pairs.map(([object, now]) => {
      if (now === undefined) return created(object);
      if (!touched.includes(object)) return undefined;
      const result = findSame(results, object);
      const found = differences(contentOf(now), contentOf(result ?? object)).filter(({ to }) => result !== undefined || to !== undefined);
      return found.length === 0 ? undefined : changed(now, found, secrets);
    }),
  );
}

/** Helm applies what differs from the release, and takes back edits of all but custom resources. `again`: as in Rendered. */
export function chartChanges({ objects, live, secrets }: Applying, released: readonly KubeObject[], again: readonly KubeObject[]): Effects {
  return joinEffects(
    ...objects.map((object, index) => {
      const twin = findSame(again, object);
      if (twin === undefined && again[index] !== undefined)
        return created({ ...object, metadata: { ...object.metadata, name: '(a random name)' } });
      const now = findSame(live, object);
      if (now === undefined) return created(object);
      const former = findSame(released, object) ?? now;
      const random = new Set(differences(contentOf(object), contentOf(twin ?? object)).map(({ path }) => pathText(path)));
      const own = differences(contentOf(former), contentOf(object)).filter(({ to }) => former !== now || to !== undefined);
      const edits = isCustom(object) ? [] : editsOf(former, now).filter(({ added }) => added === undefined);
      const edited = new Map(edits.map((edit) => [pathText(edit.path), edit]));
      const found = [
        ...own.map((one) => ({ ...one, from: (edited.get(pathText(one.path)) ?? one).from })),
        ...edits.filter(({ path }) => !own.some((one) => pathText(one.path) === pathText(path))),
      ];
      return found.length === 0 ? undefined : changed(now, found, secrets, random);
    }),
  );
}

export function created(object: KubeObject): Effects {
  return { changes: [{ verb: 'create', object: titleOf(object), hosts: [] }] };
}

const mostFields = 40;

/** `random`: the paths at which each rendering has another value. */
export function changeOf(live: KubeObject, found: readonly Difference[], secrets: readonly string[], random = new Set<string>()): Change {
  const fields = found.flatMap((one): readonly FieldChange[] => {
    const hidden = { values: secrets, all: live.kind === 'Secret' && one.path[1] !== 'labels' && one.path[0] !== 'type' };
    if (random.has(pathText(one.path))) return [{ ...fieldChange(one, { all: true }), to: '(random, unless the chart keeps it)' }];
    const parts = differences(one.from, one.to, one.path);
    return (parts.length === 0 ? [one] : parts).map((part) => fieldChange(part, hidden));
  });
  const more = fields.length > mostFields ? [{ path: `${fields.length - mostFields} more fields`, from: '…', to: '…' }] : [];
  return { verb: 'change', object: titleOf(live), fields: [...fields.slice(0, mostFields), ...more], hosts: [] };
}

export function changed(live: KubeObject, found: readonly Difference[], secrets: readonly string[], random?: Set<string>): Effects {
  const title = titleOf(live);
  const has = (pattern: RegExp) => found.some(({ path }) => pattern.test(pathText(path)));
  const { strategy, updateStrategy = strategy, replicas } = fieldsOf(live.spec);
  const { type } = fieldsOf(updateStrategy);
  const restarts = isWorkload(live) && has(/^spec\.template/) && type !== 'OnDelete';
  const stops = restarts && (type === 'Recreate' || (live.kind === 'StatefulSet' && replicas === 1));
  const moves = live.kind === 'Service' && has(/^spec\.(type|ports|selector|loadBalancer|externalIPs)|loadBalancerIPs$|address-pool$/);
  return {
    changes: [changeOf(live, found, secrets, random)],
    restarts: restarts ? [{ what: `the pods of the ${title}`, hosts: [] }] : [],
    interrupts: [
      ...(stops ? [`the clients of the ${title}, until its new pods are ready`] : []),
      ...(moves ? [`the clients of the ${title}, whose address, ports or pods change`] : []),
    ],
  };
}
