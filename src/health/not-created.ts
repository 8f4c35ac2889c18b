/** Distinguishes a cluster that was never created from one that has failed: in both, nothing answers. */

import { clusterTraces } from '../components/host/cluster-traces.ts';
import type { Problem } from '../model/check.ts';
import type { Cluster } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import type { ClusterFacts } from './cluster-facts.ts';

/** Returns the problem that explains all others; undefined if any host has, or may have, files of Kubernetes or etcd. */
export async function notCreated(
  cluster: Cluster,
  { hosts, nodes }: Pick<ClusterFacts, 'hosts' | 'nodes'>,
  read: ReadFact,
): Promise<Problem | undefined> {
  if (nodes.length > 0 || cluster.hosts.some(({ name, adopted }) => adopted || typeof hosts.get(name) === 'string')) return undefined;
  const traces = await Promise.all(cluster.hosts.map((host) => unlessUnreadable(read(host, clusterTraces))));
  if (!traces.every((found) => found?.kubernetes.length === 0)) return undefined;
  return { severity: 'error', check: 'nodes', message: 'Kubernetes is not set up on any host', remedy: 'create the cluster: trivet up' };
}
