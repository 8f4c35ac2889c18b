/** Where a stacked member keeps its data. */

import type { ClusterSpec } from '../../../model/cluster-spec.ts';
import { argumentOf } from '../../../model/component-argument.ts';
import { fieldsOf } from '../../../model/json.ts';

/** The only one with which trivet creates clusters: it finds lost data and leftovers there. */
export const usualDataDirectory = '/var/lib/etcd';

/** By the cluster file: adopted clusters, and those that trivet 0.2.0 or older has created, may have another one. */
export function stackedDataDirectory({ kubernetes }: Pick<ClusterSpec, 'kubernetes'>): string {
  const local = fieldsOf(fieldsOf(kubernetes.kubeadm.cluster.etcd).local);
  return String(argumentOf(local, 'data-dir') ?? local.dataDir ?? usualDataDirectory).replace(/(.)\/+$/, '$1');
}
