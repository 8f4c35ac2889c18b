/** Phases: a node that leaves and joins again under its name keeps its labels, taints and annotations, whoever has set them. */

import type { ConfigMap } from '../../model/api-objects.ts';
import { type Cluster, type LeavingHost, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { refuseNewerFormat } from '../../model/stored-format.ts';
import { listed } from '../../model/text.ts';
import { type Lacks, requestAction } from '../drain/cluster-objects.ts';
import { cordonMark } from '../drain/drain-phases.ts';
import { type HostCapacity, hostCapacity } from '../host/capacity.ts';
import { maintenanceMark } from '../host/maintenance-record.ts';
import { apiList, itemsOf } from '../kubeadm/api-list.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { byJoin } from '../kubeadm/kubernetes-state.ts';
import { workerLabel } from '../kubeadm-addons/dns.ts';
import { fencedLabel } from '../node-fencing/fence-node.ts';
import { controlPlaneLabel } from '../nodes/cluster-members.ts';
import { type ClusterNode, nodesAt } from '../nodes/cluster-nodes.ts';
import { answeringCluster } from '../nodes/living-cluster.ts';
import { masterTaint, taintText } from '../nodes/node-labels.ts';
import { allRecords, recorded, recordName, registered } from './node-record.ts';

export const keepLabels: Phase = {
  name: 'keep-labels',
  summary: 'record the labels and taints of nodes that join again',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const returning = returningHosts(cluster);
    if (returning.length === 0) return [];
    const { master, nodes: known } = await answeringCluster(cluster, read);
    return master === host ? keepSteps(master, returning, known) : [];
  },
};

/** In a restore, before it deletes the nodes with these names. The first control-plane node among `restored` serves. */
export function keepRestoredLabels(restored: readonly Host[], names: readonly string[]): Phase {
  return {
    ...keepLabels,
    hosts: (cluster) => (names.length === 0 ? [] : restored.filter((host) => masters(cluster).includes(host)).slice(0, 1)),
    plan: async ({ cluster, host, read }) => {
      // A dry run cannot know the nodes of the backup.
      const known = await read(host, { ...nodesAt(host.internalAddress), instead: [] });
      const returning = cluster.hosts.filter(({ name }) => names.includes(name));
      if (known !== undefined) return keepSteps(host, returning, known);
      const remedy = 'run the same command again';
      throw new Failure('KUBERNETES_UNREACHABLE', 'the restored apiserver does not answer', { host: host.name, remedy });
    },
  };
}

function keepSteps(master: Host, returning: readonly Host[], known: readonly ClusterNode[]): readonly Step[] {
  return returning.flatMap((one) => {
    const node = known.find(({ name }) => name === one.name);
    if (node === undefined || !hasOwn(node, one)) return [];
    return [step(master, 'keep', one.name, `record the labels and taints of ${one.name}`, recorded(one.name, successor(node, one)))];
  });
}

/** Before the join: a kubelet takes over the node that it finds, so no pod can land on it without its taints. */
export const restoreLabels: Phase = {
  name: 'restore-labels',
  summary: 'register nodes that join again with their labels and taints',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (host !== (await completedMaster(cluster, read))) return [];
    const { joining } = await byJoin(reachableHosts(cluster, nodes(cluster)), read);
    if (joining.length === 0) return [];
    const records = itemsOf(await read(host, apiList<ConfigMap>(allRecords)), 'the recorded nodes');
    for (const { metadata, data } of records) refuseNewerFormat(`the ConfigMap ${metadata.name}`, Number(data?.formatVersion));
    const kept = joining.filter(({ name }) => records.some(({ metadata }) => metadata.name === recordName(name)));
    const restore = async (one: Host) => {
      const status = firstStatus(await read(one, hostCapacity));
      return step(host, 'restore', one.name, `register ${one.name} with its former labels and taints`, registered(one.name, status));
    };
    return Promise.all(kept.map(restore));
  },
};

/**
 * Until the kubelet reports its own. It admits pods by the node in the API, and if that has no room, it ends even its static pods: with them
 * the apiserver to which it would report.
 */
function firstStatus({ processors, memoryBytes, disks }: HostCapacity): JsonObject {
  const disk = Math.max(0, ...disks.map(({ totalBytes }) => totalBytes));
  const room = { cpu: `${processors}`, memory: `${memoryBytes}`, 'ephemeral-storage': `${disk}`, pods: '110' };
  return { status: { capacity: room, allocatable: room } };
}

/** One line for each node that leaves for good with labels or taints that the cluster file does not have. */
export async function lostLabels(cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<readonly string[]> {
  const returning = returningHosts(cluster);
  const gone = leaving.filter(({ host }) => !returning.some(({ name }) => name === host.name));
  const known = gone.length === 0 ? [] : (await answeringCluster(cluster, read)).nodes;
  return gone.flatMap(({ host }) => {
    const node = known.find(({ name }) => name === host.name);
    const lost = node === undefined ? [] : byHand(node, host);
    return lost.length === 0 ? [] : [`labels and taints of ${host.name} that are not in the cluster file: ${listed(lost, 8)}`];
  });
}

function returningHosts({ hosts, leaving = [] }: Cluster): readonly Host[] {
  return hosts.filter(({ name }) => leaving.some(({ host }) => host.name === name));
}

/** The kubelet and kubeadm set these again; a join is complete once the role is there. */
const automaticLabel = new RegExp(
  `^((beta\\.)?kubernetes\\.io/(arch|os|hostname)|node\\.kubernetes\\.io/exclude-from-external-load-balancers|${controlPlaneLabel}|${fencedLabel})$`,
);
/** They describe the state of the former installation. */
const automaticTaint = /^node\.(cloudprovider\.)?kubernetes\.io\//;
const automaticAnnotation =
  /^[^/]*(kubernetes\.io|flannel\.alpha\.coreos\.com|projectcalico\.org|cilium\.io|ovn\.org)\/|^trivet\.dev\/(?!labels$|taints$)/;
const ownersAnnotation = /^cluster-autoscaler\.kubernetes\.io\//;

function byHand({ labels, taints }: ClusterNode, host: Host): readonly string[] {
  const declared = [masterTaint, ...host.taints.map(taintText)];
  return [
    ...Object.entries(labels).flatMap(([key, value]) =>
      automaticLabel.test(key) || key === workerLabel || host.labels[key] === value ? [] : [`${key}=${value}`],
    ),
    ...taints.filter((taint) => !automaticTaint.test(taint) && !declared.includes(taint)),
  ];
}

function hasOwn(node: ClusterNode, host: Host): boolean {
  const others = Object.keys(keptAnnotations(node)).filter((key) => !key.startsWith('trivet.dev/'));
  return byHand(node, host).length + others.length > 0 || isCordonedByOwner(node);
}

function keptAnnotations({ annotations }: ClusterNode): JsonObject {
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => ownersAnnotation.test(key) || !automaticAnnotation.test(key)));
}

function isCordonedByOwner({ taints, annotations }: ClusterNode): boolean {
  return (
    taints.includes('node.kubernetes.io/unschedulable:NoSchedule') &&
    annotations[maintenanceMark] !== 'cordoned' &&
    ![true, false].some((leaves) => cordonMark(leaves) in annotations)
  );
}

function successor(node: ClusterNode, host: Host): JsonObject {
  const texts = [...node.taints.filter((taint) => !automaticTaint.test(taint)), ...host.taints.map(taintText)];
  const taints = texts.map((text) => {
    const [, key = '', value, effect = ''] = /^([^=:]+)(?:=(.*))?:(\w+)$/.exec(text) ?? [];
    return [`${key}:${effect}`, { key, ...(value !== undefined && { value }), effect }] as const;
  });
  const labels = Object.fromEntries(Object.entries(node.labels).filter(([key]) => !automaticLabel.test(key)));
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: node.name, labels: { ...labels, ...host.labels }, annotations: keptAnnotations(node) },
    spec: { taints: [...new Map(taints).values()], unschedulable: isCordonedByOwner(node), providerID: node.providerId ?? '' },
  };
}

function step(on: Host, verb: 'keep' | 'restore', node: string, title: string, lacks: Lacks): Step {
  const hint = `kubectl -n kube-system get configmap ${recordName(node)} -o yaml`;
  return { id: `${verb}-labels/${node}`, host: on.name, title, action: requestAction(on, lacks, 90, hint) };
}
