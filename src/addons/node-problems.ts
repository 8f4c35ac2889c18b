/** Checks the nodes for what named add-ons need of each. */

import { byJoin } from '../components/kubeadm/kubernetes-state.ts';
import type { Addon } from '../model/addon.ts';
import type { Problem } from '../model/check.ts';
import { nodes, reachableHosts } from '../model/cluster.ts';
import type { Host } from '../model/host.ts';
import type { AddonInput } from './named-addon.ts';
import { definitionOf } from './named-addons.ts';

/** `applied`: names of the add-ons that this run applies; they concern all nodes. The others concern only those that join. */
export async function nodeProblems(input: AddonInput, addons: readonly Addon[], applied: readonly string[]): Promise<readonly Problem[]> {
  const [all, joining] = [reachableHosts(input.cluster, nodes(input.cluster)), await joiningHosts(input)];
  const each = addons.flatMap((addon) =>
    (applied.includes(addon.name) ? all : joining).map(
      async (host) => (await definitionOf(addon)?.hostProblems?.(addon, input, host)) ?? [],
    ),
  );
  return (await Promise.all(each)).flat();
}

export async function joiningHosts({ cluster, read }: AddonInput): Promise<readonly Host[]> {
  return (await byJoin(reachableHosts(cluster, nodes(cluster)), read)).joining;
}
