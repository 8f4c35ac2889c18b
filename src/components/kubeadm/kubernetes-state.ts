/** How much of Kubernetes is installed on a host, read from its files alone. */

import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { completedMarker } from '../../model/receipt.ts';

export interface KubernetesState {
  /** kubeadm init or join has completed here. On an adopted host, it did so before trivet knew the host. */
  readonly completed: boolean;
  /** kubeadm has started here, complete or not. */
  readonly begun: boolean;
  readonly hasAdminKubeconfig: boolean;
  readonly hasKubeletKubeconfig: boolean;
  readonly hasApiserverManifest: boolean;
  readonly hasEtcdData: boolean;
}

const files = {
  completed: completedMarker,
  admin: '/etc/kubernetes/admin.conf',
  kubelet: '/etc/kubernetes/kubelet.conf',
  apiserver: '/etc/kubernetes/manifests/kube-apiserver.yaml',
  etcd: '/var/lib/etcd/member',
  pki: '/etc/kubernetes/pki/ca.crt',
};

export const kubernetesState: Fact<KubernetesState> = {
  name: 'kubernetes-state',
  lasting: true,
  argv: ['ls', '-d', ...Object.values(files)],
  parse: ({ stdout }, host) => {
    const there = new Set(stdout.split('\n'));
    return {
      completed: there.has(files.completed) || (host?.adopted === true && there.has(files.kubelet)),
      // Not etcd's data: it may be an external member's, and a stacked one is created after the CA.
      begun: there.has(files.pki) || there.has(files.admin) || there.has(files.kubelet) || there.has(files.apiserver),
      hasAdminKubeconfig: there.has(files.admin),
      hasKubeletKubeconfig: there.has(files.kubelet),
      hasApiserverManifest: there.has(files.apiserver),
      hasEtcdData: there.has(files.etcd),
    };
  },
};

/** Splits hosts by whether their join is complete, and keeps their order. */
export async function byJoin(hosts: readonly Host[], read: ReadFact): Promise<Record<'joined' | 'joining', readonly Host[]>> {
  const states = await Promise.all(hosts.map((host) => read(host, kubernetesState)));
  const { joined = [], joining = [] } = Object.groupBy(hosts, (_, index) => (states[index]?.completed ? 'joined' : 'joining'));
  return { joined, joining };
}
