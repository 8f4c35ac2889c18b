/** Describes how to use a new cluster: the URL of its API, and the next commands. */

import { type Cluster, isNodeLocal, masters } from '../model/cluster.ts';

const noSharedAddress = 'trivet’s context for kubectl takes one that answers. For one address that moves, see trivet schemes';

/** The first line completes the report of `up`; the others describe the next steps. `kubectl`: replaces the hint at trivet kubeconfig. */
export function endpointLines(cluster: Cluster, kubectl?: readonly string[]): readonly string[] {
  const { address, port } = cluster.endpoint;
  const url = `https://${address}:${port}`;
  const client = kubectl ?? ['next: trivet kubeconfig gives kubectl access; trivet status shows the health of the cluster'];
  const own = 'after adding or removing a control-plane node, update your load balancer: trivet never changes it';
  const outside = `from outside it is at each control-plane node: ${directEndpoints(cluster).join(', ')}`;
  const owner = masters(cluster).find(({ internalAddress }) => internalAddress === address);
  switch (cluster.scheme.address.kind) {
    case 'one-host':
      return [`the API is at ${url}`, ...client];
    case 'user':
      if (owner !== undefined) return [`the API is at ${url}, the address of ${owner.name}`, ...client];
      return isNodeLocal(cluster)
        ? [`on each node the API is at ${url}, your own load balancer`, outside, ...client, own]
        : [`the API is at ${url}, your own load balancer`, ...client, own];
    case 'every-node':
      return [`on each node the API is at ${url}`, outside, ...(masters(cluster).length > 1 ? [noSharedAddress] : []), ...client];
  }
}

/** URLs of the API for clients outside the cluster, if the endpoint is node-local. */
export function directEndpoints(cluster: Cluster): readonly string[] {
  return masters(cluster).map((master) => `https://${master.address}:6443`);
}
