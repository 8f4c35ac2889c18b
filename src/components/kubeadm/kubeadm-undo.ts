/** Undoes kubeadm init and join: removes what the kubelet has started or mounted, and what kubeadm has written. */

import { hostScript } from '../../local/host-script.ts';
import { completedMarker } from '../../model/receipt.ts';
import type { UndoCommand } from '../../model/step.ts';
import { undoScript } from '../undo.ts';
import { adminClientPath } from './api-curl.ts';

/** Records that kubeadm's preflight has passed. */
export const joinCheckedMarker = '/run/trivet/join-checked';
/** Records that the kubelet was restarted during the join. */
export const kubeletRestartedMarker = '/run/trivet/kubelet-again';

/** stackedEtcd: the host has a member in /var/lib/etcd. Of shared directories, only the cluster's files are removed: see ownEntries. */
export function undoKubeadm({ stackedEtcd }: { readonly stackedEtcd: boolean }): UndoCommand {
  return undoScript(stop, left, [
    // First, so that after an interrupted reset the host does not count as a member of the cluster.
    ...[completedMarker, joinCheckedMarker, kubeletRestartedMarker, adminClientPath],
    ...['/etc/kubernetes', '/var/lib/kubelet', '/var/lib/cni', '/var/log/pods', '/var/log/containers'],
    ...(stackedEtcd ? ['/var/lib/etcd'] : []),
  ]);
}

/** Uses `$socket`, that of the container runtime. */
export const removePods = hostScript('components/kubeadm/remove-pods.sh');

const stop = `socket=unix:///run/containerd/containerd.sock\n${removePods}${hostScript('components/kubeadm/undo-kubeadm.sh')}`;

const left = hostScript('components/kubeadm/left-of-kubeadm.sh');
