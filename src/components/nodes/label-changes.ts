/** The labels and taints of the cluster file beside those of the nodes, as a plan shows them. */

import type { Change } from '../../model/change.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { byJoin } from '../kubeadm/kubernetes-state.ts';
import { livingCluster } from './living-cluster.ts';
import { masterTaint, taintText } from './node-labels.ts';
import { recorded, settledNodes, withoutValue } from './removed-labels.ts';

interface Marks {
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly string[];
}

export interface LabelChanges {
  /** What any run applies, also to a host that joins. */
  readonly changes: readonly Change[];
  /** By hand. They stay, unless the run reverts them. */
  readonly edits: readonly Change[];
}

export async function labelChanges(cluster: Cluster, read: ReadFact): Promise<LabelChanges> {
  const living = await unlessUnreadable(livingCluster(cluster, read));
  const settled = living === undefined ? [] : await settledNodes({ cluster, host: living.master, read }, living.nodes);
  const [liveNodes, appliedNodes] = [living?.nodes ?? [], settled].map((list) => new Map(list.map((node) => [node.name, node])));
  const all = reachableHosts(cluster, nodes(cluster));
  // Without the API, nobody knows what the nodes of joined hosts have.
  const { joining } = living === undefined ? await byJoin(all, read) : { joining: all };
  const each = joining.map(({ name, labels, taints }) => {
    const [node, applied] = [liveNodes?.get(name), appliedNodes?.get(name)];
    const [live, assumed, wanted] = [byPath(node), byPath(applied), byPath({ labels, taints: taints.map(taintText) })];
    const former =
      node === undefined ? [] : (['labels', 'taints'] as const).flatMap((kind) => recorded(node, kind).map((key) => `${kind}[${key}]`));
    const change = (paths: readonly string[], to: ReadonlyMap<string, string>): readonly Change[] => {
      const fields = [...new Set(paths)].map((path) => ({ path, from: live.get(path), to: to.get(path) }));
      return fields.length === 0 ? [] : [{ verb: 'change', object: 'the node', fields, hosts: [name] }];
    };
    const ofFile = [...wanted.keys(), ...former.filter((path) => path !== `taints[${masterTaint}]`)];
    return {
      changes: change(
        ofFile.filter((path) => assumed.get(path) !== wanted.get(path)),
        wanted,
      ),
      edits: change(
        [...live.keys(), ...assumed.keys()].filter((path) => live.get(path) !== assumed.get(path)),
        assumed,
      ),
    };
  });
  return { changes: each.flatMap(({ changes }) => changes), edits: each.flatMap(({ edits }) => edits) };
}

function byPath({ labels, taints }: Marks = { labels: {}, taints: [] }): ReadonlyMap<string, string> {
  return new Map([
    ...Object.entries(labels).map(([key, value]) => [`labels[${key}]`, value || '""'] as const),
    ...taints.map((taint) => [`taints[${withoutValue(taint)}]`, /=([^:]+)/.exec(taint)?.[1] ?? '(set)'] as const),
  ]);
}
