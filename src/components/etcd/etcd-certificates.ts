/** Creates the certificates of an external etcd with kubeadm, as in kubeadm's guide. */

import { stringify } from 'yaml';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import { etcdDataDirectory, etcdKubeadmPath, etcdPki, etcdUser, issuedClientCertificate, issuedClientKey } from './etcd-paths.ts';

/** Configuration for `kubeadm init phase certs etcd-…`, with the validity and key algorithm that the user has chosen. */
export function etcdCertificateDocuments(cluster: ClusterSpec, host: Host): string {
  const names = [host.name, host.internalAddress];
  const init: JsonObject = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'InitConfiguration',
    nodeRegistration: { name: host.name, criSocket: 'unix:///run/containerd/containerd.sock' },
    localAPIEndpoint: { advertiseAddress: host.internalAddress },
  };
  const userSettings = Object.entries(cluster.kubernetes.kubeadm.cluster).filter(([key]) => userKeys.includes(key));
  const certificates: JsonObject = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    clusterName: cluster.name,
    kubernetesVersion: cluster.kubernetes.version,
    certificatesDir: etcdPki,
    etcd: { local: { dataDir: etcdDataDirectory, serverCertSANs: names, peerCertSANs: [...names] } },
    ...Object.fromEntries(userSettings),
  };
  return [init, certificates].map((document) => stringify(document, yamlStyle)).join('---\n');
}

const userKeys = ['certificateValidityPeriod', 'caCertificateValidityPeriod', 'encryptionAlgorithm'];

/** Removes a key without a certificate, which a killed run leaves behind and kubeadm refuses. */
const kubeadm = (phase: string, file: string) =>
  `[ -s ${file}.crt ] || rm -f ${file}.key ${file}.crt\nkubeadm init phase certs ${phase} --config ${etcdKubeadmPath}`;

const authority = `${etcdPki}/etcd/ca`;

export const createAuthorityScript = `
umask 022
${kubeadm('etcd-ca', authority)}
sync ${authority}.crt ${authority}.key
`;

export const hasAuthority = `test -s ${authority}.crt && test -s ${authority}.key`;

const leaf = (name: string) => `${etcdPki}/etcd/${name}`;

/** The health check's certificate comes last: if it exists, all the others do, with the right owner. */
export function createCertificatesScript(forClients: boolean): string {
  return `
umask 022
${kubeadm('etcd-server', leaf('server'))}
${kubeadm('etcd-peer', leaf('peer'))}
${forClients ? kubeadm('apiserver-etcd-client', `${etcdPki}/apiserver-etcd-client`) : ''}
chmod 755 ${etcdPki} ${etcdPki}/etcd
chown ${etcdUser}:${etcdUser} ${leaf('server')}.key ${leaf('peer')}.key
${kubeadm('etcd-healthcheck-client', leaf('healthcheck-client'))}
sync ${etcdPki}/etcd/*
`;
}

export function hasCertificates(forClients: boolean): string {
  const files = ['server', 'peer', 'healthcheck-client'].flatMap((name) => [`${leaf(name)}.crt`, `${leaf(name)}.key`]);
  return [...files, ...(forClients ? [issuedClientCertificate, issuedClientKey] : [])].map((path) => `test -s ${path}`).join(' && ');
}
