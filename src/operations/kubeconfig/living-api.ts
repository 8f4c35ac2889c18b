/** A client of the running cluster's API on this computer, as its administrator. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { type KubernetesClient, kubernetesClient } from '../../kubernetes/client.ts';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { masters } from '../../model/cluster.ts';
import type { Site } from '../decision.ts';
import { findControlPlaneNode } from './find-control-plane-node.ts';

/** Through SSH, or else directly: this computer may reach only one of the two ports. */
export async function withLivingApi<T>(
  { cluster, connect, tunnel }: Site,
  work: (client: KubernetesClient, authority: string, adminConf: string) => Promise<T>,
): Promise<T> {
  const host = await findControlPlaneNode(cluster, connect);
  const connection = await connect(host);
  const adminConf = (await connection.read('/etc/kubernetes/admin.conf')) ?? '';
  const access = readKubeconfig(adminConf);
  const { caSha256 = '' } = clusterTraces.parse(await connection.run(clusterTraces.argv));
  const forwarder = createServer((socket) => {
    tunnel(host, { address: host.internalAddress, port: 6443 }).then(
      (remote) => pipeline(socket, remote, socket, () => remote.destroy()),
      () => socket.destroy(),
    );
  }).listen(0, '127.0.0.1');
  await once(forwarder, 'listening');
  const servers = [
    `https://127.0.0.1:${Object(forwarder.address()).port}`,
    ...masters(cluster).map(({ address }) => `https://${address}:6443`),
  ];
  const client = kubernetesClient({ ...access, servers, serverName: 'kubernetes' });
  try {
    return await work(client, caSha256, adminConf);
  } finally {
    client.close();
    forwarder.close();
  }
}
