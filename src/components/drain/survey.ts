import type { Budget, KubeNode, Named, Volume } from '../../model/api-objects.ts';
import type { Host } from '../../model/host.ts';
import { type Api, list } from './cluster-objects.ts';
import { strandedIn } from './placement.ts';
import { allPods, podsOn } from './pods.ts';
import { requiredWebhooks } from './webhooks.ts';

export type Survey = Awaited<ReturnType<typeof survey>>;

/** The pods of other nodes are read only if an answer depends on them. */
export async function survey(api: Api, names: readonly string[], joining: readonly Host[]) {
  const everywhere = once(() => allPods(api));
  const [known, pods, volumes, budgets, webhooks] = await Promise.all([
    list<KubeNode>(api, '/api/v1/nodes'),
    podsOn(api, names, everywhere),
    list<Volume>(api, '/api/v1/persistentvolumes'),
    list<Budget>(api, '/apis/policy/v1/poddisruptionbudgets'),
    requiredWebhooks(api),
  ]);
  const future = nodesOf(
    joining.filter(({ roles }) => roles.includes('worker')),
    known,
  );
  return {
    ...{ api, nodes: known, pods, volumes, webhooks, everywhere },
    budgets: Map.groupBy(budgets, ({ metadata }) => metadata.namespace ?? ''),
    stranded: once(async () => strandedIn({ nodes: [...new Set([...known, ...future])], pods: await everywhere(), volumes })),
    starting: once(async () => (await everywhere()).filter(({ ready, createdAt }) => !ready && Date.now() - createdAt < 120_000)),
    namespaces: once(async () => (await list<Named>(api, '/api/v1/namespaces')).map(({ metadata }) => metadata)),
  };
}

/** The node of each host; for a host without one, the node that it would be. */
export function nodesOf(hosts: readonly Host[], known: readonly KubeNode[]): readonly KubeNode[] {
  const byName = new Map(known.map((node) => [node.metadata.name, node]));
  return hosts.map(
    ({ name, labels, taints }) =>
      byName.get(name) ?? {
        metadata: { name, labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', ...labels } },
        spec: { taints: taints.map(({ value = '', ...taint }) => ({ ...taint, value })) },
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      },
  );
}

export function once<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => (made ??= make());
}
