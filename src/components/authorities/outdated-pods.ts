/** The pods that have read the old CA at their start, and the phase that restarts them. */

import type { Budget, KubeNode } from '../../model/api-objects.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { readBindings } from '../access/grants.ts';
import { covers, isOfOperator } from '../drain/budget-problems.ts';
import { type Api, type Lacks, list, requestAction } from '../drain/cluster-objects.ts';
import { evict } from '../drain/evictions.ts';
import { cordoned, unmarked } from '../drain/node-goals.ts';
import { allPods, type Pod, podsIn } from '../drain/pods.ts';
import { progress } from './rotate-keys.ts';

/** Those with a token of an account that has rights. Before the rotation has given pods the new keys, all of them. */
export async function outdatedPods(api: Api): Promise<readonly Pod[]> {
  const { master, read } = api;
  const [{ since }, pods, bindings] = await Promise.all([
    read(master, progress('control-plane')),
    allPods(api),
    readBindings(master, read),
  ]);
  // Kubernetes' own give every account only discovery.
  const subjects = bindings.flatMap(({ metadata, subjects = [] }) =>
    subjects.flatMap(({ kind, name, namespace = metadata.namespace }) => {
      if (kind === 'ServiceAccount') return `system:serviceaccount:${namespace}:${name}`;
      return /^(system|kubeadm|trivet)[:-]/.test(metadata.name) ? [] : name;
    }),
  );
  const hasRights = ({ namespace, account }: Pod) =>
    [
      `system:serviceaccount:${namespace}:${account}`,
      `system:serviceaccounts:${namespace}`,
      'system:serviceaccounts',
      'system:authenticated',
    ].some((name) => subjects.includes(name));
  const isOld = ({ startedAt }: Pod) => since === undefined || Date.parse(startedAt) < since * 1000;
  return pods.filter((pod) => pod.running && pod.deletedAt === undefined && pod.account !== undefined && hasRights(pod) && isOld(pod));
}

/** Something starts it again, and its work is not lost. */
export function canRestart({ controller, lasts, isStatic }: Pod): boolean {
  return controller !== undefined && lasts && !isStatic;
}

export function restartPods(among: (pod: Pod) => boolean): Phase {
  return {
    name: 'restart-pods',
    summary: 'restart the pods that use the API, one after another',
    usualSeconds: 30,
    hosts: (cluster) => reachableHosts(cluster, masters(cluster)).slice(0, 1),
    plan: async ({ cluster, host, read, workloadSeconds }) => {
      const api = { master: host, read };
      const isThere = ({ node }: Pod) => !cluster.skipped?.some(({ name }) => name === node);
      const [outdated, pods] = await Promise.all([outdatedPods(api), allPods(api)]);
      const chosen = outdated.filter((pod) => canRestart(pod) && among(pod) && isThere(pod));
      const restarts = Array.from(
        Map.groupBy(chosen, ({ workload }) => workload),
        ([workload, own]) => {
          const ready = pods.filter((pod) => pod.workload === workload && pod.ready && pod.deletedAt === undefined && isThere(pod)).length;
          const hint = `restart its pods yourself, for example by trivet reboot; then run the same command again`;
          const action = requestAction(host, restarted(own, ready), own.length * (workloadSeconds || 300), hint);
          return { id: `restart-pods/${workload}`, host: host.name, title: `restart the pods of ${workload}`, action };
        },
      );
      const action = requestAction(host, withoutCordons, 60, 'kubectl get nodes');
      return [{ id: 'restart-pods/uncordon', host: host.name, title: 'end the cordons of an interrupted run', action }, ...restarts];
    },
  };
}

const rotationMark = 'trivet.dev/rotation';

const withoutCordons: Lacks = async (api, acts) => {
  const marked = (await list<KubeNode>(api, '/api/v1/nodes')).find(({ metadata }) => metadata.annotations?.[rotationMark]);
  return marked && ((await unmarked({ api, name: marked.metadata.name, mark: rotationMark, acts })) ?? 'another node may be cordoned');
};

/** One at a time, while `ready` pods of their workload are ready. An operator moves its primary only off a node with a cordon. */
function restarted(outdated: readonly Pod[], ready: number): Lacks {
  const { namespace = '', workload } = outdated[0] ?? {};
  return async (api, acts) => {
    const all = (await podsIn(api, namespace)).filter((pod) => pod.workload === workload && !pod.ended);
    const left = all.filter(({ uid }) => outdated.some((pod) => pod.uid === uid));
    const asked = ({ node }: Pod) => ({ api, name: node, mark: rotationMark, acts });
    for (const pod of outdated.filter(({ node }) => !left.some((one) => one.node === node && one.deletedAt === undefined))) {
      const closed = await unmarked(asked(pod));
      if (closed !== undefined) return closed;
    }
    const serving = all.filter((pod) => pod.ready && pod.deletedAt === undefined).length;
    if (serving < ready || left.some(({ deletedAt }) => deletedAt !== undefined)) return `${serving} of ${ready} pods are ready`;
    let why: string | undefined;
    for (const pod of left) {
      why = acts ? await evict(api, pod) : 'it has not restarted';
      if (why === undefined) return `${pod.id} ends`;
    }
    const [first] = left;
    if (first === undefined) return undefined;
    const budgets = await list<Budget>(api, `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`);
    const isHeld = ({ status }: Budget) => status.desiredHealthy >= status.expectedPods;
    if (budgets.some((budget) => covers(budget, first) && isOfOperator(budget, first) && isHeld(budget))) await cordoned(asked(first));
    return `${first.id}: ${why}`;
  };
}
