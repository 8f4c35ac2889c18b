/** Follows the pods of a cluster, and names each deletion that leaves a disruption budget with fewer healthy pods than it demands. */

import { fieldsOf, recordsOf } from '../../src/model/json.ts';

export interface BudgetLedger {
  /** An event of a watch on pods. */
  readonly see: (type: string, pod: unknown) => void;
  /** All pods: at the start, and after the watch has lost its place. */
  readonly list: (pods: readonly unknown[]) => void;
  readonly violations: readonly string[];
  /** Healthy pods under a budget that were deleted, or ended by their kubelet. */
  readonly disrupted: readonly string[];
}

/**
 * `budgets`: PodDisruptionBudgets, with their status. `dead`: nodes that have failed; the loss of their pods is involuntary. Any other loss
 * counts, whether by an eviction or not: deleting a Node, or a kubelet that no longer admits a pod, bypasses the eviction API.
 */
export function budgetLedger(budgets: readonly unknown[], dead: readonly string[] = []): BudgetLedger {
  const rules = budgets.map(ruleOf);
  const pods = new Map<string, Pod>();
  const violations: string[] = [];
  const disrupted: string[] = [];
  const update = (pod: Pod) => {
    const wasHealthy = pods.get(pod.uid)?.healthy === true;
    pods.set(pod.uid, pod);
    if (!wasHealthy || !pod.ended || dead.includes(pod.node)) return;
    for (const { name, covers, least } of rules.filter((rule) => rule.covers(pod))) {
      const left = [...pods.values()].filter((other) => other.healthy && covers(other)).length;
      disrupted.push(pod.name);
      if (left < least)
        violations.push(`${pod.name} on ${pod.node} ended, which left ${left} healthy pods; budget ${name} demands ${least}`);
    }
  };
  const end = (pod: Pod) => update({ ...pod, healthy: false, ended: true });
  return {
    violations,
    disrupted,
    see: (type, pod) => (type === 'DELETED' ? end : update)(podOf(pod)),
    list(items) {
      const listed = items.map(podOf);
      // Their order is unknown, so replacements count first.
      for (const pod of listed.toSorted((one, other) => Number(one.ended) - Number(other.ended))) update(pod);
      for (const pod of [...pods.values()]) if (!listed.some(({ uid }) => uid === pod.uid)) end(pod);
    },
  };
}

type Pod = ReturnType<typeof podOf>;

function podOf(object: unknown) {
  const { metadata, spec, status } = fieldsOf(object);
  const { uid, name, namespace, labels, deletionTimestamp } = fieldsOf(metadata);
  const { phase, conditions } = fieldsOf(status);
  const ended = deletionTimestamp !== undefined || phase === 'Failed' || phase === 'Succeeded';
  const healthy = !ended && recordsOf(conditions).some((condition) => condition.type === 'Ready' && condition.status === 'True');
  const node = String(fieldsOf(spec).nodeName);
  return { uid: String(uid), name: `${namespace}/${name}`, namespace, labels: fieldsOf(labels), node, healthy, ended };
}

function ruleOf(budget: unknown) {
  const { metadata, spec, status } = fieldsOf(budget);
  const { name, namespace } = fieldsOf(metadata);
  const { matchLabels, matchExpressions } = fieldsOf(fieldsOf(spec).selector);
  if (matchExpressions !== undefined) throw new Error(`budget ${namespace}/${name}: only matchLabels can be followed`);
  return {
    name: `${namespace}/${name}`,
    least: Number(fieldsOf(status).desiredHealthy),
    covers: (pod: Pod) =>
      pod.namespace === namespace && Object.entries(fieldsOf(matchLabels)).every(([key, value]) => pod.labels[key] === value),
  };
}
