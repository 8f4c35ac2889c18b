/** What a security level adds to kubeadm's configuration. The user's own arguments win. */

import type { Cluster } from '../../../model/cluster.ts';
import { argumentOf } from '../../../model/component-argument.ts';
import type { JsonObject } from '../../../model/json.ts';
import { asList, asObject } from '../../apply-difference.ts';
import { keysPath } from './key-file.ts';
import { policiesOf } from './level.ts';
import { authenticationPath } from './oidc.ts';

export const auditDirectory = '/var/log/trivet-audit';

const ownArgument = ({ kubernetes }: Cluster, name: string): unknown => argumentOf(kubernetes.kubeadm.cluster.apiServer, name);

export function hasOwnEncryption(cluster: Cluster): boolean {
  return (ownArgument(cluster, 'encryption-provider-config') ?? keysPath) !== keysPath;
}

export function usesKeys(cluster: Cluster): boolean {
  return (cluster.security !== 'none' || cluster.encrypts === true) && !hasOwnEncryption(cluster);
}

export function verifiesKubelets({ security, kubernetes: { kubeadm } }: Cluster): boolean {
  // The approver would not know the addresses that such a kubelet asks for.
  const hasOtherAddresses = /"(node-ip|cloud-provider)"/.test(JSON.stringify([kubeadm.init, kubeadm.join]));
  return security !== 'none' && !hasOtherAddresses && kubeadm.kubelet.serverTLSBootstrap !== false && !kubeadm.kubelet.tlsCertFile;
}

export function securityArguments(cluster: Cluster): Readonly<Record<string, string>> {
  const { security = 'standard' } = cluster;
  const has = (name: string): boolean => ownArgument(cluster, name) !== undefined;
  const audits = security !== 'none' && !(has('audit-policy-file') && (has('audit-log-path') || has('audit-webhook-config-file')));
  const all = {
    ...(usesKeys(cluster) && { 'encryption-provider-config': keysPath, 'encryption-provider-config-automatic-reload': 'true' }),
    ...(security !== 'none' && { profiling: 'false', 'admission-control-config-file': `${policiesOf(security)}/admission.yaml` }),
    ...(audits && {
      'audit-policy-file': `${policiesOf(security)}/audit.yaml`,
      'audit-log-path': `${auditDirectory}/audit.log`,
      'audit-log-maxsize': '100',
      'audit-log-maxbackup': '10',
      'audit-log-maxage': '30',
      'audit-log-compress': 'true',
    }),
    ...(verifiesKubelets(cluster) && { 'kubelet-certificate-authority': '/etc/kubernetes/pki/ca.crt' }),
    ...(security === 'strict' && { 'service-account-extend-token-expiration': 'false' }),
    ...(cluster.oidc && { 'authentication-config': authenticationPath(cluster) }),
  };
  return Object.fromEntries(Object.entries(all).filter(([name]) => !has(name)));
}

/** `settings`: with those of the user, whose empty list must not remove the keys of the Secrets. */
export function secured(cluster: Cluster, settings: JsonObject): JsonObject {
  const { security = 'standard' } = cluster;
  const values = securityArguments(cluster);
  const apiServer = adding(
    asObject(settings.apiServer),
    'extraArgs',
    Object.entries(values).map(([name, value]) => ({ name, value })),
  );
  if (security === 'none') return { ...settings, apiServer };
  const policies = {
    name: 'trivet-policies',
    hostPath: policiesOf(security),
    mountPath: policiesOf(security),
    readOnly: true,
    pathType: 'Directory',
  };
  const log = { name: 'trivet-audit', hostPath: auditDirectory, mountPath: auditDirectory, pathType: 'DirectoryOrCreate' };
  const unprofiled = (name: string): JsonObject => adding(asObject(settings[name]), 'extraArgs', [{ name: 'profiling', value: 'false' }]);
  return {
    ...settings,
    apiServer: adding(
      apiServer,
      'extraVolumes',
      String(argumentOf(apiServer, 'audit-log-path')).startsWith(`${auditDirectory}/`) ? [policies, log] : [policies],
    ),
    controllerManager: unprofiled('controllerManager'),
    scheduler: unprofiled('scheduler'),
  };
}

function adding(component: JsonObject, list: string, items: readonly JsonObject[]): JsonObject {
  const present = asList(component[list]);
  return { ...component, [list]: [...present, ...items.filter(({ name }) => !present.some((one) => asObject(one).name === name))] };
}
