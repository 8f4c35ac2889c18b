/** Refuses clusters whose records name addresses or ports at which trivet would not find its control plane. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import type { Surveyed } from './own-software.ts';

const setNodeAddress =
  'on each host, add --node-ip=ADDRESS to KUBELET_EXTRA_ARGS in /etc/default/kubelet (/etc/sysconfig/kubelet), and restart the kubelet; then adopt the cluster';

/** Throws KUBERNETES. Before the hosts are read: all would be read at the same one. */
export function refuseSharedAddresses({ hosts }: ClusterSpec): void {
  for (const [address, same] of Map.groupBy(hosts, ({ internalAddress }) => internalAddress)) {
    if (same.length === 1) continue;
    throw new Failure(
      'KUBERNETES',
      `the nodes ${same.map(({ name }) => name).join(', ')} all report the address ${address}, which is not on the network that connects them`,
      { remedy: setNodeAddress },
    );
  }
}

/** Throws KUBERNETES. */
export function refuseOtherApiservers({ endpoint }: ClusterSpec, hosts: readonly Surveyed[]): void {
  for (const { host, software } of hosts) {
    if (typeof software === 'string') continue;
    const { apiserver, keepers } = software;
    if (apiserver === undefined) continue;
    const refusal = (message: string, remedy: string) => new Failure('KUBERNETES', message, { host: host.name, remedy });
    if (apiserver.port !== 6443) {
      throw refusal(
        `the apiserver on ${host.name} listens on port ${apiserver.port}, and trivet expects 6443`,
        'join a control-plane node with localAPIEndpoint.bindPort: 6443 in its place, then adopt the cluster',
      );
    }
    // Where the user has moved the endpoint by hand, it may have the virtual IP: doctor explains how to correct that.
    const isVirtual = apiserver.address === endpoint.address && keepers.length > 0;
    if (apiserver.address === undefined || apiserver.address === host.internalAddress || isVirtual) continue;
    throw refusal(
      `${host.name} has two addresses: its apiserver and etcd use ${apiserver.address}, and its kubelet reports ${host.internalAddress}`,
      setNodeAddress,
    );
  }
}
