/** What trivet has installed: a ConfigMap in kube-system for each add-on, so that backups have it. */

import { apiList, itemsOf } from '../components/kubeadm/api-list.ts';
import type { AddonKind } from '../model/addon.ts';
import type { Fact } from '../model/fact.ts';
import { parseRecord, recordText } from '../model/stored-format.ts';
import type { KubeObject } from './objects.ts';

export interface AddonRecord {
  readonly name: string;
  readonly kind: AddonKind;
  readonly namespace: string;
  /** References. `digest`: of the object as it was applied. `dropped`: its files no longer have it. */
  readonly objects: readonly KubeObject[];
  /** Its images that came from the bundle. */
  readonly bundled: readonly string[];
  /** It has been ready at some time. */
  readonly worked: boolean;
  /** The digest with which it became ready. Absent: the last attempt failed, or still runs. */
  readonly applied?: string;
}

const label = 'trivet.dev/addon-record';

export function recordObject(record: AddonRecord, run: string): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `trivet-addon-${record.name}`, namespace: 'kube-system', labels: { [label]: run } },
    data: { record: recordText(record) },
  };
}

const list = apiList<{ readonly data?: { readonly record?: string } }>(`/api/v1/namespaces/kube-system/configmaps?labelSelector=${label}`);

/** On a control-plane node. Throws if the API does not answer. */
export const addonRecords: Fact<readonly AddonRecord[]> = {
  name: list.name,
  argv: list.argv,
  parse: (result) =>
    itemsOf(list.parse(result), 'the add-ons').flatMap(
      ({ data }) => parseRecord<AddonRecord>('the record of an add-on', data?.record) ?? [],
    ),
};
