/** Where a stacked member keeps its data. */

import type { ClusterSpec } from '../../../model/cluster.ts';
import { fieldsOf, listOf } from '../../../model/json.ts';

/** The only one with which trivet creates clusters: it finds lost data and leftovers there. */
export const usualDataDirectory = '/var/lib/etcd';

/** By the cluster file: adopted clusters, and those that trivet 0.2.0 or older has created, may have another one. */
export function stackedDataDirectory({ kubernetes }: Pick<ClusterSpec, 'kubernetes'>): string {
  const { dataDir, extraArgs } = fieldsOf(fieldsOf(kubernetes.kubeadm.cluster.etcd).local);
  const argument = listOf(extraArgs)
    .map(fieldsOf)
    .findLast(({ name }) => name === 'data-dir');
  return String(argument?.value ?? dataDir ?? usualDataDirectory).replace(/(.)\/+$/, '$1');
}
