/** Preflight check: a new host has no files of another or an earlier cluster. */

import { removalOf } from '../../../components/host/other-kubernetes.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { majority } from '../../../model/quorum.ts';
import { quote } from '../../../model/quote.ts';
import { listed } from '../../../model/text.ts';
import { belongs, isByHand, isMaster, isNode, type Survey, type SurveyedHost } from '../survey.ts';

export const leftovers: Judge<Survey> = (survey) => {
  const { cluster, hosts } = survey;
  return hosts
    .filter((surveyed) => !belongs(cluster, surveyed.traces) && !isByHand(survey, surveyed))
    .flatMap(
      (surveyed) =>
        otherCluster(surveyed, survey) ??
        (isNode(surveyed.host) ? (otherKubernetes(surveyed) ?? kubernetes(surveyed, cluster) ?? podNetwork(surveyed) ?? []) : []),
    );
};

function otherCluster({ host, traces }: SurveyedHost, { cluster, hosts }: Survey): readonly Problem[] | undefined {
  if (traces?.clusterName === undefined || traces.clusterName === cluster.name) return undefined;
  const { clusterName } = traces;
  // Probably the name in the cluster file was changed: nothing may suggest to delete the cluster first.
  const control = hosts.filter((other) => isMaster(other.host));
  const isRenamed = control.filter((other) => other.traces?.clusterName === clusterName).length >= majority(control.length);
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'foreign-cluster',
      message: `the host already belongs to the cluster ${clusterName}`,
      remedy: isRenamed
        ? `restore “name: ${clusterName}” in the cluster file, as a cluster cannot be renamed; only to replace that cluster and delete all its data: trivet reset, with that name in the file`
        : `if that cluster is no longer needed: trivet reset with the cluster file of ${clusterName}`,
      code: 'FOREIGN_CLUSTER',
    },
  ];
}

/** One that is stopped holds no port now, and takes those of this cluster at the next boot. */
function otherKubernetes({ host, settings }: SurveyedHost): readonly Problem[] | undefined {
  const [unit] = settings?.otherKubernetes ?? [];
  if (unit === undefined) return undefined;
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'leftovers',
      message: `the host has another Kubernetes: ${unit}.service runs, or starts at boot`,
      remedy: `if that cluster and its data are no longer needed: ${removalOf(unit)}`,
    },
  ];
}

function kubernetes({ host, traces }: SurveyedHost, cluster: Cluster): readonly Problem[] | undefined {
  // With external etcd and on workers, /var/lib/etcd belongs to an etcd that kubeadm does not manage. The check etcd-members covers the members' data.
  const externalData = cluster.etcd.name === 'stacked' ? [] : ['/var/lib/trivet-etcd/member'];
  if (cluster.etcd.name !== 'stacked' || !isMaster(host)) externalData.push('/var/lib/etcd/member');
  const all = traces?.kubernetes.filter((path) => !externalData.includes(path)) ?? [];
  // Static pods and configurations of the owner are no cluster: trivet leaves them when a host is removed.
  const found = all.filter((path) => !path.startsWith('/etc/kubernetes/') || ofCluster.test(path));
  if (traces === undefined || found.length === 0) return undefined;
  const server = traces.kubeletServer === undefined ? '' : `; its kubelet connects to ${traces.kubeletServer}`;
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'leftovers',
      message: `the host has files of another Kubernetes cluster: ${listed(found, 3)}${server}`,
      remedy: `to keep that cluster: trivet adopt writes its cluster file; if it is no longer needed: kubeadm reset -f on the host (trivet reset if trivet built it), then rm -rf ${quote([...found, ...traces.cni])}`,
      ...(traces.kubeletServer === undefined ? {} : { code: 'FOREIGN_CLUSTER' as const }),
    },
  ];
}

/** kubeadm's files, and static pods that would claim the endpoint of an earlier cluster. */
const ofCluster = /(admin|kubelet|controller-manager|scheduler)\.conf$|\/(etcd|kube-[^/]*)\.yaml$/;

function podNetwork({ host, traces }: SurveyedHost): readonly Problem[] | undefined {
  // trivet's own file, on a host that has lost its receipt, is written again.
  const others = traces?.cni.filter((path) => path !== '/etc/cni/net.d/10-trivet.conflist') ?? [];
  if (others.length === 0) return undefined;
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'leftover-pod-network',
      message: `another pod network is configured: ${listed(others, 3)}`,
      remedy: 'move these files out of /etc/cni/net.d: containerd uses the first file by name',
    },
  ];
}
