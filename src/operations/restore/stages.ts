/** trivet restore: rebuilds etcd on all control-plane nodes from one backup, or creates the cluster again on new hosts. */

import { publishedKeys } from '../../components/authorities/published-keys.ts';
import { forgetOldNodes, foundFromBackup } from '../../components/backup/found-from-backup.ts';
import { forgetOldData, restorePhases } from '../../components/backup/restore-phases.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import { fencing } from '../../components/fencing/fencing.ts';
import { keepRestoredLabels } from '../../components/kept-labels/kept-labels.ts';
import { firstMaster } from '../../components/kubeadm/first-master.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { podNetwork } from '../../components/pod-network/pod-network.ts';
import { outdatedObjects } from '../../components/restored/outdated-objects.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { up } from '../up/stages.ts';

/** All members stop before the first one starts with the restored data. `lastCheck` runs in between. */
export function restoreMembers(restore: Restore, lastCheck?: Phase): Operation {
  const { prepare, stop, start, finish } = restorePhases(restore);
  const labels = keepRestoredLabels(restore.hosts, restore.forgotten);
  return {
    name: 'restore',
    summary: 'rebuild etcd on all control-plane nodes from one backup',
    needs: 'quorum',
    stages: [
      prepare,
      stop,
      lastCheck,
      start,
      publishedKeys('restored-keys'),
      labels,
      finish,
      outdatedObjects(restore.hosts),
      fencing,
    ].flatMap((phase) => (phase === undefined ? [] : [parallel(phase)])),
  };
}

/** The webhooks of the restored cluster judge the joins, so the first apiserver must reach their pods before. */
const networkFirst: Phase = {
  ...podNetwork,
  name: 'restored-network',
  summary: 'connect the first control-plane node to the pods of the workers',
  plan: async (input) => ((await input.read(input.host, kubernetesState)).completed ? podNetwork.plan(input) : []),
};

/** The same as `up` on new hosts, except that the first control-plane node starts with the data and keys of the backup. */
export function restoreOntoNewHosts(restore: Restore): Operation {
  return {
    name: 'restore',
    summary: 'create the control plane on new hosts from a backup',
    needs: 'every-host',
    stages: up.stages.flatMap((stage) =>
      stage.phases.includes(firstMaster)
        ? [
            parallel(foundFromBackup(restore)),
            stage,
            parallel(networkFirst),
            parallel(keepRestoredLabels(restore.hosts, restore.forgotten)),
            parallel(forgetOldNodes(restore)),
          ]
        : [stage],
    ),
  };
}

export const deleteOldData: Operation = {
  name: 'restore',
  summary: 'delete the data from before earlier restores',
  needs: 'quorum',
  stages: [parallel(forgetOldData)],
};
