/** Finds the hosts that a command on backups can use. */

import { type StoredBackup, storedBackups } from '../../components/backup/stored-backups.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { combineFailures } from '../../engine/failures.ts';
import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { readEach } from '../read-each.ts';

/** Reads a fact from all control-plane nodes; unreachable ones are absent from the result. Throws if none answers. */
export async function fromControlPlane<T>({ cluster, connect, signal }: Site, fact: Fact<T>): Promise<ReadonlyMap<Host, T>> {
  const read = factReader({ connect, signal, mode: 'apply' });
  const { found, unreachable } = await readEach(masters(cluster), (host) => read(host, fact));
  const all = combineFailures([...unreachable.values()]);
  if (found.size === 0 && all !== undefined) throw all;
  return found;
}

/** By control-plane node. Throws if none answers. */
export function backupsOnHosts(site: Site): Promise<ReadonlyMap<Host, readonly StoredBackup[]>> {
  return fromControlPlane(site, storedBackups);
}
