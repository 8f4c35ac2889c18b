/** Phases: a running node gets the reservation of the cluster file. */

import { type Cluster, masters, workers } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { keptPods } from '../drain/kept-pods.ts';
import { reservationPatchPath } from '../kubeadm/kubeadm-patches.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { fileStep } from '../steps.ts';
import { replaceFileStep } from './replace-file.ts';
import { kubeletConfig, kubeletConfigPath, nextReservation, reservationPatch, withReservation } from './reservation.ts';

/** For rolling stages: they stop at the first node whose kubelet ends pods. */
export const reservedMemory = phase('reserved-memory', 'control-plane nodes', masters);
export const workersMemory = phase('worker-memory', 'workers', workers);

function phase(name: string, where: string, hosts: (cluster: Cluster) => readonly Host[]): Phase {
  return {
    name,
    summary: `with reservedMemory, change what the ${where} keep from their pods`,
    usualSeconds: 1,
    hosts: (cluster) => (cluster.reservedMemory === undefined ? [] : hosts(cluster)),
    adopted: true,
    watch: keptPods,
    plan: async ({ cluster, host, read }) => {
      const text = (await read(host, kubernetesState)).completed ? await read(host, kubeletConfig) : '';
      if (text === '') return [];
      const { has, wants } = await nextReservation(cluster, host, read);
      return [
        fileStep(host, `${name}/patch`, reservationPatchPath, reservationPatch(wants)),
        // Without a change, the step completes an interrupted one.
        replaceFileStep(host, {
          id: `${name}/kubelet`,
          component: 'kubelet',
          path: kubeletConfigPath,
          content: has === wants ? text : writeDocument(withReservation(readDocument(text), wants)),
          changes: has === wants ? [] : [`reserved memory ${has ?? 'none'} → ${wants ?? 'none'}`],
          fields: has === wants ? [] : [{ path: 'systemReserved.memory', from: has, to: wants }],
          hint: 'correct spec.reservedMemory in the cluster file and run trivet up again',
        }),
      ];
    },
  };
}
