/** Selects the etcd topology of the cluster file. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { EtcdCertificates, EtcdTopology } from '../../model/etcd-topology.ts';
import { Failure } from '../../model/failure.ts';
import { hostedEtcd } from './hosted/hosted-etcd.ts';
import { stackedEtcd } from './stacked/stacked-etcd.ts';
import { userEtcd } from './user/user-etcd.ts';

/** `certificates`: of a user-provided etcd. */
export function etcdOf({ etcdOptions }: Pick<ClusterSpec, 'etcdOptions'>, certificates?: EtcdCertificates): EtcdTopology {
  switch (etcdOptions.kind) {
    case 'stacked':
      return stackedEtcd;
    case 'hosted':
      return hostedEtcd;
    case 'foreign':
      if (certificates === undefined) throw new Failure('INTERNAL', 'the certificates of the external etcd were not read');
      return userEtcd(etcdOptions, certificates);
  }
}
