/** Phase: between the drain and the point of no return, waits until the webhooks answer again. Their pods may have moved. */

import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { trialArgv, writesAtOnce } from '../admission/trial-writes.ts';
import { writesOf } from '../admission/writes.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { answeringCluster } from './living-cluster.ts';

export const acceptsWrites: Phase = {
  name: 'accepts-writes',
  summary: 'wait until the webhooks of the cluster answer',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { leaving = [] } = cluster;
    const drained = leaving.filter(({ state, drainSeconds }) => state === 'serving' && drainSeconds > 0).map((one) => one.host.name);
    if (drained.length === 0 || (await answeringCluster(cluster, read)).master !== host) return [];
    const changes = { joining: await joiningNodes(cluster, read), leaving, settings: false, rollout: false };
    const trial = trialArgv(host, writesOf(changes, host.name).slice(0, writesAtOnce));
    return [
      {
        id: 'accepts-writes/wait',
        host: host.name,
        title: 'wait until the cluster accepts the writes that follow',
        action: {
          kind: 'wait',
          argv: ['sh', '-c', `! "$@" | grep -o 'failed calling webhook[^:]*'`, 'accepts-writes', ...trial],
          everySeconds: 2,
          deadlineSeconds: 300,
          hint: `no host has left yet. Let the webhook's pods run on another node, and run the same command again; or keep the nodes: kubectl uncordon ${drained.join(' ')}`,
        },
      },
    ];
  },
};

/** The nodes that this run joins, also those that leave first. */
export async function joiningNodes(cluster: Cluster, read: ReadFact): Promise<readonly Host[]> {
  const leaving = new Set(cluster.leaving?.map(({ host }) => host.name));
  const hosts = reachableHosts(cluster, nodes(cluster));
  const joins = await Promise.all(hosts.map(async (host) => leaving.has(host.name) || !(await read(host, kubernetesState)).completed));
  return hosts.filter((_, index) => joins[index]);
}
