/** The cluster's nodes, read from the API on a control-plane node. */

import type { KubeNode } from '../../model/api-objects.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import { type Fact, oncePerReader, parseOnce, type ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { apiFunction } from '../kubeadm/api-curl.ts';
import { briefListFunction, itemsOf, listSeconds, parseList } from '../kubeadm/api-list.ts';
import { byJoin } from '../kubeadm/kubernetes-state.ts';

export interface ClusterNode {
  readonly name: string;
  readonly internalAddress: string | undefined;
  /** From /etc/machine-id. Absent: the kubelet has not reported it yet. */
  readonly machineId?: string | undefined;
  /** Set by a cloud provider. */
  readonly providerId?: string | undefined;
  /** Its pod range; undefined until the controller manager has assigned one. */
  readonly podCidr: string | undefined;
  readonly ready: boolean;
  /** It has not been Ready since it was registered. */
  readonly neverReady?: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** key=value:Effect or key:Effect. */
  readonly taints: readonly string[];
}

/** `master`: a complete control-plane node. With the built-in pod network, waits until every node that has joined has a pod range. */
export const joinedNodes = oncePerReader(async (cluster: Cluster, master: Host, read: ReadFact): Promise<readonly ClusterNode[]> => {
  const hosts = cluster.network.podNetwork.kind === 'builtin' ? reachableHosts(cluster, nodes(cluster)) : [];
  const [known, { joined }] = await Promise.all([read(master, clusterNodes([])), byJoin(hosts, read)]);
  const ranged = new Set(known.filter(({ podCidr }) => podCidr !== undefined).map(({ name }) => name));
  const late = joined.filter(({ name }) => !ranged.has(name));
  return late.length === 0 ? known : read(master, clusterNodes(late.map(({ name }) => name)));
});

/** Shell function: `lacking PATTERN NAME…` prints the names for which the list in $have has no node whose JSON matches the pattern. */
const lacking = String.raw`lacking() {
  pattern=$1; shift
  { printf '%s\n' "$have" | sed 's/{"metadata":{"name":"/\n/g' | sed -n "/$pattern/s/\".*//p"; echo /; printf '%s\n' "$@"; } |
    awk '$0 == "/" { wanted = 1; next } !wanted { found[$0] } wanted && $0 != "" && !($0 in found) { printf " %s", $0 }'
}`;

/** Waits up to 30 s until all of `expected` are registered and have a pod range. Readiness may be some seconds old. */
export function clusterNodes(expected: readonly string[]): Fact<readonly ClusterNode[]> {
  const script = `${briefListFunction}${lacking}
set -- $(cat)
end=$(($(date +%s) + 30))
while have=$(api_list /api/v1/nodes); [ $# -gt 0 ] && [ -n "$(lacking '"podCIDR":"[0-9]' "$@")" ] && [ "$(date +%s)" -lt $end ]; do sleep 0.5; done
printf '%s\\n' "$have"`;
  return {
    name: `cluster-nodes ${expected.join(',')}`,
    lasting: true,
    argv: ['sh', '-c', script, 'nodes'],
    ...(expected.length === 0 ? {} : { stdin: expected.join('\n') }),
    timeoutSeconds: listSeconds,
    parse: parseClusterNodes,
  };
}

const parseClusterNodes = parseOnce(({ stdout }) => itemsOf(parseList<KubeNode>(stdout), 'the nodes').map(nodeOf));

/** Returns argv that exits 0 if the nodes are Ready, and names the others. For a control-plane node. */
export function nodesReady(names: readonly string[]): readonly string[] {
  const script = `${briefListFunction}${lacking}
have=$(api_list /api/v1/nodes) || exit 1
missing=$(lacking '"type":"Ready","status":"True"' "$@")
[ -z "$missing" ] || { echo "not Ready:$missing"; exit 1; }`;
  return ['sh', '-c', script, 'nodes-ready', ...names];
}

/**
 * Returns argv that exits 0 if a pod serves the cluster's DNS, or there is none: users may replace kubeadm's addon. For a control-plane node.
 */
export const dnsServes: readonly string[] = [
  'sh',
  '-c',
  `${apiFunction}
found=$(api '/api/v1/namespaces/kube-system/services?fieldSelector=metadata.name=kube-dns' '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=kubernetes.io/service-name=kube-dns') || exit 1
case $found in *'"clusterIP":'*'"ready":true'*) ;; *'"clusterIP":'*) echo 'no DNS pod is ready'; exit 1 ;; esac`,
  'dns-serves',
];

/**
 * Lists the nodes through the apiserver on this host, because the endpoint may be down. undefined: it does not answer, or not at this address.
 * Throws KUBERNETES_BUSY if it works, but is throttled or slow.
 */
export function nodesAt(address: string): Fact<readonly ClusterNode[] | undefined> {
  return {
    name: `nodes-at ${address}`,
    argv: ['sh', '-c', `${briefListFunction}api_server=https://$1:6443; api_list /api/v1/nodes`, 'nodes-at', address],
    timeoutSeconds: listSeconds,
    parse: parseNodesAt,
  };
}

/** The list of each control-plane node whose apiserver answers, one after another. If one was busy, throws KUBERNETES_BUSY after the last. */
export async function* nodeLists(masters: readonly Host[], read: ReadFact): AsyncGenerator<readonly [Host, readonly ClusterNode[]]> {
  let busy: Failure | undefined;
  for (const master of masters) {
    try {
      const known = await read(master, nodesAt(master.internalAddress));
      if (known !== undefined) yield [master, known];
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== 'KUBERNETES_BUSY') throw error;
      busy = error;
    }
  }
  if (busy !== undefined) throw busy;
}

const parseNodesAt = parseOnce(({ stdout }) => {
  const list = parseList<KubeNode>(stdout);
  return list.kind === 'silent' || list.kind === 'refused' ? undefined : itemsOf(list, 'the nodes').map(nodeOf);
});

/** An item of the API's list of nodes. */
export function nodeOf(node: KubeNode): ClusterNode {
  return {
    name: node.metadata.name,
    internalAddress: node.status?.addresses?.find((address) => address.type === 'InternalIP')?.address,
    machineId: node.status?.nodeInfo?.machineID || undefined,
    providerId: node.spec?.providerID,
    podCidr: node.spec?.podCIDR,
    ready: node.status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false,
    ...(wasNeverReady(node) ? { neverReady: true } : {}),
    labels: node.metadata.labels ?? {},
    annotations: node.metadata.annotations ?? {},
    taints: (node.spec?.taints ?? []).map((taint) => `${taint.key}${taint.value ? `=${taint.value}` : ''}:${taint.effect}`),
  };
}

/** The first status follows the registration within a minute. A kubelet that stops later makes it Unknown. */
function wasNeverReady({ metadata, status }: KubeNode): boolean {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready === undefined || ready.reason === 'NodeStatusNeverUpdated') return true;
  return ready.status === 'False' && Date.parse(ready.lastTransitionTime ?? '') - Date.parse(metadata.creationTimestamp ?? '') < 60_000;
}
