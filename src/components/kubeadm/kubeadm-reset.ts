/** Phase: a node that trivet did not set up leaves the cluster, and its host loses Kubernetes. Its packages and the owner's files stay. */

import type { Phase } from '../../model/phase.ts';
import { removeOwnFiles } from '../host/shared-directories.ts';
import { shellProgram } from '../shell-program.ts';
import { removePods } from './kubeadm-undo.ts';

/** After its member has left etcd. Hosts that trivet set up are cleaned by their receipts. */
export const kubeadmReset: Phase = {
  name: 'kubeadm-reset',
  summary: 'run kubeadm reset on adopted hosts',
  usualSeconds: 10,
  hosts: ({ leaving = [] }) => leaving.filter(({ host, state }) => host.adopted && state === 'serving').map(({ host }) => host),
  adopted: true,
  plan: async ({ host }) => [
    {
      id: 'kubeadm-reset/reset',
      host: host.name,
      title: 'kubeadm reset',
      action: {
        kind: 'command',
        argv: [
          ...['sh', '-c', shellProgram('components/kubeadm/kubeadm-reset.sh', { remove_pods: removePods }), 'kubeadm-reset'],
          ...removeOwnFiles(['/etc/kubernetes', '/var/lib/kubelet']).argv,
        ],
        check: ['test', '!', '-e', '/etc/kubernetes/kubelet.conf'],
        timeoutSeconds: 300,
        hint: 'on that host: kubeadm reset; then run the same command again',
      },
    },
  ],
};
