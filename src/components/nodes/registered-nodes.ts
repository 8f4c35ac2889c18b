/** Phase: registers control-plane nodes again that were deleted from Kubernetes. */

import { restarting } from '../../model/change.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { cniPath } from '../host/cluster-traces.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';
import { joinedNodes } from './cluster-nodes.ts';

/** A kubelet registers its node only when it starts. The other hosts without a node were removed from the cluster, and join again. */
export const registeredNodes: Phase = {
  name: 'registered-nodes',
  summary: 'register control-plane nodes again that were deleted from Kubernetes',
  usualSeconds: 5,
  hosts: masters,
  plan: async ({ cluster, host, read }) => {
    if (!(await isDeleted(cluster, host, read))) return [];
    const program = shellProgram('components/nodes/register-node.sh', {
      node: host.name,
      server: `https://${host.internalAddress}:6443`,
      cni: cniPath,
    });
    return [
      {
        id: 'registered-nodes/register',
        host: host.name,
        title: 'restart the kubelet, which registers its node again',
        effects: restarting('kubelet'),
        action: verbCommand(program, 'register', {
          timeoutSeconds: 180,
          hint: `journalctl -u kubelet -n 50; kubectl describe node ${host.name}`,
        }),
      },
    ];
  },
};

/** With a stacked etcd, whose member proves that the host was not removed. */
async function isDeleted(cluster: Cluster, host: Host, read: ReadFact): Promise<boolean> {
  if (cluster.etcd.name !== 'stacked' || cluster.leaving?.some((one) => one.host.name === host.name)) return false;
  if (!(await read(host, kubernetesState)).completed) return false;
  const master = await completedMaster(cluster, read);
  if (master === undefined) return false;
  return !(await joinedNodes(cluster, master, read)).some(({ name }) => name === host.name);
}

/** Whether the phase is still to run when later ones are planned: only in a dry run. */
export const registersLater: Fact<boolean> = { name: 'registers-later', argv: ['true'], instead: true, parse: () => false };
