/** Phase: creates the first control-plane node with kubeadm init; nothing if the cluster exists. */

import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { quote } from '../../model/quote.ts';
import { completedMarker } from '../../model/receipt.ts';
import { fileSteps } from '../control-plane-files/control-plane-files.ts';
import { hostEnvironment } from '../host/environment.ts';
import { keptKubernetesFiles } from '../host/kept-files.ts';
import { fileStep } from '../steps.ts';
import { durably } from './durably.ts';
import { founding } from './found-etcd.ts';
import { initDocuments } from './kubeadm-config.ts';
import { undoKubeadm } from './kubeadm-undo.ts';
import { kubernetesState } from './kubernetes-state.ts';
import { securitySteps } from './security/level-steps.ts';

/** Remains on the host as a record of the settings that the cluster was created with. */
export const initConfigPath = '/var/lib/trivet/kubeadm-init.yaml';

export const firstMaster: Phase = {
  name: 'first-master',
  summary: 'create the first control-plane node',
  usualSeconds: 20,
  hosts: masters,
  plan: async ({ cluster, host, read }) => {
    if ((await founder(cluster, read)) !== host) return [];
    const environments = await Promise.all(cluster.hosts.map((other) => read(other, hostEnvironment)));
    const documents = initDocuments(cluster, host, {
      cgroupV1: environments.some((each) => each.cgroupV1),
      insideContainer: environments.some((each) => each.insideContainer),
      oldKernel: (await Promise.all(nodes(cluster).map((node) => read(node, hostEnvironment)))).some((each) => each.oldKernel),
    });
    const etcd = founding(cluster, host);
    const found = etcd === undefined ? '' : `sh -c ${quote([etcd.program])}`;
    return [
      ...(etcd === undefined ? [] : [etcd.patch]),
      ...fileSteps(cluster, host, 'first-master'),
      ...(await securitySteps({ cluster, host, read }, 'first-master')),
      fileStep(host, 'first-master/config', initConfigPath, documents, { title: 'write the kubeadm configuration', mode: 0o600 }),
      {
        id: 'first-master/kubeadm-init',
        host: host.name,
        title: 'kubeadm init',
        action: {
          kind: 'command',
          argv: durably(['sh', '-ec', found + initScript(cluster)], completedMarker),
          check: ['test', '-f', completedMarker],
          timeoutSeconds: 600,
          hint: 'inspect the control plane: journalctl -u kubelet -n 50; ctr -n k8s.io containers ls; tail /var/log/pods/kube-system_*/*/*.log',
        },
        undo: undoKubeadm({ stackedEtcd: cluster.etcd.name === 'stacked' }),
      },
    ];
  },
};

/**
 * The control-plane node that creates the cluster; undefined if one is complete already. Prefers a host with an interrupted kubeadm init,
 * which resumes from the existing files, so that no second cluster is created. Hosts are skipped only if a complete one answers: a host
 * that is off may already have created the cluster.
 */
export async function founder(cluster: Cluster, read: ReadFact): Promise<Host | undefined> {
  const control = reachableHosts(cluster, masters(cluster));
  const states = await Promise.all(control.map(async (master) => ({ master, state: await read(master, kubernetesState) })));
  if (states.some(({ state }) => state.completed)) return undefined;
  return (states.find(({ state }) => state.begun) ?? states[0])?.master;
}

/**
 * Keeps and completes the files of an interrupted init; only then may kubeadm find its own files and ports. A CA may be the user's. It skips the
 * checks, as kubeadm refuses to ignore "all" beside the names in its configuration.
 */
export function initScript({ kubernetes: { kubeadm } }: Cluster): string {
  // The flag replaces the list in the configuration.
  const skipped = ['preflight', ...(Array.isArray(kubeadm.init.skipPhases) ? kubeadm.init.skipPhases : [])];
  return `
again=
if [ -e /etc/kubernetes/pki/ca.crt ] && { [ ! -e ${keptKubernetesFiles}/pki/ca.crt ] || [ -e /var/lib/kubelet/kubeadm-flags.env ]; }; then
  again=${quote([`--skip-phases=${skipped.join(',')}`])}
fi
# A restored cluster has what these phases make, with the changes of its users, and may have a webhook for Secrets that this host cannot reach yet.
if [ -n "$again" ] && [ -e /var/lib/trivet-backup/restore/prepared ]; then again=$again,bootstrap-token,addon,show-join-command; fi
kubeadm init --config ${initConfigPath} --skip-token-print $again
`;
}
