/** Reads which hosts are out of service. */

import { type MaintenanceState, maintenanceState } from '../../components/maintenance/maintenance-program.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, isUnreachable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { everyCheck } from '../guard.ts';

/** Lacks the hosts that cannot be reached. Throws the failure of one that is `needed`. */
export async function surveyHosts(cluster: Cluster, needed: readonly Host[], read: ReadFact): Promise<ReadonlyMap<Host, MaintenanceState>> {
  const survey = async (host: Host) => {
    try {
      return [[host, await read(host, maintenanceState(cluster, host))] as const];
    } catch (error) {
      if (!isUnreachable(error)) throw error;
      if (!needed.includes(host)) return [];
      const remedy = `start ${host.name}, and run the same command again; or name only other hosts. If it is gone for good: trivet remove ${host.name}`;
      throw new Failure(error.code, `${error.message}; nothing was changed`, { host: host.name, remedy });
    }
  };
  return new Map((await Promise.all(cluster.hosts.map(survey))).flat());
}

/** Hosts must be able to return whatever else is going on. */
export const returning = everyCheck('it changes no setting, and the API may be down');
