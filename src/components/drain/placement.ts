/** Whether the scheduler will find another node for an evicted pod. Rules that are not known here count as met. */

import type { KubeNode, Taint, Volume } from '../../model/api-objects.ts';
import { claimOf, hasCondition, milli, selects, selectsNode } from './objects.ts';
import { type Pod, requested } from './pods.ts';

export interface Room {
  readonly nodes: readonly KubeNode[];
  readonly pods: readonly Pod[];
  readonly volumes: readonly Volume[];
}

/** For nodes that are drained together: returns those of their pods that have nowhere to go, each with the reason. */
export type Stranded = (evicted: readonly Pod[], drained: ReadonlySet<string>) => ReadonlyMap<Pod, string>;

/** Whether the pod's successor may be scheduled to a cordoned node, such as its own. */
export function ignoresCordon(pod: Pod): boolean {
  return tolerates(pod, { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' });
}

export function strandedIn({ nodes, pods, volumes }: Room): Stranded {
  const active = pods.filter(({ ended, deletedAt }) => !ended && deletedAt === undefined);
  const byNode = Map.groupBy(active, ({ node }) => node);
  const byClaim = new Map(volumes.map((volume) => [claimOf(volume), volume]));
  const ready = nodes.filter((node) => hasCondition(node, 'Ready'));
  const topologies = new Map<string, ReadonlyMap<string | undefined, readonly KubeNode[]>>();
  const domainOf = ({ metadata: { labels = {} } }: KubeNode, key: string): readonly KubeNode[] => {
    const domains = topologies.get(key) ?? Map.groupBy(ready, ({ metadata }) => metadata.labels?.[key]);
    topologies.set(key, domains);
    return labels[key] === undefined ? [] : (domains.get(labels[key]) ?? []);
  };
  return (evicted, drained) => {
    const arrivals = new Map<string, readonly Pod[]>();
    const on = ({ metadata: { name } }: KubeNode) => [...(byNode.get(name) ?? []), ...(arrivals.get(name) ?? [])];
    const others = ready.filter(({ metadata }) => !drained.has(metadata.name));
    const stranded = new Map<Pod, string>();
    for (const pod of evicted) {
      const rules = rulesOf(
        pod,
        pod.claims.flatMap((claim) => byClaim.get(claim) ?? []),
        (node, key) => domainOf(node, key).filter(({ metadata }) => !drained.has(metadata.name)),
        on,
      );
      const found = others.find((node) => rules.every(([, allows]) => allows(node)));
      if (found !== undefined) arrivals.set(found.metadata.name, [...(arrivals.get(found.metadata.name) ?? []), pod]);
      else stranded.set(pod, lastObstacle(rules, others));
    }
    return stranded;
  };
}

type Rule = readonly [reason: string, allows: (node: KubeNode) => boolean];

function rulesOf(
  pod: Pod,
  volumes: readonly Volume[],
  neighbours: (node: KubeNode, key: string) => readonly KubeNode[],
  on: (node: KubeNode) => readonly Pod[],
): readonly Rule[] {
  // It would preempt the others.
  const peers = (node: KubeNode) => on(node).filter(({ priority }) => priority >= pod.priority);
  const repels = pod.repulsions.map(({ topologyKey, labelSelector, namespaces = [pod.namespace] }) => {
    const matches = (other: Pod) =>
      labelSelector !== undefined && namespaces.includes(other.namespace) && selects(labelSelector, other.labels);
    return (node: KubeNode) => neighbours(node, topologyKey).some((one) => peers(one).some(matches));
  });
  return [
    [
      'no other node is ready, uncordoned and free of taints that it does not tolerate',
      ({ spec }) =>
        (spec?.unschedulable !== true || ignoresCordon(pod)) &&
        (spec?.taints ?? []).every((taint) => taint.effect === 'PreferNoSchedule' || tolerates(pod, taint)),
    ],
    ['no other node can use its volume', (node) => volumes.every(({ spec }) => selectsNode(spec.nodeAffinity?.required, node))],
    [
      'it selects no other node',
      (node) => selects({ matchLabels: pod.nodeSelector }, node.metadata.labels) && selectsNode(pod.nodeAffinity, node),
    ],
    ['its anti-affinity excludes the other nodes', (node) => !repels.some((from) => from(node))],
    [
      'its host port is in use on the other nodes',
      (node) => !peers(node).some(({ hostPorts }) => hostPorts.some((port) => pod.hostPorts.includes(port))),
    ],
    [
      'no other node has room for it',
      (node) =>
        node.status?.allocatable === undefined ||
        Object.entries(pod.requests).every(
          ([resource, amount]) => amount === 0 || requested(peers(node), resource) + amount <= milli(node.status?.allocatable?.[resource]),
        ),
    ],
  ];
}

/** The reason of the rule that excludes the last nodes. */
function lastObstacle(rules: readonly Rule[], nodes: readonly KubeNode[]): string {
  let left = nodes;
  for (const [reason, allows] of rules) {
    left = left.filter(allows);
    if (left.length === 0) return reason;
  }
  return '';
}

export function tolerates({ tolerations }: Pod, taint: Taint): boolean {
  return tolerations.some(
    ({ key, operator = 'Equal', value = '', effect }) =>
      (!effect || effect === taint.effect) && (!key || key === taint.key) && (operator !== 'Equal' || value === (taint.value ?? '')),
  );
}
