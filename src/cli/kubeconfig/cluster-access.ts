/** Finds the servers through which kubectl on this computer reaches a cluster. */

import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { type Cluster, isNodeLocal, masters, tlsServerName } from '../../model/cluster.ts';
import type { AdminKubeconfigInput } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { findApiserver } from '../find-apiserver.ts';

export const adminConfPath = '/etc/kubernetes/admin.conf';

export interface Access extends Pick<AdminKubeconfigInput, 'serverName' | 'servers' | 'current'> {
  /** Whether an apiserver answered; undefined: not checked. */
  readonly answers?: boolean;
}

export async function clusterAccess(cluster: Cluster, adminConf: string, signal: AbortSignal): Promise<Access> {
  return isNodeLocal(cluster) ? directAccess(cluster, adminConf, signal) : endpoint(cluster);
}

/** Uses the address: this computer may not resolve the endpoint's domain, and the certificates contain the address too. */
function endpoint({ endpoint: { address, port } }: Cluster): Access {
  return { serverName: undefined, servers: [{ node: undefined, url: `https://${address}:${port}` }], current: 0 };
}

/** With a node-local endpoint, clients outside use the control-plane nodes. The first that answers becomes the current context. */
async function directAccess(cluster: Cluster, adminConf: string, signal: AbortSignal): Promise<Access> {
  const serverName = tlsServerName(cluster);
  const access = { ...readKubeconfig(adminConf), serverName };
  const found = await Promise.all(
    masters(cluster).map(async (master) => ({ node: master.name, ...(await findApiserver(master, access, signal)) })),
  );
  const first = found.findIndex(({ answers }) => answers);
  return {
    serverName,
    servers: found.map(({ node, server }) => ({ node, url: server })),
    current: Math.max(0, first),
    answers: first >= 0,
  };
}
