/** Decides which objects of the past are created again in the running cluster, and in which form. Pure. */

import { isIP } from 'node:net';
import { grantLabel } from '../../components/access/grants.ts';
import { Failure } from '../../model/failure.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { claimsOf, isClaim, isEphemeral, replicaSetsOf } from './companions.ts';
import { isCustom, isFinished, ordersRestore } from './finished.ts';
import { type ApiObject, objectName } from './resources.ts';

export interface Return {
  readonly past: ApiObject;
  readonly body: ApiObject['body'];
  /** Shown in the plan. */
  readonly note?: string;
  /** A retained volume that still names the deleted claim. */
  readonly releases?: ApiObject;
  /** A Service that asks for its former address, until it has one. */
  readonly isPinned?: true;
  /** A claim that gets a new volume. */
  readonly isEmpty?: true;
}

export interface ReturnPlan {
  readonly create: readonly Return[];
  readonly leftOut: readonly { readonly object: string; readonly reason: string }[];
  /** Those that this run or an earlier one creates. */
  readonly awaited: readonly ApiObject[];
  /** Claims that exist without their former data, each with the way back. */
  readonly strayed: readonly string[];
  /** All claims that would have another volume in place of their data, each with the reason. */
  readonly withoutData: readonly string[];
}

/** Policies and data come before the pods that need them; a quota refuses everything until it has been counted. */
const order = [
  'Namespace',
  'NetworkPolicy',
  'ServiceAccount',
  'Role',
  'RoleBinding',
  'Secret',
  'ConfigMap',
  'LimitRange',
  'PersistentVolumeClaim',
  'Service',
  'ReplicaSet',
  '',
  'ResourceQuota',
];

export function stageOf({ resource }: ApiObject): number {
  return order.indexOf(order.includes(resource.kind) ? resource.kind : '');
}

/**
 * `all`: the namespace in the past. `present`: its objects now, and all volumes. `named`: brought back whoever owns it, with only what it
 * needs. Throws KUBERNETES.
 */
export function planReturn(all: readonly ApiObject[], present: readonly ApiObject[], named?: ApiObject): ReturnPlan {
  const living = new Map(present.map((one) => [objectName(one), one]));
  const releases = newerReleases(all, present);
  const chosen = named === undefined ? all : [...all.filter(({ resource }) => !resource.namespaced), named];
  const whyOut = (one: ApiObject): string | undefined => (one === named ? undefined : whyNot(one, all, releases));
  const missing = chosen.filter((one) => !living.has(objectName(one)) && whyOut(one) === undefined);
  const claims = claimsOf(missing, all);
  const needed = new Set([...claims, ...replicaSetsOf(missing, all)]);
  const past = [...new Set([...chosen, ...needed, ...claimsOf(named === undefined ? [] : [named], all)])];
  refuseEndingClaims(
    past.filter((one) => needed.has(one) || !one.body.metadata.deletionTimestamp),
    living,
  );
  const judged = past.map((one) => {
    const found = living.get(objectName(one));
    const exists = found && (found.body.metadata.deletionTimestamp ? 'still being deleted; run this again when it is gone' : 'exists');
    const against = needed.has(one) ? undefined : whyOut(one);
    return { one, reason: exists ?? against, isNew: against === undefined && found?.body.metadata.uid !== one.body.metadata.uid };
  });
  const create = judged
    .flatMap(({ one, reason }) => (reason === undefined ? [returned(one, living)] : []))
    .sort((one, other) => stageOf(one.past) - stageOf(other.past));
  const strayed = past.flatMap((one) => strayedClaim(one, living));
  return {
    create,
    leftOut: judged.flatMap(({ one, reason }) => (reason === undefined ? [] : [{ object: objectName(one), reason }])),
    awaited: judged.flatMap(({ one, isNew }) => (isNew ? one : [])),
    strayed,
    withoutData: [
      ...create.flatMap(({ past: one, note, isEmpty }) => (isEmpty ? `${objectName(one)} would come back ${note}` : [])),
      ...strayed,
      ...claims.flatMap((one) => (strayedClaim(one, living).length === 0 ? replacedClaim(one, living) : [])),
    ],
  };
}

function releaseOf({ body: { metadata } }: ApiObject): string | undefined {
  return metadata.labels?.owner === 'helm' ? metadata.labels.name : undefined;
}

/** Helm takes the highest revision for the present one, and a new installation counts from 1. */
function newerReleases(past: readonly ApiObject[], present: readonly ApiObject[]): ReadonlySet<string | undefined> {
  const known = new Set(past.filter(releaseOf).map(({ body }) => Object(body.data).release));
  return new Set(present.filter((one) => releaseOf(one) && !known.has(Object(one.body.data).release)).map(releaseOf));
}

const retain = (volume: string): string => `kubectl patch pv ${volume} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;

/** A StatefulSet or an operator has made a new claim of the same name, and the volume of the former one is still there. */
function strayedClaim(past: ApiObject, living: ReadonlyMap<string, ApiObject>): readonly string[] {
  const now = isClaim(past) && !isEphemeral(past) ? living.get(objectName(past)) : undefined;
  const [former, other] = [past, now].map((one) => Object(one?.body.spec).volumeName);
  const volume = living.get(`persistentvolume/${former}`)?.body;
  const { claimRef } = Object(volume?.metadata.deletionTimestamp ? {} : volume?.spec);
  const { name, namespace } = past.body.metadata;
  if (now === undefined || former === other || claimRef?.name !== name || claimRef.namespace !== namespace) return [];
  const commands = [...[former, other].filter(Boolean).map(retain), `kubectl -n ${namespace} delete pvc ${name}`];
  return [
    `the claim ${name} has ${other ? `the volume ${other}` : 'no volume'} now, and its former data are in the volume ${former}. To go back, scale its workload to 0, then: ${commands.join(' && ')}`,
  ];
}

function replacedClaim(past: ApiObject, living: ReadonlyMap<string, ApiObject>): readonly string[] {
  const now = living.get(objectName(past));
  const [former, other] = [past, now].map((one) => Object(one?.body.spec).volumeName);
  if (now === undefined || former === undefined || former === other) return [];
  return [`the claim ${past.body.metadata.name} has been made anew, and the volume ${former} is deleted, or has another claim`];
}

/** Once they are gone, a StatefulSet or an operator that has come back would make empty ones. */
function refuseEndingClaims(past: readonly ApiObject[], living: ReadonlyMap<string, ApiObject>): void {
  const claims = past.filter((one) => isClaim(one) && !isEphemeral(one));
  const ending = claims.map(objectName).filter((name) => living.get(name)?.body.metadata.deletionTimestamp);
  if (ending.length === 0) return;
  throw new Failure('KUBERNETES', 'claims are still being deleted, and would be replaced by empty ones; nothing was changed', {
    findings: ending,
    remedy: `to keep their data, set the reclaim policy of their volumes to Retain now. Then delete the pods that use them, and run this again; kubectl -n ${claims[0]?.body.metadata.namespace} describe pvc names both`,
  });
}

function whyNot(object: ApiObject, all: readonly ApiObject[], releases: ReadonlySet<string | undefined>): string | undefined {
  const { metadata } = object.body;
  const name = objectName(object);
  const isSelected = (one: ApiObject) => objectName(one) === `service/${metadata.name}` && Object(one.body.spec).selector !== undefined;
  if (metadata.deletionTimestamp !== undefined) return 'was being deleted at that time';
  if (metadata.labels?.[grantLabel] !== undefined) return 'personal access, which may have been revoked';
  if (releases.has(releaseOf(object))) return 'Helm has a newer history of this release';
  // A controller would make these again, but with other data.
  const holdsData = /^(secret|persistentvolumeclaim|namespace)\//.test(name) && !isEphemeral(object);
  const isOwned = !holdsData && metadata.ownerReferences?.some(({ controller }) => controller);
  if (isOwned || name === 'configmap/kube-root-ca.crt' || (name.startsWith('endpoints/') && all.some(isSelected)))
    return 'made by a controller';
  if (ordersRestore(object)) return 'would restore a backup over the data';
  return isFinished(object) ? 'had finished, and would run again' : undefined;
}

function returned(past: ApiObject, living: ReadonlyMap<string, ApiObject>): Return {
  const { metadata, status, ...rest } = structuredClone(past.body);
  const { name, namespace, labels = {}, annotations = {} } = metadata;
  // Kinds without a subresource for their status keep it; the others drop it.
  const body: ApiObject['body'] = { ...rest, status, metadata: { name, namespace, labels, annotations, uid: '' } };
  const spec = Object(body.spec);
  const drop = (from: Record<string, unknown> | undefined, pattern: RegExp): void => {
    for (const key of Object.keys(from ?? {})) if (pattern.test(key)) delete from?.[key];
  };
  switch (objectName(past).split('/')[0]) {
    case 'job.batch':
      if (spec.manualSelector) break;
      drop(spec, /^selector$/);
      for (const own of [labels, spec.template.metadata?.labels]) drop(own, /controller-uid$/);
      break;
    case 'pod':
      drop(
        spec,
        JSON.stringify(metadata.managedFields ?? []).includes('"f:nodeName"')
          ? /^ephemeralContainers$/
          : /^(nodeName|ephemeralContainers)$/,
      );
      break;
    case 'service': {
      const [address = '', ...others] = balancerAddresses(past.body);
      const asks = spec.loadBalancerIP !== undefined || Object.values(annotations).some((value) => value.includes(address));
      if (isIP(address) === 0 || others.length > 0 || asks) break;
      spec.loadBalancerIP = address;
      return { past, body, isPinned: true, note: `with the address ${address}, if that is free` };
    }
    case 'statefulset.apps':
      if ((Object(status).updatedReplicas ?? 0) >= (Object(status).replicas ?? 0)) break;
      return { past, body, note: 'whose update was unfinished: ALL its pods get the newer template' };
    case 'secret':
      if (body.type !== 'kubernetes.io/service-account-token') break;
      drop(annotations, /service-account\.uid$/);
      return { past, body: { ...body, data: {} }, note: 'with a new token' };
    case 'persistentvolumeclaim': {
      const former = spec.volumeName;
      const volume = living.get(`persistentvolume/${former}`);
      const { claimRef, persistentVolumeReclaimPolicy: policy } = Object(volume?.body.spec);
      drop(annotations, /^(pv|volume(\.beta)?)\.kubernetes\.io\/(bind-completed|bound-by-controller|selected-node|storage-provisioner)$/);
      const isOwn = claimRef === undefined || (claimRef.name === name && claimRef.namespace === namespace);
      if (volume && policy === 'Retain' && isOwn && !volume.body.metadata.deletionTimestamp) {
        return { past, body, note: `with its retained volume ${former}`, ...(claimRef && { releases: volume }) };
      }
      drop(spec, /^volumeName$/);
      if (volume && isOwn && !volume.body.metadata.deletionTimestamp) {
        return {
          past,
          body,
          isEmpty: true,
          note: `WITHOUT ITS DATA, although the volume ${former} still exists. To get them back, first: ${retain(former)}`,
        };
      }
      if (former !== undefined)
        return { past, body, isEmpty: true, note: `WITHOUT ITS DATA: the volume ${former} is deleted, or has another claim` };
    }
  }
  if (ordersRestore(past) || isFinished(past)) return { past, body, note: 'which RUNS AGAIN' };
  return { past, body, ...(isCustom(past) && status !== undefined && { note: 'which its operator takes for new' }) };
}
