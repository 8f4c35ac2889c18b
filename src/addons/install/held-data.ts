/** Finds the data and addresses that Kubernetes takes away when objects are deleted or changed. */

import { fieldsOf, listOf, recordsOf } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { listed, plural } from '../../model/text.ts';
import type { AddonInput } from '../named-addon.ts';
import { isDefinition, isSame, type KubeObject, titleOf } from '../objects.ts';
import { isSpent } from './chart-hooks.ts';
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
    const lost = lostByChange(live, wanted.find((one) => isSame(one, live)) ?? live);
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

/** Names what is lost when hooks take the place of these objects. */
export async function deletedByHooks(input: AddonInput, replaced: readonly KubeObject[]): Promise<readonly string[]> {
  const held = await goesWith(input, { deleted: replaced });
  return replaced.flatMap((object) => held.get(object) ?? (isSpent(object) ? [] : titleOf(object)));
}

function lostByChange(live: KubeObject, wanted: KubeObject): readonly string[] {
  const now = fieldsOf(live.spec);
  // A field that the add-on has set and no longer sets gets its default.
  const own = recordsOf(live.metadata.managedFields).filter(({ manager }) => manager === 'helm' || manager === 'trivet');
  const wasSet = (field: string) => own.some(({ fieldsV1 }) => `f:${field}` in fieldsOf(fieldsOf(fieldsV1)['f:spec']));
  const defaults = Object.entries({ replicas: 1, type: 'ClusterIP', externalIPs: [] }).filter(([field]) => wasSet(field));
  const next = { ...Object.fromEntries(defaults), ...fieldsOf(wanted.spec) };
  if (live.kind === 'StatefulSet') {
    const isDeleted =
      fieldsOf(next.persistentVolumeClaimRetentionPolicy ?? now.persistentVolumeClaimRetentionPolicy).whenScaled === 'Delete';
    const fewer = Number(now.replicas) - Number(next.replicas);
    return isDeleted && fewer > 0 ? [`the claims and data of the last ${plural(fewer, 'replica')}`] : [];
  }
  if (live.kind !== 'Service' || live.apiVersion !== 'v1') return [];
  const { type = now.type, externalIPs = now.externalIPs } = next;
  const [asked, pool] = type === 'LoadBalancer' ? [askedAddresses(wanted), askedPool(wanted)] : [[], undefined];
  const otherPool = pool !== undefined && pool !== (annotation(live, /\/ip-allocated-from-pool$/) ?? pool);
  const instead = asked.join(', ') || (otherPool ? `one of the pool ${pool}` : '');
  const addresses = [
    ...balancerAddresses(live)
      .filter((address) => type !== 'LoadBalancer' || (instead !== '' && !asked.includes(address)))
      .map((address) => `${address}${instead && `, which becomes ${instead}`}`),
    ...listOf(now.externalIPs).filter((address) => !listOf(externalIPs).includes(address)),
  ];
  const ports = /^(NodePort|LoadBalancer)$/.test(String(type)) ? recordsOf(next.ports) : [];
  const closed = recordsOf(now.ports).filter(
    ({ name, port, nodePort }) =>
      nodePort && !ports.some((one) => (one.nodePort ? one.nodePort === nodePort : one.name === name || one.port === port)),
  );
  return [...addresses.map((address) => `the address ${address}`), ...closed.map(({ nodePort }) => `the node port ${nodePort}`)];
}

function annotation({ metadata }: KubeObject, key: RegExp): string | undefined {
  return Object.entries(metadata.annotations ?? {}).find(([name]) => key.test(name))?.[1] || undefined;
}

/** Those that a Service asks for: in its spec, or with an annotation of MetalLB, kube-vip or Cilium. */
export function askedAddresses(service: KubeObject): readonly string[] {
  const asked = annotation(service, /\/loadbalancerips$|lb-?ipam.*ips$/i) ?? fieldsOf(service.spec).loadBalancerIP;
  return String(asked ?? '').match(/[^\s,]+/g) ?? [];
}

export function askedPool(service: KubeObject): string | undefined {
  return annotation(service, /^metallb\..*\/address-pool$/);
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
