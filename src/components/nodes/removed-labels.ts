/**
 * Applies the labels and taints that have changed in the cluster file. Annotations on each node list those that came from the file: others
 * stay, and so does what the user has changed since.
 */

import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { formerFile } from '../cluster-file/former-file.ts';
import { kubectl, kubectlArgv } from '../kubeadm/kubectl.ts';
import { workerLabel } from '../kubeadm-addons/dns.ts';
import { controlPlaneLabel } from './cluster-members.ts';
import type { ClusterNode } from './cluster-nodes.ts';
import { labelled, labelSteps, masterTaint, taintStep, taintSteps, taintText } from './node-labels.ts';

/** Separated by commas: keys of the labels; taints as key:Effect; and `declared()` of the host, where the node had to change for it. */
const annotations = { labels: 'trivet.dev/labels', taints: 'trivet.dev/taints', applied: 'trivet.dev/applied' };

/** `known`: the nodes as the API has them; empty in a dry run of a new cluster. Commands run on the input's host. */
export async function labelsAndTaints(input: PlanInput, known: readonly ClusterNode[]): Promise<readonly Step[]> {
  const { cluster, host: on } = input;
  const all = withNodes(cluster, known);
  const settled = cluster.revertsLabels ? known : await settledNodes(input, known);
  return [
    // Before the role labels, by which appliedTo knows that the taints were set.
    ...taintSteps(on, cluster, settled),
    ...labelSteps(on, cluster, settled),
    ...all.flatMap(({ host, node }) => [
      ...(node === undefined ? [] : [...withoutLabels(on, host, node), ...withoutTaints(on, host, node)]),
      ...(node !== undefined && isAsAdopted(host, node) ? [] : recordSteps(on, host, node)),
    ]),
  ];
}

/** The nodes of the cluster file, without the edits by hand of what trivet has applied. */
export async function settledNodes({ cluster, host: on, read }: PlanInput, known: readonly ClusterNode[]): Promise<readonly ClusterNode[]> {
  const all = withNodes(cluster, known);
  const isUnclear = all.some(({ host, node }) => node !== undefined && !(annotations.applied in node.annotations) && differs(host, node));
  const former = new Map(((isUnclear ? await formerFile(cluster, on, read) : undefined)?.hosts ?? []).map((host) => [host.name, host]));
  return all.flatMap(({ host, node }) => {
    if (node === undefined) return [];
    // It has joined again in this run, with the taint of kubeadm.
    const isNew = cluster.leaving?.some((one) => one.host.name === host.name) === true;
    return [isNew ? node : asApplied(host, node, appliedTo(node, former.get(host.name)))];
  });
}

function withNodes(cluster: Cluster, known: readonly ClusterNode[]): readonly { host: Host; node: ClusterNode | undefined }[] {
  const byName = new Map(known.map((node) => [node.name, node]));
  return reachableHosts(cluster, nodes(cluster)).map((host) => ({ host, node: byName.get(host.name) }));
}

/** Labels as key=value, taints, and the roles of a control-plane node, which decide on kubeadm's taint. */
function declared({ labels, taints, roles }: Host): readonly string[] {
  const role = roles.includes('master') ? [roles.includes('worker') ? 'master+worker' : 'master'] : [];
  return [...Object.entries(labels).map(([key, value]) => `${key}=${value}`), ...taints.map(taintText), ...role].sort();
}

function differs({ labels, taints, roles }: Host, node: ClusterNode): boolean {
  return (
    Object.entries(labels).some(([key, value]) => node.labels[key] !== value) ||
    taints.some((taint) => !node.taints.includes(taintText(taint))) ||
    (roles.includes('master') && node.taints.includes(masterTaint) === roles.includes('worker'))
  );
}

/** Without a record: what the `former` cluster file had, unless the node has registered again since and lost it. */
function appliedTo(node: ClusterNode, former: Host | undefined): readonly string[] {
  if (annotations.applied in node.annotations) return recorded(node, 'applied');
  if (former === undefined) return [];
  const keys = [...recorded(node, 'labels'), ...recorded(node, 'taints')];
  const roleLabels: Readonly<Record<string, string>> = { master: controlPlaneLabel, 'master+worker': workerLabel };
  return declared(former).filter((text) => keys.includes(withoutValue(text)) || (roleLabels[text] ?? '') in node.labels);
}

/** The node as if nobody had changed what trivet has applied and the cluster file still has. */
function asApplied(host: Host, node: ClusterNode, applied: readonly string[]): ClusterNode {
  const same = declared(host).filter((text) => applied.includes(text));
  const labels = Object.entries(host.labels).filter(([key, value]) => same.includes(`${key}=${value}`));
  const taints = [
    ...node.taints.filter((taint) => taint !== masterTaint || !same.includes('master+worker')),
    ...host.taints.map(taintText).filter((taint) => same.includes(taint)),
    ...(same.includes('master') ? [masterTaint] : []),
  ];
  return { ...node, labels: { ...node.labels, ...Object.fromEntries(labels) }, taints };
}

/** Its labels and taints were there before trivet: nothing needs a record until the cluster file changes them. */
function isAsAdopted(host: Host, node: ClusterNode): boolean {
  const isRecorded = Object.values(annotations).some((key) => key in node.annotations);
  return host.adopted === true && !isRecorded && !differs(host, node);
}

function withoutLabels(on: Host, host: Host, node: ClusterNode): readonly Step[] {
  const gone = recorded(node, 'labels').filter((key) => !(key in host.labels) && key in node.labels);
  if (gone.length === 0) return [];
  return [
    {
      id: `finish/unlabel-${host.name}`,
      host: on.name,
      title: `remove the labels ${gone.join(', ')} from ${host.name}`,
      action: {
        kind: 'command',
        argv: [...kubectlArgv, 'label', 'nodes', host.name, ...gone.map((key) => `${key}-`)],
        check: ['sh', '-c', labelled, 'labelled', gone.map((key) => `!${key}`).join(','), host.name],
        timeoutSeconds: 60,
      },
    },
  ];
}

function withoutTaints(on: Host, host: Host, node: ClusterNode): readonly Step[] {
  const wanted = host.taints.map((taint) => withoutValue(taintText(taint)));
  const gone = recorded(node, 'taints').filter((taint) => !wanted.includes(taint) && taint !== masterTaint);
  return node.taints.filter((taint) => gone.includes(withoutValue(taint))).map((taint) => taintStep(on, host, taint, false));
}

function recordSteps(on: Host, host: Host, node: ClusterNode | undefined): readonly Step[] {
  const wanted = {
    labels: Object.keys(host.labels).sort().join(','),
    taints: host.taints
      .map((taint) => withoutValue(taintText(taint)))
      .sort()
      .join(','),
  };
  const applied = declared(host).join(',');
  const last = node?.annotations[annotations.applied];
  const hasKeys = (['labels', 'taints'] as const).every((kind) => (node?.annotations[annotations[kind]] ?? '') === wanted[kind]);
  if (hasKeys && (last === undefined ? node === undefined || !differs(host, node) : last === applied)) return [];
  return [
    {
      id: `finish/record-${host.name}`,
      host: on.name,
      title: `record which labels and taints of ${host.name} are from the cluster file`,
      bookkeeping: true,
      action: {
        kind: 'command',
        argv: [
          ...kubectlArgv,
          ...['annotate', '--overwrite', 'nodes', host.name],
          ...[`${annotations.labels}=${wanted.labels}`, `${annotations.taints}=${wanted.taints}`, `${annotations.applied}=${applied}`],
        ],
        check: ['sh', '-c', annotated, 'annotated', host.name, `${wanted.labels} ${wanted.taints} ${applied}`],
        timeoutSeconds: 60,
      },
    },
  ];
}

const annotated = `have=$(${kubectl} get node "$1" -o 'jsonpath={.metadata.annotations.trivet\\.dev/labels} {.metadata.annotations.trivet\\.dev/taints} {.metadata.annotations.trivet\\.dev/applied}') && test "$have" = "$2"`;

export function recorded(node: ClusterNode, kind: keyof typeof annotations): readonly string[] {
  return (node.annotations[annotations[kind]] ?? '').split(',').filter((text) => text !== '');
}

/** key=value:Effect → key:Effect. */
export function withoutValue(taint: string): string {
  return taint.replace(/=[^:]*/, '');
}
