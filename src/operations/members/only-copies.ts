/** Volumes that only the hosts that leave have: -y alone must not cost a database. */

import { removalEffects } from '../../components/drain/drain-effects.ts';
import type { Cluster, LeavingHost } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';

/** One line for each. A reinstalled host has lost its volumes already. */
export async function onlyCopies(cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<readonly string[]> {
  const gone = leaving.filter(({ state }) => state !== 'reinstalled');
  return (await removalEffects(cluster, gone, read)).volumes;
}

interface Consent {
  readonly discardVolumes?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
}

/** After the guard, whose refusals the flag would not lift. Throws UNSAFE_REMOVAL; a dry run only warns. */
export function refuseOnlyCopies(volumes: readonly string[], { discardVolumes, dryRun }: Consent, emit: Emit): void {
  if (volumes.length === 0 || discardVolumes) return;
  const message = 'volumes would lose the only node that has their data';
  const remedy = 'move the data to other nodes and delete these volumes; or give them up: add --discard-volumes';
  if (!dryRun) throw new Failure('UNSAFE_REMOVAL', `${message}; nothing was changed`, { findings: volumes, remedy });
  emit({ kind: 'warning', message: `this will be refused, as ${message}: ${remedy}` });
}
