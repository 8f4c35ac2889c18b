/** Configuration file of an external etcd member. */

import { stringify } from 'yaml';
import { etcdHosts } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf, listOf } from '../../model/json.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import { etcdDataDirectory, etcdPki } from './etcd-paths.ts';
import { etcdTiming } from './etcd-timing.ts';

/**
 * `founders`: by default all members of the cluster file. etcd reads `initial-…` only at a member's first start, and with the state `new` it
 * refuses to start a known member that has lost its data. Never add `unsafe-no-fsync`: a power loss would corrupt the member.
 */
export function etcdConfig(cluster: ClusterSpec, host: Host, founders = initialCluster(etcdHosts(cluster))): string {
  const address = host.internalAddress;
  const timing = Object.entries(etcdTiming(cluster.profile)).map(([name, value]) => [name, Number(value)] as const);
  const quota = quotaBytes(cluster);
  const tls = (name: string) => ({
    'cert-file': `${etcdPki}/etcd/${name}.crt`,
    'key-file': `${etcdPki}/etcd/${name}.key`,
    'trusted-ca-file': `${etcdPki}/etcd/ca.crt`,
    'client-cert-auth': true,
  });
  const config = {
    name: host.name,
    'data-dir': etcdDataDirectory,
    'listen-peer-urls': `https://${address}:2380`,
    'initial-advertise-peer-urls': `https://${address}:2380`,
    'listen-client-urls': `https://${address}:2379,https://127.0.0.1:2379`,
    'advertise-client-urls': clientUrl(host),
    'initial-cluster': founders,
    'initial-cluster-state': 'new',
    'initial-cluster-token': cluster.name,
    'strict-reconfig-check': true,
    'client-transport-security': tls('server'),
    'peer-transport-security': tls('peer'),
    // As kubeadm configures its members: progress notifications keep the apiserver's cache fresh. 5 s in nanoseconds.
    'watch-progress-notify-interval': 5_000_000_000,
    'feature-gates': 'InitialCorruptCheck=true',
    'log-outputs': ['stderr'],
    ...Object.fromEntries(timing),
    ...(quota === undefined ? {} : { 'quota-backend-bytes': quota }),
  };
  return `# Written by trivet.\n${stringify(config, yamlStyle)}`;
}

/** As the cluster file sets it. An argument for kubeadm counts first, as in the manifest. */
export function quotaBytes({ etcdOptions, kubernetes }: ClusterSpec): number | undefined {
  if (etcdOptions.kind === 'foreign') return undefined;
  const { extraArgs } = fieldsOf(fieldsOf(kubernetes.kubeadm.cluster.etcd).local);
  const argument = listOf(extraArgs)
    .map(fieldsOf)
    .findLast(({ name }) => name === 'quota-backend-bytes');
  const { quota } = etcdOptions;
  if (etcdOptions.kind === 'stacked' && Number(argument?.value) > 0) return Number(argument?.value);
  return quota === undefined ? undefined : Number.parseInt(quota, 10) * 1024 ** (quota.endsWith('Gi') ? 3 : 2);
}

/** The members in the cluster file's order: `e1=https://192.0.2.31:2380,…` */
export function initialCluster(hosts: readonly Host[]): string {
  return hosts.map((host) => `${host.name}=https://${host.internalAddress}:2380`).join(',');
}

export function clientUrl(host: Host): string {
  return `https://${host.internalAddress}:2379`;
}
