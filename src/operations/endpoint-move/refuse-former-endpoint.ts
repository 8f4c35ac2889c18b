/** Refuses a cluster file from before a move of the endpoint, for commands that change the hosts without preflight. */

import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { schemeChange } from '../../health/preflight/checks/scheme-change.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';

/** Throws PREFLIGHT. Their steps would lead all clients to the endpoint of the file. */
export async function refuseFormerEndpoint(cluster: Cluster, read: ReadFact): Promise<void> {
  const [problem] = await endpointDifferences(cluster, read);
  if (problem === undefined) return;
  const { host, message, remedy } = problem;
  throw new Failure('PREFLIGHT', `${host === undefined ? '' : `${host}: `}${message}; nothing was changed`, {
    remedy,
    ...(host === undefined ? {} : { host }),
  });
}

/** Compares the endpoint of the cluster file with what the control-plane nodes were built with. */
export async function endpointDifferences(cluster: Cluster, read: ReadFact): Promise<readonly Problem[]> {
  const hosts = await Promise.all(
    reachableHosts(cluster, masters(cluster)).map(async (host) => {
      const [traces, built] = await Promise.all([read(host, clusterTraces), read(host, endpointAsBuilt(host.internalAddress))]);
      return { host, built, traces: host.adopted ? { hasReceipt: true, clusterName: cluster.name } : traces };
    }),
  );
  return schemeChange({ cluster, hosts });
}
