/** The one drain: phases that a control-plane node runs on behalf of a node, whether that node leaves or returns. */

import type { KubeNode } from '../../model/api-objects.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput, Watch } from '../../model/phase.ts';
import type { RequestAction, Step } from '../../model/step.ts';
import { plural } from '../../model/text.ts';
import { type Api, apiFor, nodeNamed, requestAction } from './cluster-objects.ts';
import { evicted, unlessReleased } from './evictions.ts';
import { lastAttempts } from './interruptions.ts';
import { cordoned, type Goal, noted } from './node-goals.ts';
import { hasCondition } from './objects.ts';
import { isEvicted, type Pod, podsOn } from './pods.ts';
import { installedStores, replicasFirst } from './replicas/short-data.ts';
import { interrupted, requiredWebhooks } from './webhooks.ts';
import { noteOn, openNotes, takeNote, workloadsReturn } from './workloads.ts';

export interface DrainRules {
  readonly hosts: (cluster: Cluster) => readonly Host[];
  /** The node leaves for good. */
  readonly leaves: boolean;
  /** Default: cordonMark(). Another one is also put on a node that its owner has cordoned. */
  readonly mark?: string;
  /** False for a node that needs no drain, or no longer. */
  readonly concerns: (node: KubeNode) => boolean;
  /** For the evictions on a node; 0: its pods stay. */
  readonly seconds: (cluster: Cluster, host: Host) => number;
  /** Pods that stay. Default: none. */
  readonly spares?: (pod: Pod, host: Host) => boolean;
  /** What to do after a drain that timed out. */
  readonly remedy: (host: Host) => string;
}

/** On a node while it is cordoned by trivet. A cordon without it is the owner's, and stays. */
export function cordonMark(leaves: boolean): string {
  return `trivet.dev/${leaves ? 'leaving' : 'upgrade'}`;
}

export interface Turn extends PlanInput {
  readonly api: Api;
  readonly node: KubeNode;
  readonly request: (request: Request) => Step;
}

interface Request {
  readonly id: string;
  readonly title: string;
  readonly goal: Goal;
  /** Without it, the step only waits. */
  readonly acts?: true;
  readonly seconds: number;
  readonly hint: string;
  /** As in RequestAction. */
  readonly givesUp?: Goal;
}

/** Plans nothing for a host without a node. */
export function nodePhase(
  about: Pick<Phase, 'name' | 'summary' | 'usualSeconds'>,
  { hosts, leaves, mark = cordonMark(leaves) }: Pick<DrainRules, 'hosts' | 'leaves' | 'mark'>,
  plan: (turn: Turn) => Promise<readonly Step[]>,
): Phase {
  return {
    ...about,
    hosts,
    adopted: true,
    delegate: async (input) => (await apiFor(input)).master,
    plan: async (input) => {
      const { host, read, delegate: master = host } = input;
      const api = { master, read };
      const node = await nodeNamed(api, host.name);
      const request = ({ id, title, goal, acts, seconds, hint, givesUp }: Request): Step => {
        const { name } = host;
        const action: RequestAction = {
          ...requestAction(master, (fresh, now) => goal({ api: fresh, name, mark, acts: now }), seconds, hint),
          changes: acts === true,
          ...(givesUp && { givesUp: (fresh) => givesUp({ api: { master, read: fresh }, name, mark, acts: true }) }),
        };
        return { id: `${about.name}/${name}${id}`, host: master.name, title, action };
      };
      return node === undefined ? [] : plan({ ...input, api, node, request });
    },
  };
}

/** Must precede the drain, which lists the pods once. */
export function cordonPhase(name: string, rules: DrainRules): Phase {
  const about = { name, summary: 'keep new pods off the nodes', usualSeconds: 1 };
  const phase = nodePhase(about, rules, async (turn) => {
    if (!rules.concerns(turn.node)) return [];
    return [
      ...(await noteWorkloads(turn, rules.leaves)),
      ...(rules.mark !== undefined || !turn.node.spec?.unschedulable ? cordon(turn) : []),
    ];
  });
  const awaits: Phase['awaits'] = async (input) => {
    const api = await apiFor(input);
    const node = await nodeNamed(api, input.host.name);
    return node && (await isInService(api, node)) ? replicasFirst(input) : undefined;
  };
  return { ...phase, awaits };
}

/** If not, it may be the reason why data are short. A cordon alone takes no replica away; with a note, its turn has begun. */
async function isInService(api: Api, node: KubeNode): Promise<boolean> {
  if (!hasCondition(node, 'Ready')) return false;
  if (!node.spec?.unschedulable) return true;
  return noteOn(node) === undefined && (await podsOn(api, [node.metadata.name])).some((pod) => isEvicted(pod, true));
}

/** The note of a node that is out of service stays: its pods have left. */
export async function noteWorkloads(turn: Turn, leaves: boolean): Promise<readonly Step[]> {
  const { api, host, node } = turn;
  if (!hasCondition(node, 'Ready') || (node.spec?.unschedulable && noteOn(node) !== undefined)) return [];
  return [noteStep(turn, `note which workloads of ${host.name} are ready`, JSON.stringify(await takeNote(api, host.name, leaves)))];
}

function noteStep({ host, request }: Turn, title: string, text: string): Step {
  const hint = `kubectl annotate --dry-run=server node ${host.name} trial= shows why`;
  return { ...request({ id: '/workloads', title, goal: noted(text), acts: true, seconds: 60, hint }), bookkeeping: true };
}

/** Ends a node's turn. `halted`: as for workloadsReturn(). */
export function workloadsPhase(rules: DrainRules, halted: boolean): Phase {
  const about = { name: 'await-workloads', summary: 'wait until the workloads that were ready are ready again', usualSeconds: 5 };
  const phase = nodePhase(about, rules, async (turn) =>
    noteOn(turn.node) === undefined ? [] : [noteStep(turn, `record that the workloads of ${turn.host.name} are back`, '')],
  );
  return { ...phase, awaits: (input) => notedWorkloads(input, halted) };
}

export async function notedWorkloads(input: PlanInput, halted: boolean): Promise<Watch | undefined> {
  const { host, workloadSeconds: seconds } = input;
  if (seconds === 0) return undefined;
  const api = await apiFor(input);
  const node = await nodeNamed(api, host.name);
  const note = node && noteOn(node);
  const isOpen = halted || !(node?.spec?.unschedulable || host.taints.some(({ effect }) => effect === 'NoExecute'));
  return note && { check: workloadsReturn(api, host.name, note, halted, isOpen), steadySeconds: 0, seconds };
}

/** What cannot be taken back comes late: pods without a controller after the others. Webhooks come last, as they admit the others' successors. */
export function drainPhase(name: string, rules: DrainRules): Phase {
  const about = { name, summary: 'move the pods to other nodes, within their disruption budgets', usualSeconds: 10 };
  const phase = nodePhase(about, rules, async (turn) => {
    const { cluster, host, api, node, request } = turn;
    const seconds = rules.seconds(cluster, host);
    // Only a running kubelet confirms that a pod has ended.
    if (!rules.concerns(node) || seconds === 0 || !hasCondition(node, 'Ready')) return [];
    const isCareful = turn.workloadSeconds !== 0;
    const [pods, webhooks, notes] = await Promise.all([podsOn(api, [host.name]), requiredWebhooks(api), isCareful ? openNotes(api) : []]);
    const moving = pods.filter((pod) => isEvicted(pod, rules.leaves) && !rules.spares?.(pod, host));
    const jobs = isCareful ? await lastAttempts(api, moving) : [];
    const admitting = new Set(webhooks.flatMap(({ serving }) => serving));
    const waves = Map.groupBy(
      moving.filter((pod) => !jobs.includes(pod)),
      ({ uid, controller }) => (admitting.has(uid) ? '/webhooks' : controller === undefined ? '/bare' : ''),
    );
    // A successor cannot start elsewhere while another pod keeps their volume attached to this node.
    const sharesVolume = (pod: Pod) =>
      node.status?.volumesAttached !== undefined &&
      pods.some((other) => other !== pod && other.claims.some((one) => pod.claims.includes(one)));
    const isReplica = (pod: Pod) => notes.some(({ ready }) => (ready[pod.workload] ?? 0) > 1) && !sharesVolume(pod);
    const uids = noteOn(node)?.uids;
    const kin = ({ controller, workload }: Pod) => [controller?.uid ?? [], uids?.[workload] ?? []].flat();
    const gone = (some: readonly Pod[]) =>
      evicted(
        some.map((pod) => ({ uid: pod.uid, kin: isReplica(pod) ? kin(pod) : undefined })),
        isCareful ? moving : [],
      );
    const hint = `${rules.remedy(host)}. With --workload-timeout 0, a drain waits for no replica and no Job`;
    const kinds = [
      ['', ''],
      ['/bare', ' without a controller'],
      ['/webhooks', ' of webhooks'],
    ] as const;
    const evictions = kinds.flatMap(([id, kind]) => {
      const wave = waves.get(id) ?? [];
      const title = `evict ${plural(wave.length, 'pod')}${kind} on ${host.name}`;
      return wave.length === 0
        ? []
        : [request({ id, title, goal: gone(wave), acts: true, seconds, hint, givesUp: unlessReleased(cluster, wave) })];
    });
    // First: they may need the other pods.
    const title = `wait for the end of ${plural(jobs.length, 'pod')} of Jobs on ${host.name}`;
    return [...(jobs.length === 0 ? [] : [request({ id: '/jobs', title, goal: gone(jobs), seconds, hint })]), ...evictions];
  });
  return {
    ...phase,
    // The checks would take CPU time from an operator that has just seen the cordon, and moves its primary.
    follows: true,
    watch: (input) => webhooksReturn(input, rules.leaves),
    exclusive: async (input) => (await installedStores(await apiFor(input), input.cluster)).length > 0,
  };
}

function cordon({ host: { name }, request }: Turn): readonly Step[] {
  return [
    request({
      id: '',
      title: `cordon ${name}`,
      goal: cordoned,
      acts: true,
      seconds: 60,
      hint: `kubectl cordon ${name} shows why`,
    }),
  ];
}

/** The run goes on once each interrupted webhook answers again, unless its pod can only start after that. */
async function webhooksReturn(input: PlanInput, leaves: boolean): Promise<Watch | undefined> {
  const api = await apiFor(input);
  const [pods, webhooks] = await Promise.all([podsOn(api, [input.host.name]), requiredWebhooks(api)]);
  const moving = pods.filter((pod) => pod.controller !== undefined && isEvicted(pod, leaves));
  const awaited = interrupted(webhooks, moving);
  if (awaited.length === 0) return undefined;
  const run: Watch['check']['run'] = async ({ read }) => {
    const [now, waiting] = await Promise.all([requiredWebhooks({ ...api, read }), podsOn({ ...api, read }, [''])]);
    const homeless = new Set(waiting.filter(({ unschedulable }) => unschedulable).map(({ controller }) => controller?.uid));
    return awaited.flatMap(({ name, configuration, serving }) => {
      const pod = moving.find(({ uid }) => serving.includes(uid));
      const isDown = now.some((hook) => hook.name === name && hook.configuration === configuration && hook.serving.length === 0);
      if (!isDown || homeless.has(pod?.controller?.uid)) return [];
      const remedy = `kubectl -n ${pod?.namespace} get pods,events shows why; then run the same command again`;
      return [{ severity: 'error', check: 'drain-webhooks', message: `the webhook ${name} has no ready pod`, remedy }];
    });
  };
  return { check: { name: 'drain-webhooks', run }, steadySeconds: 0 };
}
