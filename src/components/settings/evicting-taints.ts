/** At a new NoExecute taint, Kubernetes deletes pods all at once, whatever their disruption budgets say. So they are evicted before. */

import type { KubeNode } from '../../model/api-objects.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel, rolling, type Stage } from '../../model/operation.ts';
import { listed } from '../../model/text.ts';
import { apiFor, list } from '../drain/cluster-objects.ts';
import { cordonPhase, type DrainRules, drainPhase, nodePhase, workloadsPhase } from '../drain/drain-phases.ts';
import { uncordoned } from '../drain/node-goals.ts';
import { hasCondition } from '../drain/objects.ts';
import { tolerates } from '../drain/placement.ts';
import { isEvicted, type Pod, podsOn } from '../drain/pods.ts';
import { completedMaster } from '../kubeadm/joining.ts';

const mark = 'trivet.dev/taint';
const setsTaints = ({ phases }: Stage): boolean => phases.some(({ name }) => name === 'finish');
const spares = (pod: Pod, { taints }: Host): boolean => taints.every((taint) => taint.effect !== 'NoExecute' || tolerates(pod, taint));

/** Reads nodes and pods only if the cluster file has such a taint. Adds nothing while no apiserver answers. */
export async function withEvictions(
  cluster: Cluster,
  operation: Operation | undefined,
  read: ReadFact,
): Promise<{ readonly operation: Operation | undefined; readonly destroys: readonly string[] }> {
  const same = { operation, destroys: [] };
  const tainted = nodes(cluster).filter(
    ({ name, taints }) => taints.some(({ effect }) => effect === 'NoExecute') && !cluster.leaving?.some(({ host }) => host.name === name),
  );
  if (tainted.length === 0 || !operation?.stages.some(setsTaints)) return same;
  const master = await completedMaster(cluster, read);
  const api = master && (await unlessUnreadable(apiFor({ cluster, host: master, read })));
  if (api === undefined) return same;
  const [known, pods] = await Promise.all([
    list<KubeNode>(api, '/api/v1/nodes'),
    podsOn(
      api,
      tainted.map(({ name }) => name),
    ),
  ]);
  const leaving = (host: Host) => pods.filter((pod) => pod.node === host.name && isEvicted(pod, true) && !spares(pod, host));
  const marked = known.flatMap(({ metadata }) => (metadata.annotations?.[mark] === undefined ? [] : metadata.name));
  const hosts = reachableHosts(cluster, tainted).filter((host) => leaving(host).length > 0 || marked.includes(host.name));
  const stages = operation.stages.flatMap((stage) => (setsTaints(stage) && hosts.length > 0 ? around(stage, hosts) : [stage]));
  const destroys = tainted.flatMap((host) => {
    const names = leaving(host).map(({ id, controller }) => (controller === undefined ? `${id} (nothing starts it again)` : id));
    return names.length === 0
      ? []
      : `the pods on ${host.name} that do not tolerate its NoExecute taint, with their emptyDir data: ${listed(names, 200)}`;
  });
  return { operation: { ...operation, stages }, destroys };
}

function around(stage: Stage, hosts: readonly Host[]): readonly Stage[] {
  const rules: DrainRules = {
    ...{ hosts: () => hosts, leaves: true, mark, spares, seconds: () => 300 },
    concerns: (node) => hasCondition(node, 'Ready'),
    remedy: ({ name }) =>
      `correct what keeps these pods (kubectl get pdb -A) and run the same command again; or take the taint out of the file, and: kubectl uncordon ${name}`,
  };
  const about = { name: 'uncordon-tainted', summary: 'let the nodes accept pods that tolerate their taints', usualSeconds: 1 };
  const uncordon = nodePhase(about, rules, async ({ host: { name }, node, request }) => {
    const wish = { id: '', title: `let ${name} accept pods again`, goal: uncordoned(), acts: true, seconds: 60 } as const;
    return rules.concerns(node) ? [request({ ...wish, hint: `kubectl uncordon ${name}` })] : [];
  });
  const drain = rolling([drainPhase('drain-tainted', rules), workloadsPhase(rules, false)], []);
  return [parallel(cordonPhase('cordon-tainted', rules)), drain, stage, parallel(uncordon)];
}
