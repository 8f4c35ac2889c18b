/** What an object of the past needs beside itself, to run as it did. Pure. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import { type ApiObject, objectName } from './resources.ts';

const isOwnedBy = ({ body }: ApiObject, owner: ApiObject): boolean =>
  body.metadata.ownerReferences?.some(({ uid }) => uid === owner.body.metadata.uid) === true;

export const isClaim = ({ resource }: ApiObject): boolean => resource.kind === 'PersistentVolumeClaim';

export const isEphemeral = (one: ApiObject): boolean =>
  isClaim(one) && one.body.metadata.ownerReferences?.some(({ kind }) => kind === 'Pod') === true;

/** The claims that these objects, or those that they own, have made or mount. Without them, they would start on empty ones, or never. */
export function claimsOf(objects: readonly ApiObject[], past: readonly ApiObject[]): readonly ApiObject[] {
  const owned = Map.groupBy(
    past.flatMap((one) => (one.body.metadata.ownerReferences ?? []).map(({ uid }) => ({ uid, one }))),
    ({ uid }) => uid,
  );
  const family = new Set(objects);
  for (const { body } of family) for (const { one } of owned.get(body.metadata.uid) ?? []) family.add(one);
  const mounted = new Set([...family].flatMap(({ body }) => JSON.stringify(body.spec ?? {}).match(/(?<="claimName":")[^"]+/g) ?? []));
  const prefixes = [...family].flatMap(({ body }) =>
    recordsOf(fieldsOf(body.spec).volumeClaimTemplates).map(({ metadata }) => `${fieldsOf(metadata).name}-${body.metadata.name}-`),
  );
  return past.filter((one) => {
    const { name } = one.body.metadata;
    const isUsed = mounted.has(name) || prefixes.includes(name.replace(/\d+$/, '')) || (family.has(one) && !objects.includes(one));
    return isClaim(one) && !isEphemeral(one) && isUsed;
  });
}

/** A paused Deployment makes no ReplicaSet, and its pods may have had an earlier template. It adopts and scales those that exist. */
export function replicaSetsOf(objects: readonly ApiObject[], past: readonly ApiObject[]): readonly ApiObject[] {
  const revision = ({ body }: ApiObject): string | undefined => body.metadata.annotations?.['deployment.kubernetes.io/revision'];
  return objects
    .filter((one) => objectName(one).startsWith('deployment.apps/') && fieldsOf(one.body.spec).paused === true)
    .flatMap((deployment) =>
      past.filter(
        (one) =>
          one.resource.kind === 'ReplicaSet' &&
          isOwnedBy(one, deployment) &&
          (Number(fieldsOf(one.body.spec).replicas) > 0 || revision(one) === revision(deployment)),
      ),
    );
}
