/**
 * Removes labels and taints that the cluster file no longer has. An annotation on each node lists those that came from the file: others stay.
 */

import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { kubectl, kubectlArgv } from '../kubeadm/kubectl.ts';
import type { ClusterNode } from './cluster-nodes.ts';
import { labelled, masterTaint, taintStep, taintText } from './node-labels.ts';

/** Keys of the labels, and taints as key:Effect, separated by commas. */
const annotations = { labels: 'trivet.dev/labels', taints: 'trivet.dev/taints' };

/** `known`: the nodes as the API has them; empty in a dry run of a new cluster. Commands run on `on`. */
export function removalSteps(on: Host, cluster: Cluster, known: readonly ClusterNode[]): readonly Step[] {
  return reachableHosts(cluster, nodes(cluster)).flatMap((host) => {
    const node = known.find(({ name }) => name === host.name);
    return [
      ...(node === undefined ? [] : [...withoutLabels(on, host, node), ...withoutTaints(on, host, node)]),
      ...(node !== undefined && isAsAdopted(host, node) ? [] : recordSteps(on, host, node)),
    ];
  });
}

/** Its labels and taints were there before trivet: nothing needs a record until the cluster file changes them. */
function isAsAdopted(host: Host, node: ClusterNode): boolean {
  const isRecorded = Object.values(annotations).some((key) => key in node.annotations);
  const hasLabels = Object.entries(host.labels).every(([key, value]) => node.labels[key] === value);
  return host.adopted === true && !isRecorded && hasLabels && host.taints.every((taint) => node.taints.includes(taintText(taint)));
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
  const differs = (['labels', 'taints'] as const).some((kind) => (node?.annotations[annotations[kind]] ?? '') !== wanted[kind]);
  if (!differs) return [];
  return [
    {
      id: `finish/record-${host.name}`,
      host: on.name,
      title: `record which labels and taints of ${host.name} are from the cluster file`,
      action: {
        kind: 'command',
        argv: [
          ...kubectlArgv,
          ...['annotate', '--overwrite', 'nodes', host.name],
          ...[`${annotations.labels}=${wanted.labels}`, `${annotations.taints}=${wanted.taints}`],
        ],
        check: ['sh', '-c', annotated, 'annotated', host.name, `${wanted.labels} ${wanted.taints}`],
        timeoutSeconds: 60,
      },
    },
  ];
}

const annotated = `have=$(${kubectl} get node "$1" -o 'jsonpath={.metadata.annotations.trivet\\.dev/labels} {.metadata.annotations.trivet\\.dev/taints}') && test "$have" = "$2"`;

function recorded(node: ClusterNode, kind: keyof typeof annotations): readonly string[] {
  return (node.annotations[annotations[kind]] ?? '').split(',').filter((text) => text !== '');
}

/** key=value:Effect → key:Effect. */
function withoutValue(taint: string): string {
  return taint.replace(/=[^:]*/, '');
}
