/** What applying an add-on changes in its objects, as a plan shows it. */

import { type Difference, differences, pathText } from '../../components/differences.ts';
import { fieldChange, secretsIn } from '../../components/field-change.ts';
import { type Change, type Effects, type FieldChange, joinEffects } from '../../model/change.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import type { AddonInput } from '../named-addon.ts';
import { contentOf, findSame, imagesIn, isCustom, isWorkload, type KubeObject, titleOf } from '../objects.ts';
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
      if (now === undefined) return created(object, secrets);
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
        return created({ ...object, metadata: { ...object.metadata, name: '(a random name)' } }, secrets);
      const now = findSame(live, object);
      if (now === undefined) return created(object, secrets);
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

/** With the fields that tell what will run, and who reaches it or gets rights. */
export function created(object: KubeObject, secrets: readonly string[]): Effects {
  const spec = fieldsOf(object.spec);
  const namesIn = (list: unknown, key: string) => recordsOf(list).flatMap((one) => (one[key] === undefined ? [] : String(one[key])));
  const shown = {
    replicas: spec.replicas,
    images: imagesIn(object).map(({ image }) => image),
    type: object.kind === 'Service' ? spec.type : undefined,
    ports: namesIn(spec.ports, 'port'),
    hosts: namesIn(spec.rules, 'host'),
    storage: fieldsOf(fieldsOf(spec.resources).requests).storage,
    role: fieldsOf(object.roleRef).name,
  };
  const fields = Object.entries(shown).flatMap(([name, value]) => {
    const to = [value ?? []].flat().join(', ');
    return to === '' ? [] : fieldChange({ path: [name], from: undefined, to }, { values: secrets });
  });
  return { changes: [{ verb: 'create', object: titleOf(object), ...(fields.length > 0 && { fields }), hosts: [] }] };
}

function podSpecOf(workload: KubeObject): Readonly<Record<string, unknown>> {
  return fieldsOf(fieldsOf(fieldsOf(workload.spec).template).spec);
}

/** Kubernetes restarts no pod for a new value of its variables. */
export function outdatedVariables(live: readonly KubeObject[], { changes = [], restarts = [] }: Effects): readonly string[] {
  const changed = changes.filter(({ fields }) => fields?.some(({ path }) => /^data\b/.test(path))).map(({ object }) => object);
  const staying = live.filter((one) => isWorkload(one) && !restarts.some(({ what }) => `${what},`.startsWith(`${podsOf(one)},`)));
  return staying.flatMap((workload) => {
    const { name, namespace } = workload.metadata;
    const { initContainers, containers } = podSpecOf(workload);
    const sources = [initContainers, containers]
      .flatMap(recordsOf)
      .flatMap(({ env, envFrom }) => [...recordsOf(envFrom), ...recordsOf(env).map(({ valueFrom }) => fieldsOf(valueFrom))]);
    const titles = sources.flatMap(({ secretRef, secretKeyRef, configMapRef, configMapKeyRef }) => [
      `Secret ${namespace}/${fieldsOf(secretRef ?? secretKeyRef).name}`,
      `ConfigMap ${namespace}/${fieldsOf(configMapRef ?? configMapKeyRef).name}`,
    ]);
    const used = changed.filter((title) => titles.includes(title));
    const command = `kubectl -n ${namespace} rollout restart ${workload.kind.toLowerCase()}/${name}`;
    return used.length === 0 ? [] : `${podsOf(workload)} keep the old values of the ${used.join(' and ')} until they restart: ${command}`;
  });
}

const podsOf = (workload: KubeObject): string => `the pods of the ${titleOf(workload)}`;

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
  const parts = found.flatMap(({ path, from, to }) => differences(from, to, path));
  const after = (...path: readonly string[]): unknown => {
    const part = parts.find((one) => pathText(one.path) === pathText(path));
    return part ? part.to : path.reduce<unknown>((value, key) => fieldsOf(value)[key], live);
  };
  const strategy = live.kind === 'Deployment' ? 'strategy' : 'updateStrategy';
  const [type, atOnce] = [after('spec', strategy, 'type'), after('spec', strategy, 'rollingUpdate', 'maxUnavailable')];
  const replicas = Number(after('spec', 'replicas') ?? 1);
  const ends = isWorkload(live) && replicas === 0 && fieldsOf(live.spec).replicas !== 0;
  const restarts = isWorkload(live) && has(/^spec\.template/) && type !== 'OnDelete' && replicas > 0;
  const allAtOnce = type === 'Recreate' || atOnce === '100%' || (live.kind === 'Deployment' && Number(atOnce) >= replicas);
  const stops = restarts && (allAtOnce || (live.kind === 'StatefulSet' && replicas === 1));
  const scratch = recordsOf(podSpecOf(live).volumes).flatMap(({ name, emptyDir }) => (emptyDir ? String(name) : []));
  const losing = scratch.length === 0 ? '' : `, without their emptyDir data (${scratch.join(', ')})`;
  const moves = live.kind === 'Service' && has(/^spec\.(type|ports|selector|loadBalancer|externalIPs)|loadBalancerIPs$|address-pool$/);
  return {
    changes: [changeOf(live, found, secrets, random)],
    restarts: restarts ? [{ what: `${podsOf(live)}${losing}`, hosts: [] }] : [],
    interrupts: [
      ...(ends ? [`the clients of the ${title}, which keeps no pod`] : []),
      ...(stops ? [`the clients of the ${title}, until its new pods are ready`] : []),
      ...(moves ? [`the clients of the ${title}, whose address, ports or pods change`] : []),
    ],
  };
}
