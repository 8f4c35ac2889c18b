/** Phase: a restore takes kubeadm's objects back to the endpoint and the version of its backup, while the hosts keep theirs. */

import { isAdopted, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { serverOf } from '../endpoint-move/endpoint-move.ts';
import { newServerSteps } from '../endpoint-move/move-clients.ts';
import { leftEndpoint } from '../endpoint-move/move-record.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { currentSettings } from '../settings/cluster-settings.ts';
import { wantedSettings } from '../settings/settings.ts';
import { upgradeDns, upgradeKubeProxy } from '../upgrade/upgrade-addons.ts';

/** The stored settings tell what these objects have, so it precedes publishSettings. */
export const restoredObjects: Phase = {
  name: 'restored-objects',
  summary: 'after a restore: give kube-proxy and CoreDNS the present endpoint and version',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if (cluster.transition || host !== (await completedMaster(cluster, read))) return [];
    const stored = await currentSettings(cluster, host, read);
    const hasEveryNode = reachableHosts(cluster, nodes(cluster)).length === nodes(cluster).length;
    return [...(await endpointSteps(input, stored)), ...(hasEveryNode ? await versionSteps(input, stored) : [])];
  },
};

async function endpointSteps(input: PlanInput, stored: ClusterSettings): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const former = stored.cluster.controlPlaneEndpoint;
  if ((former ?? null) === (wantedSettings(cluster, stored).cluster.controlPlaneEndpoint ?? null)) return [];
  // Until trivet moves the endpoint of an adopted cluster, these objects are the user's.
  const from = isAdopted(cluster) ? (await read(host, leftEndpoint))?.server : former;
  return typeof from === 'string' ? newServerSteps(input, { from, to: serverOf(cluster) }) : [];
}

async function versionSteps(input: PlanInput, stored: ClusterSettings): Promise<readonly Step[]> {
  const { cluster } = input;
  const former = stored.cluster.kubernetesVersion;
  if (isAdopted(cluster) || typeof former !== 'string') return [];
  return isOlder(former, cluster.kubernetes.version) ? [...(await upgradeKubeProxy.plan(input)), ...(await upgradeDns.plan(input))] : [];
}
