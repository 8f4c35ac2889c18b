/** Checks that the add-ons go on with the new version. */

import { findHelm } from '../../addons/helm.ts';
import { bundledImages } from '../../addons/install/image-problems.ts';
import { servedApis } from '../../addons/install/live-objects.ts';
import { addonProblem } from '../../addons/named-addon.ts';
import { openAddon } from '../../addons/open-addon.ts';
import { addonRecords } from '../../addons/records.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { messageOf } from '../../model/failure.ts';
import { listed } from '../../model/text.ts';

/** `goal`: the last bundle. Images that it lacks would be unpinned, and nodes that join later would not get them. */
export async function addonProblems(cluster: Cluster, goal: Bundle | undefined, read: ReadFact): Promise<readonly Problem[]> {
  const master = cluster.addons && (await completedMaster(cluster, read));
  if (master === undefined || goal === undefined) return [];
  const [version, images] = [goal.manifest.kubernetesVersion, bundledImages(goal)];
  const problems = (await read(master, addonRecords)).flatMap(({ name, bundled }) => {
    const lost = bundled.filter((image) => !images.has(image));
    const remedy = `trivet bundle create -f FILE --kubernetes ${version}`;
    return lost.length === 0 ? [] : [addonProblem('error', name, `the bundle of ${version} lacks ${listed(lost, 3)}`, remedy)];
  });
  for (const addon of cluster.addons?.filter(({ chart }) => chart !== undefined) ?? []) {
    await openAddon(addon, () => findHelm(goal))
      .then(async ({ render }) => render(version, await servedApis({ cluster, master, read })))
      .catch((error: unknown) => problems.push(addonProblem('warning', addon.name, `tried for ${version}: ${messageOf(error)}`, '')));
  }
  return problems;
}
