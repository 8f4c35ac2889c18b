/** Paths of an external etcd, outside kubeadm's directories: kubeadm reset and its checks would treat the files as its own. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import { undoUser } from '../undo.ts';

/** The system user that members run as. */
export const etcdUser = 'trivet-etcd';

export const undoEtcdUser = undoUser(etcdUser);

export const etcdUnit = 'trivet-etcd.service';

/** Not /var/lib/etcd, which kubeadm reserves for a stacked member. */
export const etcdDataDirectory = '/var/lib/trivet-etcd';

export const etcdConfigPath = '/etc/trivet/etcd/etcd.yaml';

/** kubeadm's configuration for the certificates. */
export const etcdKubeadmPath = '/etc/trivet/etcd/kubeadm.yaml';

/** kubeadm's certificatesDir; it writes etcd's certificates to the subdirectory etcd. */
export const etcdPki = '/etc/trivet/pki';

/** The process of the member on this host, as the repairs have last seen it. */
export const etcdPidFile = '/run/trivet/etcd.pid';

/** The apiservers' client certificate, where kubeadm writes it. */
export const issuedClientCertificate = `${etcdPki}/apiserver-etcd-client.crt`;
export const issuedClientKey = `${etcdPki}/apiserver-etcd-client.key`;

/** On control-plane nodes. A separate directory, because kubeadm mounts all of it into the apiserver's pod. */
export const etcdClientDirectory = '/etc/trivet/etcd-client';

/** How apiservers reach an external etcd. */
export function clientAccess(endpoints: readonly string[]): EtcdAccess {
  return {
    endpoints,
    caFile: `${etcdClientDirectory}/ca.crt`,
    certFile: `${etcdClientDirectory}/client.crt`,
    keyFile: `${etcdClientDirectory}/client.key`,
  };
}

/** How a host with a member reaches etcd. */
export function memberAccess(endpoints: readonly string[]): EtcdAccess {
  return {
    endpoints,
    caFile: `${etcdPki}/etcd/ca.crt`,
    certFile: `${etcdPki}/etcd/healthcheck-client.crt`,
    keyFile: `${etcdPki}/etcd/healthcheck-client.key`,
  };
}

/** The parameters by which shell programs connect to etcd. */
export function accessParameters({ endpoints, caFile, certFile, keyFile }: EtcdAccess) {
  return { endpoints: endpoints.join(), ca: caFile, cert: certFile, key: keyFile };
}
