/** The guard's second question: a host that this computer cannot reach is dead only if the cluster agrees. */

import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import { answeringCluster } from '../../components/nodes/living-cluster.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import type { KubeNode, Lease } from '../../model/api-objects.ts';
import type { Cluster, LeavingHost } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';

/** Kubernetes waits 50 s for a heartbeat, and begins again when another controller manager takes over. */
const verdictSeconds = 150;

/**
 * Waits until Kubernetes has given up each unreachable node. Throws UNSAFE_REMOVAL as soon as one of them sends a heartbeat. Does not rely on
 * the age of a heartbeat: the clock of a node may be wrong.
 */
export async function refuseLivingNodes(site: Site, cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<void> {
  const silent = leaving.filter(({ state }) => state === 'unreachable').map(({ host }) => host.name);
  if (silent.length === 0) return;
  const { clock, emit, signal } = site;
  const { master } = await answeringCluster(cluster, read);
  const start = clock.now();
  const first = await heartbeats(master, silent, read, 0);
  for (let now = first; now.size > 0; now = await heartbeats(master, silent, batchingFactReader(site), clock.now() - start)) {
    const names = [...now.keys()];
    const running = names.find((name) => first.get(name) !== now.get(name));
    if (running !== undefined) throw refusal(running, 'it is running: its kubelet sends heartbeats');
    if (clock.now() - start > verdictSeconds * 1000)
      throw refusal(names[0] ?? '', `Kubernetes has not given it up within ${verdictSeconds} s`);
    if (now === first) {
      const message = `waiting until Kubernetes agrees that ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} down`;
      emit({ kind: 'progress', task: 'preflight', message, usualSeconds: 45 });
    }
    await clock.sleep(2000, signal);
  }
}

/**
 * By name, the last heartbeat of those nodes that Kubernetes still counts on; Ready: False is the report of a kubelet that ran. A kubelet that
 * has just returned has a heartbeat after the verdict, and sends the next one within 10 s.
 */
async function heartbeats(master: Host, names: readonly string[], read: ReadFact, waitedMs: number): Promise<ReadonlyMap<string, string>> {
  const only = names.length === 1 ? `?fieldSelector=metadata.name%3D${names[0]}` : '';
  const [nodes, leases] = await Promise.all([
    read(master, apiList<KubeNode>(`/api/v1/nodes${only}`, master.internalAddress)),
    read(master, apiList<Lease>(`/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases${only}`, master.internalAddress)),
  ]);
  const renewed = new Map(itemsOf(leases, 'the heartbeats').map(({ metadata, spec }) => [metadata.name, spec?.renewTime]));
  const counted = itemsOf(nodes, 'the nodes').filter(({ metadata: { name }, status }) => {
    const ready = names.includes(name) ? status?.conditions?.find(({ type }) => type === 'Ready') : undefined;
    const hasReturned = waitedMs < 15_000 && Date.parse(renewed.get(name) ?? '') > Date.parse(ready?.lastTransitionTime ?? '');
    return ready !== undefined && (ready.status !== 'Unknown' || hasReturned);
  });
  return new Map(counted.map(({ metadata: { name } }) => [name, renewed.get(name) ?? '']));
}

function refusal(name: string, why: string): Failure {
  return new Failure('UNSAFE_REMOVAL', `${name} cannot be reached from here, but ${why}; nothing was changed`, {
    host: name,
    remedy: `repair SSH on ${name}, so that its pods are evicted first. Or evict them yourself (kubectl drain ${name} --ignore-daemonsets), and switch it off. Then run the same command again`,
  });
}
