/** Describes a cluster that is adopted: what there is, who keeps it, and what to know. */

import { masters } from '../model/cluster.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { fieldsOf, listOf } from '../model/json.ts';
import type { Surveyed } from '../operations/adopt/own-software.ts';
import type { AdoptReport } from '../operations/adopt/survey-cluster.ts';

export function adoptText(report: AdoptReport): string {
  const { spec, hosts } = report;
  const width = Math.max(...hosts.map(({ host }) => host.name.length));
  const rows = hosts.map(({ host, software }) => {
    const reason = typeof software === 'string' ? `  not read: ${software}` : '';
    return `  ${host.name.padEnd(width)}  ${host.address.padEnd(15)}  ${host.roles.join(', ')}${reason}\n`;
  });
  const notes = notesOf(report).map((note) => `  ${note}\n`);
  return `${spec.name}: Kubernetes ${spec.kubernetes.version}, created by kubeadm\n${rows.join('')}
endpoint     ${endpointLine(report)}
etcd         ${spec.etcdOptions.kind === 'foreign' ? `your own, at ${spec.etcdOptions.endpoints.join(', ')}` : 'on the control-plane nodes'}
pod network  your own${podNetworkOf(hosts)}
${notes.length === 0 ? '' : `\nto know:\n${notes.join('')}`}`;
}

export function endpointLine({ spec, hosts }: Pick<AdoptReport, 'spec' | 'hosts'>): string {
  const { domain, address, port } = spec.endpoint;
  const url = `https://${domain}:${port}${domain === address ? '' : ` (${address})`}`;
  const on = new Map<string, string[]>();
  for (const { host, software } of hosts) {
    if (typeof software === 'string') continue;
    for (const keeper of software.keepers) on.set(keeper, [...(on.get(keeper) ?? []), host.name]);
  }
  const owner = spec.hosts.find(({ internalAddress }) => internalAddress === address);
  if (on.size > 0) return `${url}, kept by your own ${[...on].map(([keeper, names]) => `${keeper} on ${names.join(', ')}`).join(' and ')}`;
  if (owner === undefined) return `${url}, kept by a load balancer outside these hosts`;
  return `${url}, the address of ${owner.name}: without that host, clients cannot reach the API. trivet endpoint move changes this`;
}

/** What the user may have to do. */
function notesOf({ spec, left, hosts }: AdoptReport): readonly string[] {
  const read = hosts.flatMap(({ host, software }) => (typeof software === 'string' ? [] : [{ name: host.name, ...software }]));
  const control = masters(spec).map(({ name }) => name);
  const unread = hosts.filter(({ software }) => typeof software === 'string').map(({ host }) => host.name);
  const keyless = read.filter(({ lacksAuthorityKey, name }) => lacksAuthorityKey && control.includes(name)).map(({ name }) => name);
  const volumes = mountedFiles(spec);
  return [
    ...(unread.length === 0
      ? []
      : [`${unread.join(', ')}: correct address and ssh in the file, if the host runs; the address is that of its node`]),
    ...read
      .filter(({ name, missingPrograms }) => control.includes(name) && missingPrograms.length > 0)
      .map(({ name, missingPrograms }) => `${name}: install ${missingPrograms.join(' and ')}, which trivet runs there`),
    ...(keyless.length === 0
      ? []
      : [
          `${keyless.join(', ')}: ca.key is not there, so trivet can neither renew certificates nor join control-plane nodes (docs/certificates.md)`,
        ]),
    ...(spec.endpoint.address.startsWith('127.')
      ? [
          `each node that joins needs your load balancer at ${spec.endpoint.address} first; trivet endpoint move --to local-care replaces it`,
        ]
      : []),
    ...(left.length === 0 ? [] : [`the file cannot express everything: trivet up would set ${left.join(', ')}`]),
    ...(volumes.length === 0 ? [] : [`new control-plane nodes need these files before they join: ${volumes.join(', ')}`]),
    ...etcdFiles(spec),
  ];
}

function podNetworkOf(hosts: readonly Surveyed[]): string {
  const [first] = hosts.flatMap(({ software }) => (typeof software === 'string' ? [] : (software.podNetwork ?? [])));
  return first === undefined ? '' : ` (${first.slice(first.lastIndexOf('/') + 1)})`;
}

/** Files on the control-plane nodes that its pods mount, such as an audit policy. */
function mountedFiles({ kubernetes: { kubeadm } }: ClusterSpec): readonly string[] {
  const lists = ['apiServer', 'controllerManager', 'scheduler'].map((component) => fieldsOf(kubeadm.cluster[component]).extraVolumes);
  const paths = lists.flatMap((list) => listOf(list).map((volume) => String(fieldsOf(volume).hostPath)));
  return [...new Set(paths)];
}

function etcdFiles({ etcdOptions: etcd, hosts }: ClusterSpec): readonly string[] {
  const master = hosts.find(({ roles }) => roles.includes('master'));
  if (etcd.kind !== 'foreign' || etcd.onHosts === undefined || master === undefined) return [];
  const { onHosts } = etcd;
  const copies = (['caFile', 'certFile', 'keyFile'] as const).map(
    (key) => `scp ${master.ssh.user}@${master.address}:${onHosts[key]} ${etcd[key]}`,
  );
  return ['copy the certificates of etcd to this computer, before trivet plan:', ...copies.map((copy) => `  ${copy}`)];
}
