/** The guard's third question: will the cluster accept every write after the point of no return? */

import { awaitFinalizers, refusedWrites } from '../../components/admission/trial-writes.ts';
import { writesOf } from '../../components/admission/writes.ts';
import { joiningNodes } from '../../components/nodes/accepts-writes.ts';
import { livingCluster } from '../../components/nodes/living-cluster.ts';
import { currentSettings } from '../../components/settings/cluster-settings.ts';
import { sameSettings, wantedSettings } from '../../components/settings/settings.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster, LeavingHost } from '../../model/cluster.ts';
import { upgradesFrom } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';

/** Finds nothing in a new cluster, and in one whose API does not answer: `up` may be about to repair it. */
export async function writeProblems(cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<readonly Problem[]> {
  const living = await livingCluster(cluster, read);
  if (living === undefined) return [];
  const { master, nodes } = living;
  const changes = {
    joining: await joiningNodes(cluster, read),
    leaving,
    settings: await changesSettings(cluster, read),
    rollout: cluster.transition !== undefined,
    drains: upgradesFrom(cluster) !== undefined || leaving.some(({ state, drainSeconds }) => state === 'serving' && drainSeconds > 0),
  };
  const awaited = nodes.filter(({ annotations }) => annotations[awaitFinalizers] === 'true').map(({ name }) => name);
  return refusedWrites(master, writesOf(changes, master.name), new Set(awaited), read);
}

/** False for a new cluster, and while the API does not answer. */
export async function changesSettings(cluster: Cluster, read: ReadFact): Promise<boolean> {
  const living = await livingCluster(cluster, read);
  const before = living && (await unlessUnreadable(currentSettings(cluster, living.master, read)));
  return before !== undefined && !sameSettings({ ...before }, { ...wantedSettings(cluster, before) });
}
