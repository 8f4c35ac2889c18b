/** Renders the configuration of trivet care on one node: a JSON object with the program's flags. */

import { masters } from '../../model/cluster.ts';
import type { CareBackend, ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';

export const careProgram = '/usr/local/bin/trivet';
export const careConfigPath = '/etc/trivet/care.json';
export const careUnitName = 'trivet-care.service';

/**
 * The control-plane nodes in the cluster file are permanent members; others are discovered with the node's own credentials. Before the
 * join neither these nor the CA exist: until then certificates are not verified, and discovery waits.
 */
export function careConfig(cluster: ClusterSpec, host: Host, backend: CareBackend): string {
  const { address, port } = cluster.endpoint;
  const flags = {
    vs: `${address}:${port}`,
    rs: masters(cluster).map((master) => `${master.internalAddress}:6443`),
    backend,
    ip: host.internalAddress,
    'ca-file': '/etc/kubernetes/pki/ca.crt',
    discover: true,
    kubeconfig: '/etc/kubernetes/kubelet.conf',
  };
  return `${JSON.stringify(flags, null, 2)}\n`;
}
