/** Refuses a cluster file that does not describe the running cluster, for operations without preflight. */

import { clusterTraces } from '../components/host/cluster-traces.ts';
import { etcdTopology } from '../health/preflight/checks/etcd-topology.ts';
import { formatFindings } from '../health/preflight/format-findings.ts';
import { type Check, type Problem, runChecks } from '../model/check.ts';
import { type Cluster, reachableHosts } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';

/** Throws FOREIGN_CLUSTER if one of the hosts belongs to a cluster with another name, and PREFLIGHT for another etcd topology. */
export async function refuseOtherHosts(cluster: Cluster, hosts: readonly Host[], read: ReadFact): Promise<void> {
  const names = await Promise.all(hosts.map(async (host) => ({ host, name: (await read(host, clusterTraces)).clusterName })));
  const other = names.find(({ name }) => name !== undefined && name !== cluster.name);
  if (other !== undefined) {
    throw new Failure('FOREIGN_CLUSTER', `${other.host.name} belongs to the cluster ${other.name}, not to ${cluster.name}`, {
      host: other.host.name,
      remedy: `use the cluster file of ${other.name}; if only this host has moved there: switch it off while you run trivet remove ${other.host.name}`,
    });
  }
  refuse(await otherTopology(cluster, hosts, read));
}

/** Must be known before etcd is asked: where the cluster file looks for it, a healthy cluster has no members and no data. */
export async function otherTopology(cluster: Cluster, hosts: readonly Host[], read: ReadFact): Promise<readonly Problem[]> {
  return etcdTopology({
    cluster,
    hosts: await Promise.all(hosts.map(async (host) => ({ host, traces: await read(host, clusterTraces) }))),
  });
}

/** Throws PREFLIGHT for what `up` would refuse. `checks`: some of its preflight checks. */
export async function refuseAsUp(checks: readonly Check[], cluster: Cluster, read: ReadFact): Promise<void> {
  refuse(await runChecks(checks, { cluster, hosts: reachableHosts(cluster, cluster.hosts), read }));
}

function refuse(problems: readonly Problem[]): void {
  const errors = problems.filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return;
  throw new Failure('PREFLIGHT', 'the cluster file does not fit the running cluster; nothing was changed', {
    findings: formatFindings(errors),
    remedy: 'fix the errors above and run the command again',
  });
}
