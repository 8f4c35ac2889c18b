/** Phases: a changed cluster file reaches the components of a living cluster. */

import type { Cluster } from '../../model/cluster.ts';
import { masters, workers } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { asObject } from '../apply-difference.ts';
import { fileSteps } from '../control-plane-files/control-plane-files.ts';
import { keptPods } from '../drain/kept-pods.ts';
import { endpointAsBuilt } from '../host/endpoint-as-built.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { keyFile } from '../kubeadm/security/key-file.ts';
import { securitySteps } from '../kubeadm/security/level-steps.ts';
import { certificateSteps } from './certificate-names.ts';
import { type SettingsPart, settingsSteps } from './settings-steps.ts';

const manifests = '/etc/kubernetes/manifests';

const controlPlane: SettingsPart = {
  name: 'control-plane-settings',
  kubeadmPhase: 'control-plane all',
  of: ({ cluster: { apiServer, controllerManager, scheduler, etcd: members } }) => {
    const { certSANs: _, ...rest } = asObject(apiServer);
    const { external = {} } = asObject(members);
    return { apiServer: rest, controllerManager: controllerManager ?? {}, scheduler: scheduler ?? {}, etcd: external };
  },
  files: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((component) => ({
    component,
    path: `${manifests}/${component}.yaml`,
  })),
};

const etcd: SettingsPart = {
  name: 'etcd-settings',
  kubeadmPhase: 'etcd local',
  of: ({ cluster }) => cluster.etcd ?? {},
  files: [{ component: 'etcd', path: `${manifests}/etcd.yaml` }],
};

/** For a rolling stage: each node serves again before the next one changes. */
export const controlPlaneSettings: Phase = {
  name: controlPlane.name,
  summary: 'apply changed certificate names, arguments and files of the control plane',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const [{ completed }] = await Promise.all([
      read(host, kubernetesState),
      read(host, keyFile),
      read(host, endpointAsBuilt(host.internalAddress)),
    ]);
    if (!completed) return [];
    return [
      ...fileSteps(cluster, host, controlPlane.name),
      ...(await securitySteps(input, controlPlane.name)),
      ...(await certificateSteps(input)),
      ...(await settingsSteps(input, controlPlane)),
    ];
  },
};

/** For a rolling stage. While another member's host is skipped, nothing changes: a restart could lose the quorum. */
export const etcdSettings: Phase = {
  name: etcd.name,
  summary: 'apply changed arguments of stacked etcd',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.etcd.name === 'stacked' ? masters(cluster) : []),
  adopted: true,
  plan: async (input) => (masters(input.cluster).some((host) => input.cluster.skipped?.includes(host)) ? [] : settingsSteps(input, etcd)),
};

/** For a rolling stage: it stops at the first node whose kubelet refuses the configuration, or ends pods with it. */
export const kubeletSettings = kubeletPhase('kubelet-settings', 'control-plane nodes', masters);
export const workerSettings = kubeletPhase('worker-settings', 'workers', workers);

export function kubeletPart({ roles }: Host): SettingsPart {
  return {
    name: (roles.includes('master') ? kubeletSettings : workerSettings).name,
    kubeadmPhase: 'kubelet-start',
    of: ({ kubelet }) => kubelet,
    files: [{ component: 'kubelet', path: '/var/lib/kubelet/config.yaml' }],
  };
}

function kubeletPhase(name: string, where: string, hosts: (cluster: Cluster) => readonly Host[]): Phase {
  return {
    name,
    summary: `apply a changed kubelet configuration to the ${where}`,
    usualSeconds: 1,
    hosts,
    adopted: true,
    plan: (input) => settingsSteps(input, kubeletPart(input.host)),
    watch: keptPods,
  };
}
