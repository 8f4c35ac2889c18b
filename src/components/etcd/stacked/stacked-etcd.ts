/** Stacked etcd: a member beside every apiserver, managed by kubeadm. */

import { type Cluster, masters } from '../../../model/cluster.ts';
import type { EtcdTopology } from '../../../model/etcd-topology.ts';
import { etcdImageTag } from '../../../versions/versions.ts';
import { quotaBytes } from '../etcd-config.ts';
import { etcdTiming } from '../etcd-timing.ts';
import { gateSteps } from '../gate-steps.ts';
import { watchSteps } from '../watch-steps.ts';

export const stackedEtcd: EtcdTopology = {
  name: 'stacked',
  summary: 'an etcd member on every control-plane node, as a static pod from kubeadm',
  kubeadmEtcd: (cluster) => ({ local: { dataDir: '/var/lib/etcd', ...imageTag(cluster), ...extraArgs(cluster) } }),
  members: (cluster) => masters(cluster).length,
  // Not with the member's own certificate: other members refuse it if it does not name the address that the kernel calls them from.
  access: () => ({
    endpoints: ['https://127.0.0.1:2379'],
    caFile: '/etc/kubernetes/pki/etcd/ca.crt',
    certFile: '/etc/kubernetes/pki/etcd/healthcheck-client.crt',
    keyFile: '/etc/kubernetes/pki/etcd/healthcheck-client.key',
  }),
  hosts: (cluster, part) => (part === 'access' ? masters(cluster) : []),
  plan: async ({ cluster, host }) => [...watchSteps(host, masters(cluster), 'member'), ...gateSteps(host, masters(cluster))],
};

/** The bundle has one etcd, which may be newer than kubeadm's default. */
function imageTag({ openBundle }: Cluster) {
  return openBundle === undefined ? {} : { imageTag: etcdImageTag(openBundle.manifest.etcdVersion) };
}

function extraArgs(cluster: Cluster) {
  const { etcdOptions: options } = cluster;
  const hasQuota = options.kind === 'stacked' && options.quota !== undefined;
  const args = { ...etcdTiming(cluster.profile), ...(hasQuota ? { 'quota-backend-bytes': String(quotaBytes(cluster)) } : {}) };
  const list = Object.entries(args).map(([name, value]) => ({ name, value }));
  return list.length === 0 ? {} : { extraArgs: list };
}
