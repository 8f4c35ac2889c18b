/** What will block or delay the eviction of some pods. */

import type { Budget } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { budgetProblems, covers } from './budget-problems.ts';
import { ignoresCordon } from './placement.ts';
import type { Pod } from './pods.ts';
import { isInstance } from './replicas/instances.ts';
import { once, type Survey } from './survey.ts';
import { interrupted, webhookProblems } from './webhooks.ts';

interface Drain {
  readonly names: ReadonlySet<string>;
  readonly seconds: number;
  readonly leaves: boolean;
}

export async function drainProblems(seen: Survey, evicted: readonly Pod[], { names, seconds, leaves }: Drain): Promise<readonly Problem[]> {
  const stranded = once(async () => {
    // On a node that returns, a pod that tolerates the cordon starts again at once.
    const moving = evicted.filter((pod) => pod.controller !== undefined && (leaves || !ignoresCordon(pod)));
    const bare = evicted.filter(({ controller }) => controller === undefined).map((pod) => [pod, 'it has no controller'] as const);
    return new Map([...(await seen.stranded())(moving, names), ...bare]);
  });
  const recovers = async (budget: Budget) => (await seen.starting()).some((pod) => covers(budget, pod));
  const hasSibling = async ({ controller }: Pod) =>
    (await seen.everywhere()).some((other) => other.controller?.uid === controller?.uid && !other.ended && !names.has(other.node));
  const problems = [...(await budgetProblems({ evicted, leaves, budgets: seen.budgets, stranded, recovers, hasSibling }))];
  for (const hook of interrupted(seen.webhooks, evicted)) {
    const own = evicted.filter(({ uid }) => hook.serving.includes(uid));
    const reasons = await stranded();
    const pod = own.find((one) => !reasons.has(one)) ?? own[0];
    if (pod !== undefined) problems.push(...webhookProblems(hook, pod, reasons.get(pod), await seen.namespaces()));
  }
  const returning = evicted.filter((pod) => leaves && pod.controller !== undefined && ignoresCordon(pod)).map(returningPod);
  return [...problems, ...evicted.flatMap((pod) => slowPod(pod, seconds)), ...returning]
    .toSorted((a, b) => a.severity.localeCompare(b.severity))
    .slice(0, most);
}

function returningPod(pod: Pod): Problem {
  const message = 'tolerates a cordon: its successor may start on the same node, and is then down for about a minute after the removal';
  return warning(pod, 'drain-pods', message, 'to avoid that, remove the toleration from its workload first');
}

/** A finalizer does not block the drain, which waits only until the kubelet has stopped the pod. */
function slowPod(pod: Pod, seconds: number): readonly Problem[] {
  if (pod.deletedAt !== undefined && !pod.released && Date.now() - pod.deletedAt > 60_000) {
    const remedy = `journalctl -u kubelet on that host shows why; if its containers have stopped: ${deletion(pod)} --force --grace-period=0`;
    return [{ ...warning(pod, 'drain-pods', 'is stuck in its termination', remedy), severity: 'error' }];
  }
  const finalizers = pod.finalizers.filter((name) => name !== 'batch.kubernetes.io/job-tracking');
  if (finalizers.length > 0) {
    const remedy = `if no controller removes it: kubectl -n ${pod.namespace} patch pod ${pod.name} --type=merge -p '{"metadata":{"finalizers":null}}'`;
    return [
      warning(pod, 'drain-pods', `has the finalizer ${finalizers.join(', ')}: it stops, but keeps its name until that is removed`, remedy),
    ];
  }
  // CloudNativePG asks for 30 minutes, but a primary has moved before its eviction.
  if (pod.graceSeconds <= seconds || isInstance(pod)) return [];
  return [
    warning(
      pod,
      'drain-pods',
      `may take ${pod.graceSeconds} s to stop, and a drain has ${seconds} s`,
      `add --drain-timeout ${pod.graceSeconds + 60}`,
    ),
  ];
}

/** Lines of one kind that are shown. */
export const most = 200;

export function warning({ id, node }: Pod, check: string, message: string, remedy: string): Problem {
  return { severity: 'warning', check, host: node, message: `the pod ${id} ${message}`, remedy };
}

export function deletion({ namespace, name }: Pod): string {
  return `kubectl -n ${namespace} delete pod ${name}`;
}
