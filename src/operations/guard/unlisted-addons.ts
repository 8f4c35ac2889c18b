/** An add-on stays when its line is missing, and so does what it needs of the hosts and the kubelets. */

import { parse, stringify } from 'yaml';
import { definitionOf } from '../../addons/named-addons.ts';
import { networkPolicy } from '../../addons/network-policy/network-policy.ts';
import { keptSpecs } from '../../components/cluster-file/former-file.ts';
import type { Addon } from '../../model/addon.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import { yamlStyle } from '../../model/yaml-style.ts';

/** Those that the last run had, and the cluster file has not. A host that was off then may still name a removed one. */
export async function unlistedAddons(cluster: Cluster, read: ReadFact): Promise<readonly Addon[]> {
  const [first = [], ...others] = (await keptSpecs(cluster, read)).map(({ addons = [] }) => addons);
  const has = (addons: readonly Addon[], { name }: Addon) => addons.some((one) => one.name === name);
  // Without its line, network-policy is back at its default.
  const kept = first.filter((addon) => definitionOf(addon)?.name !== networkPolicy.name);
  return kept.filter((addon) => others.every((addons) => has(addons, addon)) && !has(cluster.addons ?? [], addon));
}

/** For a run that applies the cluster file. */
export async function withUnlistedAddons(cluster: Cluster, read: ReadFact, emit: Emit, removed: readonly string[] = []): Promise<Cluster> {
  if (cluster.keptFile === undefined) return cluster;
  const unlisted = (await unlistedAddons(cluster, read)).filter(({ name }) => !removed.includes(name));
  if (unlisted.length === 0) return cluster;
  for (const { name } of unlisted)
    emit({
      kind: 'warning',
      message: `the add-on ${name} is no longer in the cluster file, and stays; to remove it: trivet addon remove ${name}, or list it with state: absent`,
    });
  const kept = parse(cluster.keptFile);
  const spec = { ...kept.spec, addons: [...(kept.spec.addons ?? []), ...unlisted] };
  const keptFile = `${cluster.keptFile.split('\n', 1)[0]}\n${stringify({ ...kept, spec }, yamlStyle)}`;
  return { ...cluster, addons: [...(cluster.addons ?? []), ...unlisted], keptFile };
}
