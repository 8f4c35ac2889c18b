/** A restore takes kubeadm's objects back to the endpoint and the version of its backup, while the hosts keep theirs. */

import { isAdopted } from '../../model/cluster.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { serverOf } from '../endpoint-move/endpoint-move.ts';
import { newServerSteps } from '../endpoint-move/move-clients.ts';
import { leftEndpoint } from '../endpoint-move/move-record.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { upgradeDns, upgradeKubeProxy } from '../upgrade/upgrade-addons.ts';

/** Leads kube-proxy and cluster-info to the endpoint. The stored settings tell what they have, so these steps precede storing new ones. */
export async function endpointSteps(input: PlanInput, stored: ClusterSettings, wanted: ClusterSettings): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const former = stored.cluster.controlPlaneEndpoint;
  if (cluster.movesEndpoint || (former ?? null) === (wanted.cluster.controlPlaneEndpoint ?? null)) return [];
  // Until trivet moves the endpoint of an adopted cluster, these objects are the user's.
  const from = isAdopted(cluster) ? (await read(host, leftEndpoint))?.server : former;
  return typeof from === 'string' ? newServerSteps(input, { from, to: serverOf(cluster) }) : [];
}

/** Gives kube-proxy and CoreDNS the images of the running version. */
export async function versionSteps(input: PlanInput, stored: ClusterSettings): Promise<readonly Step[]> {
  const { cluster } = input;
  const former = stored.cluster.kubernetesVersion;
  if (cluster.upgradesFrom !== undefined || isAdopted(cluster) || typeof former !== 'string') return [];
  return isOlder(former, cluster.kubernetes.version) ? [...(await upgradeKubeProxy.plan(input)), ...(await upgradeDns.plan(input))] : [];
}
