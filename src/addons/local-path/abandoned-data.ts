/** Keeps an add-on from starting on an empty volume while the volume of its deleted claim still has the data. */

import type { Problem } from '../../model/check.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { getObjects } from '../install/live-objects.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import type { KubeObject } from '../objects.ts';
import { claimOf, isReleased, policyCommand } from './volumes.ts';

export async function abandonedData(input: AddonInput, addon: string, objects: readonly KubeObject[]): Promise<readonly Problem[]> {
  const wanted = new Set(objects.flatMap(claimsFor));
  if (wanted.size === 0) return [];
  const found = await getObjects(input, ['persistentvolumes,persistentvolumeclaims', '--all-namespaces']);
  for (const one of found) {
    if (one.kind === 'PersistentVolumeClaim') wanted.delete(`${one.metadata.namespace}/${one.metadata.name}`);
    // It has been given back, and waits for its claim.
    else if (!fieldsOf(fieldsOf(one.spec).claimRef).uid) wanted.delete(claimOf(one));
  }
  return found
    .filter((volume) => isReleased(volume) && wanted.has(claimOf(volume)))
    .map((volume) => {
      const { name, creationTimestamp } = volume.metadata;
      return addonProblem(
        'error',
        addon,
        `the claim ${claimOf(volume)} would start empty, although the volume ${name} of ${creationTimestamp} has its former data`,
        `to use them: kubectl patch pv ${name} -p '{"spec":{"claimRef":{"uid":null}}}'; or, to erase them: ${policyCommand(name, 'Delete')}`,
      );
    });
}

/** NAMESPACE/NAME of the claims that it is or makes, unless they name their volume. */
function claimsFor({ kind, metadata: { namespace, name }, spec }: KubeObject): readonly string[] {
  const { volumeName, volumeClaimTemplates, replicas = 1, ordinals } = fieldsOf(spec);
  if (kind === 'PersistentVolumeClaim') return volumeName ? [] : [`${namespace}/${name}`];
  const first = Number(fieldsOf(ordinals).start ?? 0);
  return recordsOf(volumeClaimTemplates).flatMap(({ metadata }) =>
    Array.from({ length: Number(replicas ?? 1) }, (_, index) => `${namespace}/${fieldsOf(metadata).name}-${name}-${first + index}`),
  );
}
