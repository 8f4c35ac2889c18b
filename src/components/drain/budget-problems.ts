/** Disruption budgets that will stop a drain, by the rules of the apiserver's eviction subresource. */

import type { Budget } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { plural } from '../../model/text.ts';
import { selects } from './objects.ts';
import { ignoresCordon } from './placement.ts';
import type { Pod } from './pods.ts';

export interface Evictions {
  /** Of nodes that are drained together. */
  readonly evicted: readonly Pod[];
  readonly leaves: boolean;
  /** By namespace. */
  readonly budgets: ReadonlyMap<string, readonly Budget[]>;
  readonly stranded: () => Promise<ReadonlyMap<Pod, string>>;
  /** Whether a pod of the budget is starting, so that the budget will probably recover. */
  readonly recovers: (budget: Budget) => Promise<boolean>;
  /** Whether the pod's controller has another one on a node that stays. */
  readonly hasSibling: (pod: Pod) => Promise<boolean>;
}

/** A budget without a selector covers nothing. */
export function covers({ metadata, spec }: Budget, pod: Pod): boolean {
  return metadata.namespace === pod.namespace && spec.selector !== undefined && selects(spec.selector, pod.labels);
}

/** An operator opens its budget once it has seen the cordon, and has moved what matters. Longhorn's have no owner. */
export function isOfOperator({ metadata }: Budget, { controller }: Pod): boolean {
  return metadata.ownerReferences !== undefined || controller?.apiVersion.startsWith('longhorn.io/') === true;
}

export async function budgetProblems(evictions: Evictions): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  const covered = new Map<Budget, Pod[]>();
  // Budgets do not apply to pods that are pending or being deleted.
  for (const pod of evictions.evicted.filter(({ running, deletedAt }) => running && deletedAt === undefined)) {
    const [first, ...others] = evictions.budgets.get(pod.namespace)?.filter((budget) => covers(budget, pod)) ?? [];
    if (first === undefined) continue;
    if (others.length === 0) covered.set(first, [...(covered.get(first) ?? []), pod]);
    else {
      const names = [first, ...others].map(({ metadata }) => metadata.name).join(', ');
      const widest = others.reduce((one, other) => (other.status.expectedPods < one.status.expectedPods ? one : other), first);
      const remedy = `let only one select it; the widest is ${widest.metadata.name}: kubectl -n ${pod.namespace} edit pdb ${widest.metadata.name}`;
      problems.push(problem(pod, `${pod.id} has several disruption budgets (${names}), so Kubernetes never evicts it`, remedy));
    }
  }
  for (const [budget, pods] of covered) problems.push(...(await problemsOf(budget, pods, evictions)));
  return problems;
}

async function problemsOf(
  budget: Budget,
  pods: readonly Pod[],
  { leaves, stranded, recovers, hasSibling }: Evictions,
): Promise<readonly Problem[]> {
  const { metadata, spec, status } = budget;
  const { expectedPods, currentHealthy, desiredHealthy } = status;
  const freesUnready = spec.unhealthyPodEvictionPolicy === 'AlwaysAllow' || (currentHealthy >= desiredHealthy && desiredHealthy > 0);
  const counted = pods.filter(({ ready }) => ready || !freesUnready);
  const [pod] = counted;
  const failure = status.conditions?.find(({ reason }) => reason === 'SyncFailed');
  // A new budget has no numbers yet.
  if (pod === undefined || (status.observedGeneration === undefined && failure === undefined)) return [];
  const name = `the disruption budget ${metadata.namespace}/${metadata.name}`;
  const relax = `relax the budget: kubectl -n ${metadata.namespace} edit pdb ${metadata.name}`;
  if (failure !== undefined)
    return [problem(pod, `${name} never allows the eviction of ${pod.id}: ${failure.message}`, `correct or ${relax}`)];
  if (isOfOperator(budget, pod)) {
    const owner = metadata.ownerReferences?.find(({ uid }) => uid === pod.controller?.uid);
    if (owner === undefined || currentHealthy > desiredHealthy || (await hasSibling(pod))) return [];
    const message = `${name} never allows the eviction of ${pod.id}: ${owner.kind} ${owner.name} has no other pod to take over`;
    return [problem(pod, message, `give ${owner.kind} ${owner.name} another instance, on a node that stays`)];
  }
  if (Math.max(expectedPods, currentHealthy) <= desiredHealthy) {
    const message = `${name} never allows the eviction of ${pod.id}: it requires ${plural(desiredHealthy, 'healthy pod')} of ${expectedPods}`;
    // Percentages and maxUnavailable grow with the replicas.
    return [problem(pod, message, typeof spec.minAvailable === 'number' ? `run ${desiredHealthy + 1} replicas, or ${relax}` : relax)];
  }
  const allowed = currentHealthy - desiredHealthy;
  if (allowed <= 0) {
    const message = `${name} does not allow the eviction of ${pod.id} now: ${currentHealthy} of ${expectedPods} pods are healthy, and it requires ${desiredHealthy}`;
    const found = problem(pod, message, `repair the others (kubectl -n ${metadata.namespace} get pods -o wide), or ${relax}`);
    return [(await recovers(budget)) ? { ...found, severity: 'warning' } : found];
  }
  if (counted.length <= allowed) return [];
  const limit = `${name} allows ${plural(allowed, 'eviction')} and ${counted.length} of its pods must go`;
  const reasons = await stranded();
  const lost = counted.filter((one) => reasons.has(one));
  const [first] = lost;
  // The evictions have no order, so these may use up the budget first.
  if (first !== undefined && lost.length >= allowed) {
    return [
      problem(first, `${limit}, but ${first.id} has nowhere to go: ${reasons.get(first)}`, `add a node that can run it, or ${relax}`),
    ];
  }
  const returning = leaves ? counted.filter(ignoresCordon) : [];
  if (returning.length <= allowed) return [];
  const message = `${limit}, but they tolerate a cordon: their successors may return, and would stop together with the node`;
  return [problem(pod, message, `remove that toleration from the workload of ${pod.id}, or ${relax}`)];
}

function problem({ node }: Pod, message: string, remedy: string): Problem {
  return { severity: 'error', check: 'drain-budgets', host: node, message, remedy };
}
