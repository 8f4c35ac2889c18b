/** What Kubernetes deletes together with the nodes that leave: some provisioners make a node the owner of its volumes. */

import { goesWith } from '../../addons/install/held-data.ts';
import { apiFor, nodeNamed } from '../../components/drain/cluster-objects.ts';
import { type Cluster, type LeavingHost, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';

export async function ownedByNodes(cluster: Cluster, leaving: readonly LeavingHost[], read: ReadFact): Promise<readonly string[]> {
  const hosts = nodes({ ...cluster, hosts: leaving.map(({ host }) => host) });
  const [host] = hosts;
  if (host === undefined) return [];
  const api = await apiFor({ cluster: { ...cluster, leaving }, host, read });
  const found = await Promise.all(hosts.map(({ name }) => nodeNamed(api, name)));
  const deleted = found.flatMap((node) => (node === undefined ? [] : { apiVersion: 'v1', kind: 'Node', metadata: { ...node.metadata } }));
  try {
    return [...(await goesWith({ cluster, ...api, direct: true }, { deleted })).values()];
  } catch (error) {
    // An owner may need a conversion webhook that has died with the host.
    if (!(error instanceof Failure) || error.code !== 'KUBERNETES') throw error;
    return [`any volumes that the leaving nodes own (${error.message})`];
  }
}
