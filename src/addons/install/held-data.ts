/** Finds the data that would be deleted together with an object. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import type { AddonInput } from '../named-addon.ts';
import { isDefinition, isSame, type KubeObject, titleOf } from '../objects.ts';
import { getObjects } from './live-objects.ts';

/** On a definition whose objects only report a state. */
export const statusOnly = 'trivet.dev/status-only';

/** Names the object with its data; undefined if it has none. `own`: objects that are deleted anyway. */
export async function heldData(input: AddonInput, live: KubeObject, own: readonly KubeObject[]): Promise<string | undefined> {
  const { kind, metadata, spec } = live;
  const title = titleOf(live);
  const claimsIn = (namespace: string) => getObjects(input, ['persistentvolumeclaims', '-n', namespace]);
  const withAll = (objects: readonly KubeObject[]) =>
    objects.length === 0 ? undefined : `${title}, with ${listed(objects.map(titleOf), 20)}`;
  if (kind === 'PersistentVolumeClaim' || kind === 'PersistentVolume') return `${title}, with its data`;
  if (kind === 'Namespace') return `${withAll(await claimsIn(metadata.name)) ?? title} and whatever else is in it`;
  if (isDefinition(live) && metadata.annotations?.[statusOnly] === undefined)
    return withAll(
      (await getObjects(input, [metadata.name, '--all-namespaces'])).filter((one) => !own.some((other) => isSame(one, other))),
    );
  if (!metadata.namespace || spec === undefined || ['Service', 'Deployment', 'DaemonSet'].includes(kind)) return undefined;
  // Kubernetes deletes a claim with its owner: a StatefulSet with such a policy, or the custom resource of a database.
  const isOwned = (claim: KubeObject) => recordsOf(fieldsOf(claim.metadata).ownerReferences).some(({ uid }) => uid === metadata.uid);
  return withAll((await claimsIn(metadata.namespace)).filter(isOwned));
}

/** `a, b and 3 more` */
export function listed(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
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
