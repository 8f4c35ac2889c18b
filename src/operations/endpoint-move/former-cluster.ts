/** The cluster as it was before its cluster file was changed, for a move of the endpoint. */

import { foundCluster } from '../../components/nodes/found-cluster.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { refuseNewerClusterFile } from '../../model/stored-format.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { specByHand } from '../../spec/spec-by-hand.ts';
import type { FormerCluster } from './plan-move.ts';

/** undefined: the cluster does not know. */
export async function formerCluster(cluster: Cluster, read: ReadFact): Promise<FormerCluster | undefined> {
  return (await keptCluster(cluster, read)) ?? (await clusterByHand(cluster, read));
}

/** The cluster file that the last complete `up` or move kept in the cluster. */
async function keptCluster(cluster: Cluster, read: ReadFact): Promise<FormerCluster | undefined> {
  const found = await Promise.all(masters(cluster).map((host) => read(host, foundCluster)));
  const file = found.find((one) => one.file !== undefined)?.file;
  if (file === undefined) return undefined;
  refuseNewerClusterFile(file);
  const result = parseClusterFile(file, { path: 'the cluster file in the cluster', directory: process.cwd(), allowEven: true });
  if (result.kind === 'problems') return undefined;
  // The kept file has no credentials.
  const ssh = cluster.hosts[0]?.ssh;
  const hosts = result.spec.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, ...ssh, user: host.ssh.user, port: host.ssh.port } }));
  return { ...result.spec, hosts, scheme: schemeOf(result.spec.schemeOptions) };
}

/** Of an adopted cluster whose endpoint trivet has never kept: by kubeadm's own records, as in `trivet adopt`. */
async function clusterByHand(cluster: Cluster, read: ReadFact): Promise<FormerCluster | undefined> {
  const host = masters(cluster).find(({ adopted }) => adopted);
  const spec = host && specByHand(await read(host, foundCluster), host.ssh);
  return spec && { ...spec, scheme: schemeOf(spec.schemeOptions) };
}
