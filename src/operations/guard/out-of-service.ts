/** A host on which trivet keeps Kubernetes stopped looks broken to other operations, and they cannot repair it. */

import { absenceProblem } from '../../components/host/maintenance-record.ts';
import { type Cluster, reachableHosts, rejoins } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { withTraces } from './other-authorities.ts';

/** Throws PREFLIGHT. Ignores hosts that are off. */
export async function refuseAbsentHosts(cluster: Cluster, read: ReadFact): Promise<void> {
  const hosts = await withTraces(
    reachableHosts(cluster, cluster.hosts).filter((host) => !rejoins(cluster, host)),
    read,
  );
  refuse(
    hosts.flatMap(({ host, traces }) => (traces?.absence === undefined ? [] : [absenceProblem(host.name, traces.absence)])),
    'hosts are out of service',
  );
}
