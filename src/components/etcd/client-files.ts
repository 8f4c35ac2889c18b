/** The client certificate of an apiserver for an external etcd. */

import type { EtcdAccess, EtcdCertificates } from '../../model/etcd-topology.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { fileStep } from '../steps.ts';

/** File modes are those of kubeadm on a joining control-plane node. */
export function clientFileSteps(host: Host, access: EtcdAccess, { ca, certificate, key }: EtcdCertificates): readonly Step[] {
  return [
    fileStep(host, 'etcd-access/ca', access.caFile, ca),
    fileStep(host, 'etcd-access/certificate', access.certFile, certificate),
    fileStep(host, 'etcd-access/key', access.keyFile, key, { mode: 0o600 }),
  ];
}
