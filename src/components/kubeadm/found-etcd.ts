/** A member that has lost its data must not found a new, empty cluster. kubeadm init allows that to its member; one with data ignores the flag. */

import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep } from '../steps.ts';
import { patchesDirectory } from './kubeadm-patches.ts';

export const existingFlag = '--initial-cluster-state=existing';

/** @internal */
export const existingPatchPath = `${patchesDirectory}/etcd0+json.json`;

/** For kubeadm init: a patch, and a program to run before it. undefined if the user's settings may describe another member. */
export function founding(cluster: Cluster, host: Host): { readonly patch: Step; readonly program: string } | undefined {
  const { init, cluster: settings } = cluster.kubernetes.kubeadm;
  if (cluster.etcd.name !== 'stacked' || !cluster.openBundle || settings.etcd || init.localAPIEndpoint || init.patches) return undefined;
  const patch = `${JSON.stringify([{ op: 'add', path: '/spec/containers/0/command/-', value: existingFlag }], null, 2)}\n`;
  const member = { data: '/var/lib/etcd', name: host.name, peer: `https://${host.internalAddress}:2380` };
  return {
    patch: fileStep(host, 'first-master/etcd-patch', existingPatchPath, patch),
    program: shellProgram('components/kubeadm/found-etcd.sh', member),
  };
}
