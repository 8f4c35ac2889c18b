/** What trivet has installed: a ConfigMap in kube-system for each add-on, so that backups have it. */

import * as z from 'zod';
import { apiList, itemsOf } from '../components/kubeadm/api-list.ts';
import type { AddonKind } from '../model/addon.ts';
import type { Fact } from '../model/fact.ts';
import { type RecordDefinition, readRecord, recordText } from '../model/stored-format.ts';
import { type KubeObject, objectSchema } from './objects.ts';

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

export const storedAddon: RecordDefinition<AddonRecord> = {
  place: 'the ConfigMap trivet-addon-* in kube-system',
  purpose: 'the objects that an add-on has installed',
  version: 1,
  schema: z.object({
    name: z.string(),
    kind: z.enum(['named', 'manifests', 'chart']),
    namespace: z.string(),
    objects: z.array(objectSchema),
    bundled: z.array(z.string()),
    worked: z.boolean(),
    applied: z.string().exactOptional(),
  }),
  remedy: 'delete that ConfigMap; then: trivet up',
};

const label = 'trivet.dev/addon-record';

export function recordObject(record: AddonRecord, run: string): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `trivet-addon-${record.name}`, namespace: 'kube-system', labels: { [label]: run } },
    data: { record: recordText(record) },
  };
}

const list = apiList<{ readonly metadata?: { readonly name: string }; readonly data?: { readonly record?: string } }>(
  `/api/v1/namespaces/kube-system/configmaps?labelSelector=${label}`,
);

/** On a control-plane node. Throws if the API does not answer. */
export const addonRecords: Fact<readonly AddonRecord[]> = {
  name: list.name,
  argv: list.argv,
  shared: list.shared,
  parse: (result) =>
    itemsOf(list.parse(result), 'the add-ons').flatMap(
      ({ metadata, data }) => readRecord({ ...storedAddon, place: `the ConfigMap ${metadata?.name} in kube-system` }, data?.record) ?? [],
    ),
};
