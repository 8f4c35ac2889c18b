/** What draining or removing nodes destroys, and what will block their drain: found before the first change. */

import type { KubeNode, Volume } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, keepsDisk, type LeavingHost, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { covers } from './budget-problems.ts';
import { type Api, apiFor } from './cluster-objects.ts';
import { deletion, drainProblems, most, warning } from './drain-problems.ts';
import { interruptions } from './interruptions.ts';
import { hasRefuge } from './node-turns.ts';
import { claimOf, hasCondition, selectsNode } from './objects.ts';
import { ignoresCordon } from './placement.ts';
import { allPods, isEvicted, type Pod } from './pods.ts';
import { hasStandby, neighboursOf } from './replicas/instances.ts';
import { spareClaims } from './replicas/spare-claims.ts';
import { successorProblems } from './successors.ts';
import { nodesOf, type Survey, survey } from './survey.ts';

export interface DrainEffects {
  /** One line for each thing that is lost. */
  readonly destroys: readonly string[];
  readonly problems: readonly Problem[];
  /** One line for each workload whose pods move. */
  readonly evicts?: readonly string[];
}

/** For hosts that leave together, alive or dead. `joinedBefore`: hosts that become nodes before the drain. `volumes`: among `destroys`. */
export async function removalEffects(
  cluster: Cluster,
  leaving: readonly LeavingHost[],
  read: ReadFact,
  joinedBefore: readonly Host[] = [],
): Promise<DrainEffects & { readonly volumes: readonly string[] }> {
  const hosts = nodes({ ...cluster, hosts: leaving.map(({ host }) => host) });
  const [host] = hosts;
  if (host === undefined) return { destroys: [], problems: [], volumes: [] };
  const names = new Set(hosts.map(({ name }) => name));
  const seen = await survey(await apiFor({ cluster: { ...cluster, leaving }, host, read }), [...names], joinedBefore);
  const ready = new Set(seen.nodes.filter((node) => hasCondition(node, 'Ready')).map(({ metadata }) => metadata.name));
  const live = leaving.filter((one) => one.state === 'serving' && ready.has(one.host.name));
  const drained = new Set(live.filter(({ drainSeconds }) => drainSeconds > 0).map((one) => one.host.name));
  const doomed = seen.pods.filter((pod) => isEvicted(pod, true));
  const evicted = doomed.filter(({ node }) => drained.has(node));
  const unasked = doomed.filter(({ node, ready: serves }) => serves && ready.has(node) && !drained.has(node));
  const seconds = Math.max(0, ...live.map(({ drainSeconds }) => drainSeconds));
  const rejoins = cluster.leaving?.filter((one) => keepsDisk(cluster, one));
  const returning = nodesOf(rejoins?.map((one) => one.host) ?? [], seen.nodes);
  const lost = seen.volumes.filter((volume) => !staysWith(returning, volume));
  const spare = await spareClaims(seen.api, names, seen.nodes, lost);
  const volumes = localVolumes({ ...seen, volumes: lost.filter((volume) => !spare.has(claimOf(volume))) }, hosts);
  const destroys = [
    doomed.flatMap((pod) => (pod.controller === undefined ? [`the pod ${pod.id} on ${pod.node}: no controller starts it again`] : [])),
    emptyDirs(seen.pods.filter(({ ended, isStatic }) => !ended && !isStatic)),
    volumes,
    [...spare].map((claim) => `the claim ${claim}, which holds a replica: its operator makes a new one from the primary`),
    [...new Set(unasked.flatMap((pod) => seen.budgets.get(pod.namespace)?.filter((budget) => covers(budget, pod)) ?? []))].map(
      ({ metadata }) => `the protection of the disruption budget ${metadata.namespace}/${metadata.name}: its pods stop without an eviction`,
    ),
  ];
  const moving = returning.length > 0 ? [] : evicted.filter((pod) => pod.controller !== undefined && pod.ready);
  const stranded = new Map(moving.length === 0 ? [] : (await seen.stranded())(moving, names));
  const homeless = [...stranded].filter(([{ claims }]) => !claims.some((claim) => spare.has(claim))).slice(0, most);
  const restarting = evicted.filter((pod) => !(pod.lasts && stranded.has(pod)));
  const problems = [
    ...(await successorProblems(seen.api, evicted)),
    ...(await drainProblems(seen, evicted, { names, seconds, leaves: true })),
    ...homeless.map(([pod, why]) => warning(pod, 'drain-workloads', `stays down: ${why}`, 'to avoid that, add a node that can run it')),
    ...(await interruptions(seen.api, restarting, seen.everywhere)),
  ];
  return { destroys: destroys.flatMap(bounded), problems, volumes: bounded(volumes), evicts: workloadsOf([...evicted, ...unasked]) };
}

/** For the nodes that are drained in turn and return, as in nodeTurns(). */
export async function turnEffects(
  cluster: Cluster,
  concerns: (node: KubeNode) => boolean,
  seconds: number,
  read: ReadFact,
): Promise<DrainEffects> {
  const hosts = seconds === 0 ? [] : nodes(cluster).filter((one) => hasRefuge(cluster, one));
  const [host] = hosts;
  if (host === undefined) return { destroys: [], problems: [] };
  const seen = await survey(
    await apiFor({ cluster, host, read }),
    hosts.map(({ name }) => name),
    [],
  );
  const drained = new Set(seen.nodes.filter(concerns).map(({ metadata }) => metadata.name));
  const present = seen.pods.filter(({ node }) => drained.has(node));
  const bare = present.filter((pod) => isEvicted(pod, true) && !isEvicted(pod, false));
  const staying = bare.map((pod) =>
    warning(
      pod,
      'upgrade-bare-pods',
      'has no controller, so it is not evicted: it stays while the kubelet restarts',
      `to stop it before: ${deletion(pod)}`,
    ),
  );
  const { destroys, problems } = await evictionEffects(seen, present, seconds);
  return {
    destroys,
    problems: [...problems, ...staying.slice(0, most)],
    evicts: workloadsOf(present.filter((pod) => isEvicted(pod, false))),
  };
}

/** For nodes that are drained in turn, stop, and return. `daemons`: the uids of their ready pods of DaemonSets. */
export async function haltEffects(
  cluster: Cluster,
  hosts: readonly Host[],
  seconds: number,
  read: ReadFact,
): Promise<DrainEffects & { readonly daemons?: ReadonlySet<string> }> {
  const [host] = hosts;
  if (host === undefined) return { destroys: [], problems: [] };
  const seen = await survey(
    await apiFor({ cluster, host, read }),
    hosts.map(({ name }) => name),
    [],
  );
  const ready = new Set(seen.nodes.filter((node) => hasCondition(node, 'Ready')).map(({ metadata }) => metadata.name));
  const drained = seconds === 0 ? [] : seen.pods.filter((pod) => ready.has(pod.node) && isEvicted(pod, false));
  const { destroys, problems } = await evictionEffects(seen, drained, seconds);
  const stranded = await seen.stranded();
  const neighbours = await neighboursOf(seen.api, drained);
  const waiting = [
    ...Map.groupBy(
      drained.filter((pod) => !ignoresCordon(pod)),
      ({ node }) => node,
    ),
  ]
    .flatMap(([name, pods]) => [...stranded(pods, new Set([name]))])
    .map(([pod, why]) =>
      hasStandby(pod, neighbours)
        ? warning(pod, 'drain-pods', `is down until its node returns, while ${standingBy}`, 'nothing is left to do')
        : warning(pod, 'drain-pods', `is down until its node returns: ${why}`, 'to avoid that, add a node that can run it'),
    );
  const stays = 'tolerates a cordon: its successor may start on the same node, and is then down until that returns';
  const tolerant = drained
    .filter(ignoresCordon)
    .map((pod) => warning(pod, 'drain-workloads', stays, 'to avoid that, remove the toleration'));
  const moving = new Set(drained);
  const staying = seen.pods.filter((pod) => isEvicted(pod, true) && !moving.has(pod));
  const endangered = [
    ...staying.flatMap((pod) => (pod.controller ? [] : [`the pod ${pod.id} on ${pod.node}, which has no controller`])),
    ...emptyDirs(staying),
  ];
  return {
    destroys: [...destroys, ...bounded(endangered.map((line) => `${line}, if the node is away for longer than the pod tolerates`))],
    problems: [...problems, ...[...waiting, ...tolerant].slice(0, most)],
    daemons: new Set(seen.pods.flatMap((pod) => (pod.ready && pod.controller?.kind === 'DaemonSet' ? [pod.uid] : []))),
  };
}

const standingBy = 'its database serves: a primary moves first, which takes seconds, and each node waits for all replicas';

/** For a stop of the whole cluster. */
export async function interruptedTasks(api: Api): Promise<readonly string[]> {
  const tasks = (await allPods(api)).filter(({ lasts, ended, node }) => !lasts && !ended && node !== '');
  return bounded(tasks.map(({ id, node }) => `the unfinished work of the pod ${id} on ${node}`));
}

async function evictionEffects(seen: Survey, present: readonly Pod[], seconds: number): Promise<DrainEffects> {
  const evicted = present.filter((pod) => isEvicted(pod, false));
  const problems = [...(await successorProblems(seen.api, evicted))];
  for (const [name, pods] of Map.groupBy(evicted, ({ node }) => node)) {
    problems.push(...(await drainProblems(seen, pods, { names: new Set([name]), seconds, leaves: false })));
  }
  // A budget is reported for its first node only.
  const distinct = [...Map.groupBy(problems, ({ remedy, severity }) => `${severity} ${remedy}`).values()].flatMap((same) =>
    same.slice(0, 1),
  );
  const destroys = [
    emptyDirs(evicted),
    localVolumes({ ...seen, pods: evicted, volumes: seen.volumes.filter(({ spec }) => !spec.nodeAffinity) }, []),
  ];
  return { destroys: destroys.flatMap(bounded), problems: [...distinct, ...(await interruptions(seen.api, evicted, seen.everywhere))] };
}

function workloadsOf(pods: readonly Pod[]): readonly string[] {
  const names = new Set(pods.flatMap(({ controller, lasts, workload }) => (controller !== undefined && lasts ? workload : [])));
  return [...names].sort().map((name) => `the ${name}: pods are evicted, and start again where they can`);
}

function emptyDirs(pods: readonly Pod[]): readonly string[] {
  return pods.flatMap(({ id, node, emptyDirs: names }) =>
    names.length === 0 ? [] : [`the emptyDir data of the pod ${id} on ${node}: ${names.join(', ')}`],
  );
}

/** Its pod waits for one of these nodes, and finds its files again. */
function staysWith(returning: readonly KubeNode[], { spec: { nodeAffinity } }: Volume): boolean {
  return nodeAffinity !== undefined && returning.some((node) => selectsNode(nodeAffinity.required, node));
}

/** A hostPath volume may name no node: its data are where its pod runs. */
function localVolumes({ volumes, nodes: known, pods }: Survey, hosts: readonly Host[]): readonly string[] {
  const leaving = nodesOf(hosts, known);
  const staying = known.filter((node) => !leaving.includes(node));
  const users = new Map(pods.flatMap(({ claims, node }) => claims.map((claim) => [claim, node] as const)));
  return volumes.flatMap((volume) => {
    const { nodeAffinity, local, hostPath } = volume.spec;
    const reaches = (node: KubeNode) => selectsNode(nodeAffinity?.required, node);
    const path = (local ?? hostPath)?.path;
    const only = leaving.find(reaches);
    const isBound = only !== undefined && nodeAffinity !== undefined && !staying.some(reaches);
    const node = isBound ? only.metadata.name : path === undefined ? undefined : users.get(claimOf(volume));
    if (node === undefined || claimOf(volume) === '') return [];
    const where = path === undefined ? `only ${node} can use it` : `its data exist only on ${node}, in ${path}`;
    const waits = isBound && users.has(claimOf(volume)) ? '; its pod will stay Pending' : '';
    return [`access to the PersistentVolume ${volume.metadata.name} of the claim ${claimOf(volume)}: ${where}${waits}`];
  });
}

function bounded(lines: readonly string[]): readonly string[] {
  return lines.length <= most ? lines : [...lines.slice(0, most), `and ${lines.length - most} more of this kind`];
}
