/**
 * trivet certs renew: renews the certificates of the control plane and of an external etcd, one host after another; then those of kubelets that
 * have expired.
 */

import { renewalPrograms, renewNow, restartApiservers } from '../../components/certificates/certificate-renewal.ts';
import { renewKubelets, startKubelets } from '../../components/certificates/kubelet-renewal.ts';
import { etcdAccess } from '../../components/etcd/etcd-phases.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import type { Check } from '../../model/check.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel, rolling } from '../../model/operation.ts';

export interface RenewalInput {
  /** Names of the hosts with expired certificates. They wait for one another, so they are renewed at the same time. */
  readonly expired: readonly string[];
  /** Checks that the other hosts serve, before each host. */
  readonly gate: readonly Check[];
}

export function renewCertificates({ expired, gate }: RenewalInput): Operation {
  const isExpired = (host: Host) => expired.includes(host.name);
  const isValid = (host: Host) => !isExpired(host);
  const checks = [...gate, etcdRedundancy];
  return {
    name: 'certs renew',
    summary: 'renew the certificates of the control plane and of an external etcd, one host after another, and expired ones of kubelets',
    needs: 'quorum',
    stages: [
      parallel(renewalPrograms),
      // Without a kubelet, a control-plane node that was off runs neither etcd nor an apiserver. The gates below wait for them.
      parallel(startKubelets),
      parallel(renewNow('renew-expired-etcd', 'etcd', isExpired)),
      rolling([renewNow('renew-etcd', 'etcd', isValid)], checks),
      // The apiservers' client certificate is issued on one of etcd's hosts.
      parallel(etcdAccess),
      parallel(renewNow('renew-expired', 'control-plane', isExpired)),
      rolling([renewNow('renew', 'control-plane', isValid)], checks),
      // Signed by the controller manager: the control plane must work by now.
      parallel(renewKubelets),
      rolling([restartApiservers], checks),
    ],
  };
}
