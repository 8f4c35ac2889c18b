/**
 * Phase: rights in the cluster that kubeadm of the next version gives to a new one. From 1.35.5 on, the certificate with which a new apiserver
 * connects to the kubelets relies on one of them: without it, `kubectl logs` and `exec` would fail through every control-plane node that joins.
 */

import { masters } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubectlArgv } from '../kubeadm/kubectl.ts';

const kubeconfig = ['--kubeconfig', '/etc/kubernetes/admin.conf'];

export const upgradeRights: Phase = {
  name: 'upgrade-rights',
  summary: 'the rights that this version of kubeadm expects in a cluster',
  usualSeconds: 2,
  hosts: masters,
  plan: async ({ cluster, host, read }) => {
    const { version } = cluster.kubernetes;
    if (isOlder(version, 'v1.35.5') || (await completedMaster(cluster, read)) !== host) return [];
    return [
      {
        id: 'upgrade-rights/kubeadm',
        host: host.name,
        title: 'let new apiservers connect to the kubelets',
        action: {
          kind: 'command',
          // Only updates RBAC objects, in spite of its name.
          argv: ['kubeadm', 'upgrade', 'apply', 'phase', 'bootstrap-token', version, ...kubeconfig],
          check: [...kubectlArgv, 'get', 'clusterrolebinding', 'kubeadm:apiserver-kubelet-client'],
          timeoutSeconds: 120,
        },
      },
    ];
  },
};
