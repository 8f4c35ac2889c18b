/** Preflight check: the kernel of each new node can run kube-proxy in the mode of the cluster. */

import type { Check, Problem } from '../../model/check.ts';
import { nodes } from '../../model/cluster.ts';
import { hostEnvironment } from '../host/environment.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { storedSettings } from '../settings/cluster-settings.ts';

export const proxyMode: Check = {
  name: 'proxy-mode',
  run: async ({ cluster, hosts, read }) => {
    const present = nodes({ ...cluster, hosts }).filter(({ adopted }) => !adopted);
    const isOld = await Promise.all(
      present.map(async (host) => !(await read(host, kubernetesState)).completed && (await read(host, hostEnvironment)).oldKernel),
    );
    if (!isOld.includes(true)) return [];
    const master = await completedMaster(cluster, read);
    const mode = cluster.kubernetes.kubeadm.kubeProxy.mode ?? (master && (await read(master, storedSettings)).complete.kubeProxy.mode);
    const message = 'its kernel is older than 5.13, where kube-proxy does not start in the mode of this cluster, nftables';
    const remedy = 'boot a newer kernel, or set spec.kubernetes.kubeadm.kubeProxyConfiguration: {mode: iptables}';
    return present
      .filter((_, index) => mode === 'nftables' && isOld[index])
      .map(({ name }): Problem => ({ severity: 'error', check: 'proxy-mode', host: name, message, remedy }));
  },
};
