/** Phases: what a security level needs on the nodes once they have joined. */

import { nodes } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { stackedDataDirectory } from '../etcd/stacked/data-directory.ts';
import { withRunningSecurity } from '../kubeadm/security/level.ts';
import { verifiesKubelets } from '../kubeadm/security/level-settings.ts';
import { shellProgram } from '../shell-program.ts';
import { userStep } from '../steps.ts';

export const fileModes: Phase = {
  name: 'file-modes',
  summary: "keep the kubelet's files and etcd's data from other users",
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { security } = await withRunningSecurity(cluster, read);
    if (security === 'none') return [];
    const data = host.roles.includes('master') && cluster.etcd.name === 'stacked' ? stackedDataDirectory(cluster) : '';
    const owner = data !== '' && security === 'strict' ? 'etcd' : '';
    const run = (verb: string) => ['sh', '-c', shellProgram('components/security/file-modes.sh', { data, owner }), 'file-modes', verb];
    return [
      ...(owner === '' ? [] : [userStep(host, 'file-modes/user', owner, '/nonexistent')]),
      {
        id: 'file-modes/set',
        host: host.name,
        title: `restrict the kubelet's files${data && ` and ${data}`}`,
        action: { kind: 'command', argv: run('set'), check: run('check'), timeoutSeconds: 60 },
      },
    ];
  },
};

export const kubeletCertificates: Phase = {
  name: 'kubelet-certificates',
  summary: 'wait until each kubelet has a certificate that the apiservers accept',
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (!verifiesKubelets(await withRunningSecurity(cluster, read))) return [];
    const argv = ['test', '-s', '/var/lib/kubelet/pki/kubelet-server-current.pem'];
    const hint =
      'without it, kubectl logs and exec fail there. journalctl -u trivet-approver on a control-plane node shows why. If the node has addresses that the cluster file lacks, set serverTLSBootstrap: false in spec.kubernetes.kubeadm.kubeletConfiguration';
    const action = { kind: 'wait', argv, everySeconds: 0.5, deadlineSeconds: 180, hint } as const;
    return [{ id: 'kubelet-certificates/signed', host: host.name, title: "wait for the kubelet's certificate", action }];
  },
};
