/** Subject: what was changed in the cluster by hand, and differs from the cluster file. trivet leaves it alone. */

import { kubectl } from '../../components/kubeadm/kubectl.ts';
import { dnsDrift, dnsRecord, kubeProxyPatch } from '../../components/kubeadm-addons/dns.ts';
import { isPatched } from '../../components/kubeadm-addons/strategic-patch.ts';
import { taintText } from '../../components/nodes/node-labels.ts';
import { manifestPath } from '../../components/pod-network/network-manifest.ts';
import { isAdopted } from '../../model/cluster.ts';
import { type Examined, type Finding, type Subject, warning } from './subject.ts';

export const drift: Subject = {
  means:
    'The cluster differs from the cluster file. trivet leaves changes made by hand alone, so a new cluster from this file would not have them.',
  see: 'kubectl -n kube-system get deployment/coredns daemonset/kube-proxy -o yaml; kubectl get nodes --show-labels',
  reads: {
    'network-manifest': `test -s ${manifestPath} && echo compared && timeout 10 ${kubectl} diff --server-side --force-conflicts -f ${manifestPath} | sed -n 's|^diff .*/||p'`,
  },
  judge: (examined) => [...(isAdopted(examined.cluster) ? [] : addonDrift(examined)), ...networkDrift(examined), ...nodeDrift(examined)],
};

function addonDrift({ cluster, objects: { addons, kubeProxyConfig: live } }: Examined): readonly Finding[] {
  const { dnsDeployment, dnsDaemonSet, kubeProxy } = addons;
  const dns = cluster.dns.as === 'deployment' ? dnsDeployment : dnsDaemonSet;
  const again = `to apply the file again: kubectl -n kube-system annotate --overwrite ${cluster.dns.as}/coredns ${dnsRecord}=; trivet up`;
  const fields = dns === undefined ? [] : dnsDrift(cluster, dns.spec);
  const keys = Object.entries(cluster.kubernetes.kubeadm.kubeProxy).flatMap(([key, value]) =>
    live === undefined || isPatched(live[key], value) ? [] : [key],
  );
  return [
    ...(fields.length === 0 ? [] : [warning(undefined, `CoreDNS differs from the cluster file: ${fields.join(', ')}`, again)]),
    ...(kubeProxy === undefined || isPatched({ spec: kubeProxy.spec }, kubeProxyPatch)
      ? []
      : [warning(undefined, 'kube-proxy lacks the variables by which it detects a dead apiserver within seconds', again)]),
    ...(keys.length === 0
      ? []
      : [
          warning(
            undefined,
            `the configuration of kube-proxy differs from the cluster file: ${keys.join(', ')}`,
            'copy the values into the cluster file, or: kubectl -n kube-system edit configmap kube-proxy',
          ),
        ]),
  ];
}

/** A host that applied an earlier manifest still has its copy: the closest one counts. */
function networkDrift({ hosts }: Examined): readonly Finding[] {
  const compared = hosts
    .map((host) => ({ name: host.host.name, lines: host.lines('network-manifest') }))
    .filter(({ lines }) => lines.length > 0);
  const [closest] = compared.toSorted((one, other) => one.lines.length - other.lines.length);
  if (closest === undefined || closest.lines.length === 1) return [];
  return [
    warning(
      undefined,
      `the pod network differs from its manifest: ${closest.lines.slice(1, 6).join(', ')}`,
      `update the manifest that the cluster file names; or, to go back to it, on ${closest.name}: kubectl apply --server-side --force-conflicts -f ${manifestPath}`,
    ),
  ];
}

function nodeDrift({ cluster, facts }: Examined): readonly Finding[] {
  const known = new Map(facts.nodes.map((node) => [node.name, node]));
  return cluster.hosts.flatMap(({ name, labels, taints }) => {
    const node = known.get(name);
    if (node === undefined) return [];
    const missing = {
      label: Object.entries(labels).flatMap(([key, value]) => (node.labels[key] === value ? [] : [`${key}=${value}`])),
      taint: taints.map(taintText).filter((taint) => !node.taints.includes(taint)),
    };
    return Object.entries(missing).flatMap(([kind, texts]) =>
      texts.length === 0
        ? []
        : [
            warning(
              name,
              `the node lacks a ${kind} of the cluster file: ${texts.join(', ')}`,
              `change the cluster file, or: kubectl ${kind} --overwrite node ${name} ${texts.join(' ')}`,
            ),
          ],
    );
  });
}
