/** External etcd on the hosts of role etcd, which may be control-plane nodes too: systemd units, with certificates from kubeadm. */

import { etcdHosts, masters } from '../../../model/cluster.ts';
import type { ClusterSpec } from '../../../model/cluster-spec.ts';
import type { EtcdInput, EtcdTopology } from '../../../model/etcd-topology.ts';
import type { Host } from '../../../model/host.ts';
import type { Step } from '../../../model/step.ts';
import { clientUrl } from '../etcd-config.ts';
import { clientAccess, memberAccess } from '../etcd-paths.ts';
import { accessSteps } from './access-steps.ts';
import { authoritySteps, certificateSteps } from './certificate-steps.ts';
import { memberSteps } from './member-steps.ts';

export const hostedEtcd: EtcdTopology = {
  name: 'hosted',
  summary: 'an etcd member as a systemd unit on every host of role etcd',
  kubeadmEtcd: (cluster) => ({ external: { ...clientAccess(clientEndpoints(cluster)) } }),
  members: (cluster) => etcdHosts(cluster).length,
  access: (cluster, host) =>
    host.roles.includes('master') ? clientAccess(clientEndpoints(cluster)) : memberAccess(etcdHosts(cluster).map(clientUrl)),
  hosts: (cluster, part) =>
    part === 'access' ? cluster.hosts.filter((host) => host.roles.includes('master') || host.roles.includes('etcd')) : etcdHosts(cluster),
  plan: (input) => steps[input.part](input),
};

const steps: Readonly<Record<EtcdInput['part'], (input: EtcdInput) => Promise<readonly Step[]>>> = {
  authority: authoritySteps,
  certificates: certificateSteps,
  members: memberSteps,
  access: accessSteps,
};

/**
 * If every control-plane node has a member, each apiserver uses the local one: both fail together, and the endpoint moves at once. An
 * apiserver that uses all members would hang for 10 s if a member's host is gone (gRPC keepalive), so its node gets a watcher.
 */
export function clientEndpoints(cluster: ClusterSpec): readonly string[] {
  const hasMember = (host: Host) => host.roles.includes('etcd');
  return masters(cluster).every(hasMember) ? ['https://127.0.0.1:2379'] : etcdHosts(cluster).map(clientUrl);
}
