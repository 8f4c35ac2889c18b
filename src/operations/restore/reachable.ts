/** Finds the hosts that a command on backups can use. */

import { type StoredBackup, storedBackups } from '../../components/backup/stored-backups.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { combineFailures } from '../../engine/failures.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { type Failure, isUnreachable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';

/** Reads a fact from all control-plane nodes; unreachable ones are absent from the result. Throws if none answers. */
export async function fromControlPlane<T>({ cluster, connect, signal }: Site, fact: Fact<T>): Promise<ReadonlyMap<Host, T>> {
  const read = factReader({ connect, signal, mode: 'apply' });
  const found = new Map<Host, T>();
  const failures: Failure[] = [];
  await Promise.all(
    masters(cluster).map(async (host) => {
      try {
        found.set(host, await read(host, fact));
      } catch (error) {
        if (!isUnreachable(error)) throw error;
        failures.push(error);
      }
    }),
  );
  const names = masters(cluster).map(({ name }) => name);
  const all = combineFailures(failures.toSorted((one, other) => names.indexOf(one.host ?? '') - names.indexOf(other.host ?? '')));
  if (found.size === 0 && all !== undefined) throw all;
  // In the cluster file's order, whichever answered first.
  return new Map(masters(cluster).flatMap((host) => [...found].filter(([one]) => one === host)));
}

/** The cluster without hosts that did not answer. */
export function withoutOthers(cluster: Cluster, answered: ReadonlyMap<Host, unknown>): Cluster {
  return { ...cluster, skipped: masters(cluster).filter((host) => !answered.has(host)) };
}

/** By control-plane node. Throws if none answers. */
export function backupsOnHosts(site: Site): Promise<ReadonlyMap<Host, readonly StoredBackup[]>> {
  return fromControlPlane(site, storedBackups);
}
