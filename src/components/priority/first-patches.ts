/** Phase: what kubeadm adds to the files of a node when it joins. */

import { nodes } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { livenessPatchPath, reservationPatchPath } from '../kubeadm/kubeadm-patches.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { firstReservation, reservationPatch } from '../settings/reservation.ts';
import { fileStep } from '../steps.ts';
import { livenessPatch } from './liveness.ts';
import { comesFirst } from './priority.ts';

export const firstPatches: Phase = {
  name: 'kubeadm-patches',
  summary: 'on new nodes, reserve memory, and keep apiservers running while etcd is slow',
  usualSeconds: 1,
  hosts: nodes,
  plan: async ({ cluster, host, read }) => {
    if ((await read(host, kubernetesState)).completed) return [];
    const isServedFirst = host.roles.includes('master') && comesFirst(cluster, host);
    return [
      // Also an empty one: kubeadm needs the directory.
      fileStep(host, 'kubeadm-patches/memory', reservationPatchPath, reservationPatch(await firstReservation(cluster, host, read))),
      ...(isServedFirst ? [fileStep(host, 'kubeadm-patches/liveness', livenessPatchPath, livenessPatch)] : []),
    ];
  },
};
