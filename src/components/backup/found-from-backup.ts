/** The phases that create a cluster on new hosts from a backup, around kubeadm init. */

import type { Phase } from '../../model/phase.ts';
import { unbindSteps } from '../access/grants.ts';
import { undoKubeadm } from '../kubeadm/kubeadm-undo.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';
import { stepOf } from '../steps.ts';
import { restoredMarker } from './backup-paths.ts';
import {
  areReadmitted,
  bringBackup,
  clean,
  deleteNodes,
  keepRemovedHosts,
  type Restore,
  readmitMembers,
  recordsOfMembers,
  restoreStep,
  webhookHint,
} from './restore-steps.ts';

/**
 * On the first of the new control-plane nodes, before kubeadm init, which then completes the control plane around the restored data and
 * keys. An external etcd has its own data.
 */
export function foundFromBackup(restore: Restore): Phase {
  const name = 'found-from-backup';
  return {
    name,
    summary: 'restore the data and keys on the first control-plane node',
    usualSeconds: 5,
    hosts: () => restore.hosts,
    plan: async ({ cluster, host }) => {
      const found = restoreStep(cluster, host, restore, {
        phase: name,
        verb: 'found',
        title: 'restore the data and keys from the backup',
        marker: restoredMarker,
      });
      return [...bringBackup(restore, host, name), { ...found, undo: undoKubeadm({ stackedEtcd: cluster.etcd.name === 'stacked' }) }];
    },
  };
}

/**
 * After kubeadm init: deletes the old Node objects of the hosts that join next, the records of hosts that were removed before the backup but
 * are members now, and what the restore needed. With its record, a host would take itself out of service.
 */
export function forgetOldNodes(restore: Restore): Phase {
  return {
    name: 'forget-old-nodes',
    summary: 'delete the old Node objects of new control-plane nodes',
    usualSeconds: 1,
    hosts: () => restore.hosts,
    plan: async (input) => {
      const { cluster, host, read } = input;
      const records = await recordsOfMembers(cluster, read);
      const step = stepOf(host, 'forget-old-nodes');
      const readmit = step('readmit', 'forget earlier removals of these hosts', {
        kind: 'command',
        argv: ['sh', '-ec', readmitMembers(host, records)],
        check: ['sh', '-c', areReadmitted(host, records)],
        timeoutSeconds: 60,
      });
      // All control-plane nodes of the backup are gone: the new ones may have other names. Workers that the file does not list may still run.
      const removed = await keepRemovedHosts(input, step, restore);
      // The pods of the deleted nodes get successors after about a minute.
      const admitted = step('admitted', 'wait until the webhooks of the backup admit a token for the other hosts', {
        kind: 'wait',
        argv: ['sh', '-c', `${kubectlAt(host)} -n kube-system create secret generic trivet-trial --dry-run=server`, 'admits-secrets'],
        everySeconds: 2,
        deadlineSeconds: 180,
        hint: webhookHint,
      });
      return [
        ...(await unbindSteps(input, 'forget-old-nodes')),
        ...deleteNodes(cluster, host, step, restore),
        readmit,
        removed,
        admitted,
        ...clean(cluster, host, step),
      ];
    },
  };
}
