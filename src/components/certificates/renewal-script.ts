/** The program that renews certificates: one for the control plane of a host, one for its member of an external etcd. */

import { type Cluster, etcdHosts, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { clientUrl } from '../etcd/etcd-config.ts';
import { etcdctl } from '../etcd/etcd-members.ts';
import { etcdKubeadmPath, etcdPki, issuedClientCertificate, memberAccess } from '../etcd/etcd-paths.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';
import { renewalSchedule } from './renewal-schedule.ts';

export type CertificateSet = 'control-plane' | 'etcd';

export const kubernetesPki = '/etc/kubernetes/pki';

/** kubeadm's configuration for renewals, which must work without the API. */
export const renewalConfigPath = '/etc/trivet/certificates.yaml';

/** Readable by everyone, unlike /var/lib/trivet. */
export const metricsDirectory = '/var/lib/trivet-metrics';

/** In the order of kubeadm's documentation; the apiserver's own comes first. */
export const controlPlaneCertificates = ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client'] as const;
export const stackedEtcdCertificates = ['apiserver-etcd-client', 'etcd/server', 'etcd/peer', 'etcd/healthcheck-client'] as const;
export const kubeconfigs = ['admin.conf', 'super-admin.conf', 'controller-manager.conf', 'scheduler.conf'] as const;

/** A program for sh. */
export function renewalScript(cluster: Cluster, host: Host, set: CertificateSet): string {
  const { renewBelow, urgentBelow } = renewalSchedule(cluster, host);
  return shellProgram('components/certificates/renew-certificates.sh', {
    ...(set === 'etcd' ? etcdMember(cluster, host) : controlPlane(cluster, host)),
    replace_pair: replacePair(),
    renew_below: renewBelow,
    urgent_below: urgentBelow,
    patience: 240,
    // The engine holds it while it runs a command on this host.
    lock: '/run/trivet/machine.lock',
    metrics: `${metricsDirectory}/${set}-certificates.prom`,
  });
}

/** A program for `sh -c`. Arguments: the new pair of key and certificate, and the one that it replaces, both without their endings. */
export function replacePair(): string {
  return shellProgram('components/certificates/replace-pair.sh', {});
}

function controlPlane(cluster: Cluster, host: Host): ShellParameters {
  const stacked = cluster.etcd.name === 'stacked';
  const access = cluster.etcd.access(cluster, host);
  const own = [...controlPlaneCertificates, ...(stacked ? stackedEtcdCertificates : [])];
  return {
    config: renewalConfigPath,
    root: '/etc/kubernetes',
    names: 'all',
    files: words(own.map((name) => `${kubernetesPki}/${name}.crt`), kubeconfigs.map((name) => `/etc/kubernetes/${name}`)), // biome-ignore format: two lists
    authorities: words(['ca', 'front-proxy-ca', ...(stacked ? ['etcd/ca'] : [])].map((name) => `${kubernetesPki}/${name}.crt`)),
    servers: words(
      [`https://${host.internalAddress}:6443/livez=/etc/kubernetes/manifests/kube-apiserver.yaml`],
      stacked ? [`${clientUrl(host)}/health=${kubernetesPki}/etcd/server.crt`] : [],
    ),
    client: stacked ? `${kubernetesPki}/etcd/healthcheck-client` : '',
    apiserver: host.internalAddress,
    readers: 'kube-controller-manager=/etc/kubernetes/controller-manager.conf kube-scheduler=/etc/kubernetes/scheduler.conf',
    peers: words(others(masters(cluster), host).map(({ internalAddress }) => `https://${internalAddress}:6443/readyz`)),
    pair: cluster.etcd.name === 'hosted' ? withoutEnding(access.certFile) : '',
    etcdctl: cluster.etcd.name === 'hosted' ? etcdctl(access) : '',
  };
}

function etcdMember(cluster: Cluster, host: Host): ShellParameters {
  const file = (name: string) => `${etcdPki}/etcd/${name}`;
  return {
    config: etcdKubeadmPath,
    root: etcdPki,
    names: 'etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client',
    files: words([file('server.crt'), file('peer.crt'), file('healthcheck-client.crt'), issuedClientCertificate]),
    authorities: file('ca.crt'),
    servers: `${clientUrl(host)}/health=${file('server.crt')}`,
    client: file('healthcheck-client'),
    apiserver: '',
    readers: '',
    peers: words(others(etcdHosts(cluster), host).map((member) => `${clientUrl(member)}/health`)),
    pair: withoutEnding(issuedClientCertificate),
    etcdctl: etcdctl(memberAccess([clientUrl(host)])),
  };
}

function others(hosts: readonly Host[], host: Host): readonly Host[] {
  return hosts.filter((other) => other !== host);
}

function withoutEnding(certificate: string): string {
  return certificate.replace(/\.crt$/, '');
}

function words(...lists: readonly (readonly string[])[]): string {
  return lists.flat().join(' ');
}
