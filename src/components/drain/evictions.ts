/** Evicts pods within their disruption budgets, and never the last replica that serves while another one may start. */

import pLimit from 'p-limit';
import type { Budget } from '../../model/api-objects.ts';
import type { Cluster } from '../../model/cluster.ts';
import { covers, isOfOperator } from './budget-problems.ts';
import { type Api, list, write } from './cluster-objects.ts';
import { cordoned, type Goal, uncordoned } from './node-goals.ts';
import { type Pod, podsIn, podsOn } from './pods.ts';
import { switchover } from './replicas/instances.ts';

export interface Eviction {
  readonly uid: string;
  /** For one of several replicas: the uids of its workload's controllers, and of the pods that were not ready before. */
  readonly kin?: readonly string[] | undefined;
}

/** Other nodes are drained meanwhile, and may have the other replica. */
const alone = pLimit(1);

/** These pods have stopped. Others do not count: a successor may tolerate the cordon. None leaves during a switchover of `databases`. */
export function evicted(evictions: readonly Eviction[], databases: readonly Pod[] = []): Goal {
  const kinOf = new Map(evictions.map(({ uid, kin }) => [uid, kin]));
  return async (asked) => {
    const { api, name, acts } = asked;
    const [open, pods] = await Promise.all([acts ? cordoned(asked) : undefined, podsOn(api, [name])]);
    if (open !== undefined) return open;
    // Only a finalizer keeps one that is released.
    const left = pods.filter(({ uid, released, ended, deletedAt }) => kinOf.has(uid) && !released && !(ended && deletedAt === undefined));
    const running = left.filter(({ deletedAt }) => deletedAt === undefined);
    const changing = acts && running.length > 0 ? await switchover(api, databases) : undefined;
    if (changing !== undefined) return changing;
    const reasons = new Map<Pod, string | undefined>(running.map((pod) => [pod, 'it still runs']));
    const going = new Set<string>();
    for (const pod of acts ? running.filter(({ uid }) => kinOf.get(uid) === undefined) : []) reasons.set(pod, await evict(api, pod));
    const replicas = acts ? running.filter(({ uid }) => kinOf.get(uid) !== undefined) : [];
    await alone(async () => {
      for (const pod of replicas) {
        const why = whyNeeded(pod, await podsIn(api, pod.namespace), kinOf.get(pod.uid) ?? [], going);
        if (why === undefined) going.add(pod.uid);
        reasons.set(pod, why ?? (await evict(api, pod)));
      }
    });
    const lines = left.slice(0, 5).map((pod) => `${pod.id}: ${reasons.get(pod) ?? 'terminating'}`);
    return left.length === 0 ? undefined : [`${left.length} left`, ...lines].join('; ');
  };
}

/** For a drain that has timed out. An operator that keeps its budget closed needs the node, so the cordon ends. Returns the remedy then. */
export function unlessReleased({ hooks }: Cluster, wave: readonly Pod[]): Goal {
  return async (asked) => {
    const { api, name } = asked;
    const [pods, budgets] = await Promise.all([podsOn(api, [name]), list<Budget>(api, '/apis/policy/v1/poddisruptionbudgets')]);
    const left = pods.filter(({ uid, deletedAt }) => deletedAt === undefined && wave.some((pod) => pod.uid === uid));
    const held = budgets.find((budget) => left.some((pod) => covers(budget, pod) && isOfOperator(budget, pod)))?.metadata;
    if (held === undefined || (await uncordoned()(asked)) !== undefined) return undefined;
    const [owner] = held.ownerReferences ?? [];
    const hook = hooks?.afterUncordon ? `; or run only afterUncordon: trivet maintenance end ${name}` : '';
    return `the operator${owner ? ` of ${owner.kind} ${owner.name}` : ''} has kept the disruption budget ${held.namespace}/${held.name} closed, so trivet has ended its cordon of ${name}. The operator's log shows why; then run the same command again${hook}`;
  };
}

export function evict(api: Api, { namespace, name, uid }: Pod): Promise<string | undefined> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions: { preconditions: { uid } } };
  return write(api, 'POST', `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, eviction);
}

/** `going`: the uids of the pods that were evicted since `all` was read. */
function whyNeeded(pod: Pod, all: readonly Pod[], kin: readonly string[], going: ReadonlySet<string>): string | undefined {
  const siblings = all.filter(({ controller, ended }) => !ended && kin.includes(controller?.uid ?? ''));
  if (siblings.some(({ uid, ready }) => uid === pod.uid && !ready)) return undefined;
  const others = siblings.filter(({ uid }) => uid !== pod.uid);
  // What was broken before promises nothing.
  const hopeful = others.filter(({ uid, ready, deletedAt }) => !kin.includes(uid) || (ready && deletedAt === undefined));
  const staying = hopeful.filter(({ uid, deletedAt }) => deletedAt === undefined && !going.has(uid));
  if (staying.some(({ ready }) => ready)) return undefined;
  const starting = staying.findLast(({ unschedulable }) => !unschedulable);
  const isHopeless = starting === undefined && staying.length === hopeful.length && others.some(({ unschedulable }) => unschedulable);
  return isHopeless ? undefined : `it is the last replica that serves, until ${starting?.name ?? 'another'} is ready`;
}
