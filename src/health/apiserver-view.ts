/** What the apiserver on a control-plane node reports: the nodes, and the leaders among the controllers. */

import { maintenanceMark } from '../components/host/maintenance-record.ts';
import { briefListFunction, listSeconds, parseList } from '../components/kubeadm/api-list.ts';
import { shortLists } from '../components/kubeadm/short-lists.ts';
import { fencedLabel } from '../components/node-fencing/fence-node.ts';
import { type ClusterNode, nodeOf } from '../components/nodes/cluster-nodes.ts';
import type { KubeNode, Lease } from '../model/api-objects.ts';
import type { Fact } from '../model/fact.ts';
import { type LeaderLease, leadersOf } from './leader-leases.ts';

export interface NodeDetail extends ClusterNode {
  /** v1.34.4, as the running kubelet reports it. */
  readonly kubeletVersion: string;
  /** containerd://1.7.24 */
  readonly runtimeVersion: string;
  /** Debian GNU/Linux 13 (trixie) */
  readonly os?: string;
  /** 6.12.57+deb13-amd64 */
  readonly kernel?: string;
  /** Why its kubelet reports it as not Ready. */
  readonly complaint?: string;
  readonly cordoned: boolean;
  /** Cordoned for a reboot, or for maintenance. */
  readonly maintenance?: true;
  readonly fenced?: true;
  /** MemoryPressure, DiskPressure, PIDPressure, NetworkUnavailable: those that are true. */
  readonly pressures: readonly string[];
}

export interface ApiserverView {
  /** Empty if the apiserver does not answer. */
  readonly nodes: readonly NodeDetail[];
  readonly leaders: readonly LeaderLease[];
  /** Why an apiserver that works has not listed the nodes. */
  readonly busy?: string;
}

/** `address`: of the apiserver on this host, so that the answer does not depend on the endpoint. */
export function apiserverView(address: string): Fact<ApiserverView> {
  const leases = 'apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
  return {
    name: `apiserver-view ${address}`,
    argv: [
      'sh',
      '-c',
      `${briefListFunction}date +%s.%N; api_address=$1; api_list /api/v1/nodes && api_seconds=5 api_list /${leases}`,
      'apiserver-view',
      address,
    ],
    timeoutSeconds: listSeconds,
    shared: shortLists(address, ['/api/v1/nodes', `/${leases}`], true),
    parse: ({ stdout }) => {
      const now = Number(stdout.split('\n', 1)[0]) * 1000;
      const nodes = parseList<KubeNode>(stdout);
      const held = parseList<Lease>(stdout, 1);
      return {
        nodes: nodes.kind === 'listed' ? nodes.items.map(detailOf) : [],
        leaders: held.kind === 'listed' ? leadersOf(held.items, now) : [],
        ...(nodes.kind === 'busy' ? { busy: nodes.reason } : {}),
      };
    },
  };
}

function detailOf(node: KubeNode): NodeDetail {
  const { metadata, spec, status } = node;
  const complaint = status?.conditions?.find((one) => one.type === 'Ready' && one.status === 'False')?.message;
  return {
    ...nodeOf(node),
    ...(complaint && { complaint }),
    kubeletVersion: status?.nodeInfo?.kubeletVersion ?? '',
    runtimeVersion: status?.nodeInfo?.containerRuntimeVersion ?? '',
    os: status?.nodeInfo?.osImage ?? '',
    kernel: status?.nodeInfo?.kernelVersion ?? '',
    cordoned: spec?.unschedulable ?? false,
    ...(spec?.unschedulable && metadata?.annotations?.[maintenanceMark] !== undefined && { maintenance: true }),
    ...(metadata.labels?.[fencedLabel] !== undefined && { fenced: true }),
    pressures: (status?.conditions ?? []).filter(({ type, status }) => type !== 'Ready' && status === 'True').map(({ type }) => type),
  };
}
