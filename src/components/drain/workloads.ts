/**
 * What ran before runs afterwards. A note on a node says how many pods of its workloads were ready before it left the service. It stays
 * until as many are ready again, so it also holds for the next command, and for the same one after a failure.
 */

import * as z from 'zod';
import type { Deployment, KubeNode } from '../../model/api-objects.ts';
import type { Check, Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { storedValue } from '../../model/stored-format.ts';
import { type Api, list } from './cluster-objects.ts';
import { isEvicted, type Pod, podsIn, podsOn } from './pods.ts';

export const noteKey = 'trivet.dev/workloads';

const noteSchema = z.object({
  formatVersion: z.literal(1),
  /** The last start of a container, by the node's clock. */
  started: z.string(),
  /** By `KIND NAMESPACE/NAME`. Of a DaemonSet, only the pod on this node counts. */
  ready: z.record(z.string().regex(/^[\w.-]+ [\w-]+\/[\w.:-]+$/), z.number()),
  /** The same keys: the uids of its controllers, and of its pods that were not ready. */
  uids: z.record(z.string(), z.array(z.string())),
});
type Note = z.infer<typeof noteSchema>;

/** A damaged one counts as none. Throws NEWER_FORMAT. */
export function noteOn({ metadata }: KubeNode): Note | undefined {
  return noteSchema.safeParse(storedValue(`the annotation ${noteKey} of the node ${metadata.name}`, metadata.annotations?.[noteKey] ?? ''))
    .data;
}

/** `leaves`: for good, and with it the pods that nothing starts elsewhere. */
export async function takeNote(api: Api, node: string, leaves: boolean): Promise<Note> {
  const own = (await podsOn(api, [node])).filter((pod) => serves(pod) && (!leaves || isEvicted(pod, false)));
  const names = own.map(({ workload }) => workload).sort();
  const pods = await podsOf(api, names, node);
  const uidsOf = (all: readonly Pod[] = []) =>
    [
      ...new Set([
        ...all.flatMap(({ controller }) => controller?.uid ?? []),
        ...all.flatMap((pod) => (serves(pod) || pod.ended ? [] : pod.uid)),
      ]),
    ].slice(0, 20);
  return {
    formatVersion: 1,
    started:
      own
        .map(({ startedAt }) => startedAt)
        .sort()
        .at(-1) ?? '',
    ready: Object.fromEntries(names.map((name) => [name, pods.get(name)?.filter(serves).length ?? 0])),
    uids: Object.fromEntries(names.map((name) => [name, uidsOf(pods.get(name))])),
  };
}

export function serves({ ready, lasts, isStatic, deletedAt }: Pod): boolean {
  return ready && lasts && !isStatic && deletedAt === undefined;
}

/** Of the nodes that are out of service now. */
export async function openNotes(api: Api): Promise<readonly Note[]> {
  return (await list<KubeNode>(api, '/api/v1/nodes?fieldSelector=spec.unschedulable%3Dtrue')).flatMap((node) => noteOn(node) ?? []);
}

/** A kubelet reports within 10 s, and a round takes two. Until then, a pod that was stopped still looks ready. */
const doubtfulRounds = 6;
/** Some operators make a pod for each node. Without that node, what they want is known only by the pods that they make within this time. */
const operatorRounds = 15;

/**
 * For one wait: it remembers what has returned. `halted`: the node's pods may have been stopped without Kubernetes. `isOpen`: the node
 * accepts its pods again, so an operator has no reason to make fewer.
 */
export function workloadsReturn(api: Api, node: string, note: Note, halted: boolean, isOpen = halted): Check {
  let awaited = Object.keys(note.ready);
  let rounds = 0;
  const run: Check['run'] = async ({ cluster, read }) => {
    const fresh = { ...api, read };
    const all = await podsOf(fresh, awaited, node);
    rounds += 1;
    const isDoubted = halted && rounds <= doubtfulRounds;
    const isBack = (pod: Pod) => serves(pod) && !(isDoubted && pod.node === node && pod.startedAt <= note.started);
    const found = await Promise.all(
      awaited.map((name) => {
        const pods = (all.get(name) ?? []).filter((pod) => !pod.ended || pod.controller === undefined);
        const missing = pods.filter((pod) => !isBack(pod) && !note.uids[name]?.includes(pod.uid));
        return shortfall(fresh, cluster, {
          name,
          before: note.ready[name] ?? 0,
          ready: pods.filter(isBack).length,
          missing,
          isEarly: rounds <= operatorRounds || (isOpen && !name.startsWith('DaemonSet ')),
        });
      }),
    );
    awaited = awaited.filter((_, index) => found[index] !== undefined);
    return found.filter((problem) => problem !== undefined);
  };
  return { name: 'workloads', run };
}

interface Count {
  readonly name: string;
  readonly before: number;
  readonly ready: number;
  readonly missing: readonly Pod[];
  readonly isEarly: boolean;
}

async function shortfall(
  api: Api,
  { skipped = [] }: Cluster,
  { name, before, ready, missing, isEarly }: Count,
): Promise<Problem | undefined> {
  if (ready >= before) return undefined;
  const { kind, namespace, object } = partsOf(name);
  const isScaled = /^(Deployment|StatefulSet|ReplicaSet)$/.test(kind);
  const owners = isScaled ? await list<Deployment>(api, `/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s`) : [];
  const owner = owners.find(({ metadata }) => metadata.name === object);
  // It may have been scaled down or deleted meanwhile.
  const least = isEarly && !isScaled && kind !== 'Pod' ? before : 0;
  const wanted = Math.min(before, owner?.spec?.replicas ?? Math.max(least, ready + missing.length));
  if (ready >= wanted) return undefined;
  const waitsForNode = missing.some((pod) => pod.unschedulable) && (await openNotes(api)).some((note) => name in note.ready);
  const late = missing.filter((pod) => !(waitsForNode && pod.unschedulable) && !skipped.some((host) => host.name === pod.node));
  const excused = missing.length - late.length;
  // A StatefulSet makes no further pod while one is pending.
  if (ready + excused >= wanted || (excused > 0 && late.length === 0)) return undefined;
  const [pod] = late.toSorted((one, other) => other.createdAt - one.createdAt);
  const refusal = owner?.status?.conditions?.find(({ type }) => type === 'ReplicaFailure')?.message;
  const why = pod === undefined ? (refusal ?? 'it has made no new pod') : `${pod.name}${pod.node && ` on ${pod.node}`}: ${pod.trouble}`;
  const look = `kubectl -n ${namespace} describe ${pod === undefined ? `${kind.toLowerCase()} ${object}` : `pod ${pod.name}`}`;
  return {
    severity: 'error',
    check: 'workloads',
    message: `the ${name} has ${ready} of its ${wanted} ready pods (${why})`,
    remedy: `${look} shows more. Once it runs, run the same command again; to go on without it, add --workload-timeout 0`,
  };
}

function partsOf(name: string): { readonly kind: string; readonly namespace: string; readonly object: string } {
  const [kind = '', namespace = '', object = ''] = name.split(/[ /]/);
  return { kind, namespace, object };
}

async function podsOf(api: Api, names: readonly string[], node: string): Promise<ReadonlyMap<string, readonly Pod[]>> {
  const isLocal = (name: string) => /^(DaemonSet|Pod) /.test(name);
  const namespaces = new Set(names.flatMap((name) => (isLocal(name) ? [] : partsOf(name).namespace)));
  const [own, ...others] = await Promise.all([podsOn(api, [node]), ...[...namespaces].map((namespace) => podsIn(api, namespace))]);
  const pods = [...own.filter(({ workload }) => isLocal(workload)), ...others.flat().filter(({ workload }) => !isLocal(workload))];
  return Map.groupBy(pods, ({ workload }) => workload);
}
