/** Reads which hosts are out of service. */

import { type MaintenanceState, maintenanceState } from '../../components/maintenance/maintenance-program.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { everyCheck } from '../guard/guard.ts';
import { readEach } from '../read-each.ts';

/** Lacks the hosts that cannot be reached. Throws the failure of one that is `needed`. */
export async function surveyHosts(cluster: Cluster, needed: readonly Host[], read: ReadFact): Promise<ReadonlyMap<Host, MaintenanceState>> {
  const { found, unreachable } = await readEach(cluster.hosts, (host) => read(host, maintenanceState(cluster, host)));
  for (const [host, error] of unreachable) {
    if (!needed.includes(host)) continue;
    const remedy = `start ${host.name}, and run the same command again; or name only other hosts. If it is gone for good: trivet remove ${host.name}`;
    throw new Failure(error.code, `${error.message}; nothing was changed`, { host: host.name, remedy });
  }
  return found;
}

/** Hosts must be able to return whatever else is going on. */
export const returning = everyCheck('it changes no setting, and the API may be down');

type States = ReadonlyMap<Host, MaintenanceState>;

/** Also true for a host that is off. */
export function isAbsent(state: MaintenanceState | undefined): boolean {
  return state === undefined || (state.record !== undefined && state.record.state !== 'rebooted');
}

/** For `lockOn`. A run skips hosts in maintenance, but their copies here are locked. */
export function lockable(cluster: Cluster, states: States): readonly Host[] {
  return masters(cluster).map((host) => (states.has(host) ? { ...host } : host));
}

/** Their containers would run into the power cut. */
export function withoutCrictl(nodes: readonly Host[], states: States): readonly Problem[] {
  const message = 'crictl is missing, or does not reach the container runtime';
  return nodes
    .filter((host) => !states.get(host)?.hasCrictl)
    .map(({ name: host }) => ({
      severity: 'error',
      check: 'stop',
      host,
      message,
      remedy: `install cri-tools, and check it: trivet exec --on ${host} -- crictl version`,
    }));
}
