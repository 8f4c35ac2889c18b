/** Finds the data and addresses that Kubernetes takes away when objects are deleted or changed. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { listed, plural } from '../../model/text.ts';
import type { AddonInput } from '../named-addon.ts';
import { isDefinition, isSame, type KubeObject, titleOf } from '../objects.ts';
import { readDeletedWith } from './deleted-with.ts';
import { getObjects } from './live-objects.ts';

/** On a definition whose objects only report a state. */
export const statusOnly = 'trivet.dev/status-only';

interface Change {
  /** As the cluster has them. */
  readonly deleted: readonly KubeObject[];
  /** The objects that stay, before and after. */
  readonly live?: readonly KubeObject[];
  readonly wanted?: readonly KubeObject[];
}

/** For each object with which something is lost, a text that names both. */
export async function goesWith(
  input: AddonInput,
  { deleted: own, live: staying = [], wanted = [] }: Change,
): Promise<ReadonlyMap<KubeObject, string>> {
  const held = new Map<KubeObject, string>();
  for (const live of staying) {
    const lost = lostByChange(live, fieldsOf(wanted.find((one) => isSame(one, live))?.spec));
    if (lost.length > 0) held.set(live, `of the ${titleOf(live)}: ${lost.join(', ')}`);
  }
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

function lostByChange(live: KubeObject, wanted: Readonly<Record<string, unknown>>): readonly string[] {
  const now = fieldsOf(live.spec);
  // A field that the add-on has set and no longer sets gets its default.
  const own = recordsOf(live.metadata.managedFields).filter(({ manager }) => manager === 'helm' || manager === 'trivet');
  const wasSet = (field: string) => own.some(({ fieldsV1 }) => `f:${field}` in fieldsOf(fieldsOf(fieldsV1)['f:spec']));
  const next: typeof wanted = { ...(wasSet('replicas') && { replicas: 1 }), ...(wasSet('type') && { type: 'ClusterIP' }), ...wanted };
  if (live.kind === 'StatefulSet') {
    const isDeleted =
      fieldsOf(next.persistentVolumeClaimRetentionPolicy ?? now.persistentVolumeClaimRetentionPolicy).whenScaled === 'Delete';
    const fewer = Number(now.replicas) - Number(next.replicas);
    return isDeleted && fewer > 0 ? [`the claims and data of the last ${plural(fewer, 'replica')}`] : [];
  }
  if (live.kind !== 'Service' || live.apiVersion !== 'v1') return [];
  const { type = now.type, loadBalancerIP: asked } = next;
  const addresses = balancerAddresses(live).filter((address) => type !== 'LoadBalancer' || (asked && asked !== address));
  const ports = /^(NodePort|LoadBalancer)$/.test(String(type)) ? recordsOf(next.ports) : [];
  const closed = recordsOf(now.ports).filter(
    ({ name, port, nodePort }) =>
      nodePort && !ports.some((one) => (one.nodePort ? one.nodePort === nodePort : one.name === name || one.port === port)),
  );
  return [...addresses.map((address) => `the address ${address}`), ...closed.map(({ nodePort }) => `the node port ${nodePort}`)];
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
