/** Labels and taints of the nodes as declared in the cluster file. */

import { chunks } from '../../model/chunks.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host, Taint } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { kubectl, kubectlArgv } from '../kubeadm/kubectl.ts';
import { workerLabel } from '../kubeadm-addons/dns.ts';
import { controlPlaneLabel } from './cluster-members.ts';
import type { ClusterNode } from './cluster-nodes.ts';

/** kubeadm's taint: keeps users' pods off control-plane nodes. */
export const masterTaint = 'node-role.kubernetes.io/control-plane:NoSchedule';

/** `known`: the nodes as the API has them; empty in a dry run of a new cluster. Commands run on `on`. */
export function labelSteps(on: Host, cluster: Cluster, known: readonly ClusterNode[]): readonly Step[] {
  const have = new Map(known.map((node) => [node.name, node.labels]));
  const hosts = reachableHosts(cluster, nodes(cluster));
  const workers = hosts.filter((host) => !host.adopted && host.roles.includes('worker') && have.get(host.name)?.[workerLabel] !== '');
  const declared = hosts.map((host) => {
    const missing = Object.entries(host.labels).filter(([key, value]) => have.get(host.name)?.[key] !== value);
    return { id: host.name, title: `label ${host.name}`, names: [host.name], labels: missing.map(([key, value]) => `${key}=${value}`) };
  });
  // kubeadm has set it, but a node that a restored cluster did not know has registered without it.
  const control = hosts.filter((host) => {
    const labels = host.adopted || !host.roles.includes('master') ? undefined : have.get(host.name);
    return labels !== undefined && !(controlPlaneLabel in labels);
  });
  // A kubelet may not set these labels itself.
  const roles = [
    { id: 'workers', title: 'label the workers with their role', names: workers.map((host) => host.name), labels: [`${workerLabel}=`] },
    {
      id: 'control-plane',
      title: 'label the control-plane nodes with their role',
      names: control.map((host) => host.name),
      labels: [`${controlPlaneLabel}=`],
    },
  ];
  const parts = roles.flatMap((role) =>
    chunks(role.names, 100).map((names, index) => ({ ...role, id: index === 0 ? role.id : `${role.id}-part-${index + 1}`, names })),
  );
  return [...parts, ...declared].flatMap(({ id, title, names, labels }): readonly Step[] =>
    names.length === 0 || labels.length === 0
      ? []
      : [
          {
            id: `finish/label-${id}`,
            host: on.name,
            title: `${title}: ${labels.join(', ')}`,
            action: {
              kind: 'command',
              argv: [...kubectlArgv, 'label', '--overwrite', 'nodes', ...names, ...labels],
              check: ['sh', '-c', labelled, 'labelled', labels.join(','), ...names],
              timeoutSeconds: 60,
            },
          },
        ],
  );
}

/** A shell program. Arguments: a label selector, and the nodes that must match it. */
export const labelled = `have=$(${kubectl} get nodes -l "$1" -o name) || exit 1
shift; for n do printf '%s\\n' "$have" | grep -qxF -- "node/$n" || exit 1; done`;

/** A control-plane node that is also a worker has no taint. Taints in the user's kubeadm configuration are left to kubeadm. */
export function taintSteps(on: Host, cluster: Cluster, known: readonly ClusterNode[]): readonly Step[] {
  return reachableHosts(cluster, nodes(cluster)).flatMap((host) => {
    const node = known.find((candidate) => candidate.name === host.name);
    const wanted = host.taints.map(taintText);
    const missing = wanted.filter((taint) => !node?.taints.includes(taint)).map((taint) => taintStep(on, host, taint, true));
    if (node === undefined || !host.roles.includes('master') || wanted.includes(masterTaint) || hasOwnTaints(cluster)) return missing;
    const declared = !host.roles.includes('worker');
    return node.taints.includes(masterTaint) === declared ? missing : [...missing, taintStep(on, host, masterTaint, declared)];
  });
}

/** key=value:Effect or key:Effect. */
export function taintText({ key, value, effect }: Taint): string {
  return `${key}${value ? `=${value}` : ''}:${effect}`;
}

function hasOwnTaints({ kubernetes: { kubeadm } }: Cluster): boolean {
  return [kubeadm.init, kubeadm.join].some(
    ({ nodeRegistration: registration }) => typeof registration === 'object' && registration !== null && 'taints' in registration,
  );
}

/** Adds a taint, or removes it. */
export function taintStep(on: Host, host: Host, taint: string, wanted: boolean): Step {
  return {
    id: `finish/${wanted ? 'taint' : 'untaint'}-${host.name}-${taint}`,
    host: on.name,
    title: wanted ? `taint ${host.name} with ${taint}` : `remove the taint ${taint} from ${host.name}`,
    action: {
      kind: 'command',
      argv: wanted
        ? [...kubectlArgv, 'taint', '--overwrite', 'node', host.name, taint]
        : [...kubectlArgv, 'taint', 'node', host.name, `${taint}-`],
      check: ['sh', '-c', tainted, wanted ? 'tainted' : 'untainted', host.name, taint],
      timeoutSeconds: 60,
    },
  };
}

const tainted = `have=$(${kubectl} get node "$1" -o 'jsonpath={range .spec.taints[*]}{.key}{"="}{.value}{":"}{.effect}{"\\n"}{end}') || exit 1
if printf '%s\\n' "$have" | sed 's/=:/:/' | grep -qxF -- "$2"; then test "$0" = tainted; else test "$0" = untainted; fi`;
