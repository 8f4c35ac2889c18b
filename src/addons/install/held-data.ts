/** Finds the data that would be deleted together with an object. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import { listed } from '../../model/text.ts';
import type { AddonInput } from '../named-addon.ts';
import { isDefinition, isSame, type KubeObject, titleOf } from '../objects.ts';
import { readDeletedWith } from './deleted-with.ts';
import { getObjects } from './live-objects.ts';

/** On a definition whose objects only report a state. */
export const statusOnly = 'trivet.dev/status-only';

/** For each of the objects that are deleted and have data, a text that names them. */
export async function heldData(input: AddonInput, own: readonly KubeObject[]): Promise<ReadonlyMap<KubeObject, string>> {
  const held = new Map<KubeObject, string>();
  if (own.length === 0) return held;
  const deletedWith = await readDeletedWith(input);
  for (const live of own) {
    const following = deletedWith(live).filter(isForData);
    const lost = following.filter((one) => !isDefinition(one));
    for (const { metadata } of [live, ...following].filter(isDefinition)) {
      if (metadata.annotations?.[statusOnly] !== undefined) continue;
      for (const one of await getObjects(input, [metadata.name, '--all-namespaces']))
        if (!own.some((other) => isSame(one, other))) lost.push(one);
    }
    const names = [...(/^PersistentVolume(Claim)?$/.test(live.kind) ? ['its data'] : []), ...lost.map(titleOf)];
    const text = `${titleOf(live)}${names.length === 0 ? '' : `, with ${listed(names, 20)}`}`;
    if (live.kind === 'Namespace') held.set(live, `${text} and whatever else is in it`);
    else if (names.length > 0) held.set(live, text);
  }
  return held;
}

export function isKeptByHelm({ metadata }: KubeObject): boolean {
  return metadata.annotations?.['helm.sh/resource-policy'] === 'keep';
}

export function isForData(object: KubeObject): boolean {
  return isDefinition(object) || /^(Namespace|PersistentVolume(Claim)?)$/.test(object.kind);
}

/** Those that a StatefulSet has made from its templates, and that outlive it. */
export async function lastingClaims(input: AddonInput, { kind, metadata, spec }: KubeObject): Promise<readonly KubeObject[]> {
  if (kind !== 'StatefulSet') return [];
  const names = recordsOf(fieldsOf(spec).volumeClaimTemplates).map((template) => `${fieldsOf(template.metadata).name}-${metadata.name}`);
  const claims = await getObjects(input, ['persistentvolumeclaims', '-n', metadata.namespace ?? '']);
  return claims.filter((claim) => names.includes(claim.metadata.name.replace(/-\d+$/, '')) && !claim.metadata.ownerReferences);
}
