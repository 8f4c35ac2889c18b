/** Phase: joins the workers with kubeadm join. */

import { workers } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { machineId } from '../host/removal-record.ts';
import { kubeletBootstrapped, kubeletStarted } from './join-masters.ts';
import { clusterCa, joinToken } from './join-secrets.ts';
import { completedMaster, joinFileSteps, kubeadmJoinPhase, kubeadmJoinRest, kubeadmPreflight } from './joining.ts';
import { kubernetesState } from './kubernetes-state.ts';
import { readmitted } from './readmission.ts';

export const joinWorkers: Phase = {
  name: 'join-workers',
  summary: 'join the workers',
  usualSeconds: 10,
  hosts: workers,
  plan: async ({ cluster, host, read }) => {
    if ((await read(host, kubernetesState)).completed) return [];
    const master = await completedMaster(cluster, read);
    if (master !== undefined) await read(master, readmitted(host.name, await read(host, machineId)));
    const [token, ca] = master === undefined ? [] : await Promise.all([read(master, joinToken), read(master, clusterCa)]);
    const { open, close } = joinFileSteps('join-workers', { cluster, host, token, ca, certificateKey: undefined });
    const phase = (name: string, title: string, check: string) => kubeadmJoinPhase(host, 'join-workers', name, title, check);
    return [
      ...open,
      kubeadmPreflight(cluster, host, 'join-workers'),
      phase('kubelet-start', 'start the kubelet', kubeletStarted),
      kubeadmJoinRest(host, 'join-workers', ['preflight', 'kubelet-start'], kubeletBootstrapped),
      ...close,
    ];
  },
};
