/** The volumes of trivet's StorageClass, and their reclaim policies. Pure. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import type { KubeObject } from '../objects.ts';

export function isLocalVolume({ metadata, spec }: KubeObject): boolean {
  return (
    metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === 'rancher.io/local-path' &&
    fieldsOf(spec).storageClassName === 'local-path'
  );
}

/** Whether its claim is gone, and its files stay until someone frees them. */
export function isReleased(volume: KubeObject): boolean {
  const { persistentVolumeReclaimPolicy: policy } = fieldsOf(volume.spec);
  return isLocalVolume(volume) && fieldsOf(volume.status).phase === 'Released' && policy === 'Retain' && !isEphemeral(volume);
}

/** Until ephemeral-volumes.sh has changed its policy. */
function isEphemeral(volume: KubeObject): boolean {
  return directoryOf(volume).includes(`/ephemeral_${volume.metadata.name}_`) && !volume.metadata.labels?.['trivet.dev/ephemeral'];
}

export function directoryOf({ spec }: KubeObject): string {
  const { local, hostPath } = fieldsOf(spec);
  return String(fieldsOf(local ?? hostPath).path);
}

/** NAMESPACE/NAME of its present or former claim. */
export function claimOf({ spec }: KubeObject): string {
  const { namespace, name } = fieldsOf(fieldsOf(spec).claimRef);
  return `${namespace}/${name}`;
}

/** The volumes of these claims that have this policy, unless the user has chosen it. They need their managed fields. */
export function volumesOf(claims: readonly KubeObject[], volumes: readonly KubeObject[], policy: string): readonly KubeObject[] {
  const uids = new Set(claims.map(({ metadata }) => metadata.uid));
  return volumes.filter((volume) => {
    const { claimRef, persistentVolumeReclaimPolicy: present } = fieldsOf(volume.spec);
    return isLocalVolume(volume) && uids.has(fieldsOf(claimRef).uid) && present === policy && !isChosen(volume);
  });
}

function isChosen({ metadata }: KubeObject): boolean {
  return recordsOf(metadata.managedFields).some(
    ({ manager, fieldsV1 }) =>
      !/^(trivet|local-path-provisioner)$/.test(String(manager)) &&
      'f:persistentVolumeReclaimPolicy' in fieldsOf(fieldsOf(fieldsV1)['f:spec']),
  );
}

/** With Delete, Kubernetes erases a released volume at once. */
export function policyCommand(volume: string, policy: 'Retain' | 'Delete'): string {
  return `kubectl patch pv ${volume} -p '{"spec":{"persistentVolumeReclaimPolicy":"${policy}"}}'`;
}
