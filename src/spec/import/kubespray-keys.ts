/** The variables of kubespray for which the cluster file has a key. */

import type { OwnKey } from './foreign-cluster.ts';
import { directoryKey, type Lookup, proxyKey, quotaKey, sizeKey } from './own-keys.ts';
import { isTrue, textOf } from './settings.ts';

export function kubesprayKeys(read: Lookup): readonly OwnKey[] {
  const switches = ['system_reserved', 'kube_reserved'].filter((name) => isTrue(read(name)));
  const reserved = sizeKey(
    'reservedMemory',
    read,
    switches.map((name) => name.replace('_', '_memory_')),
  );
  const isStrict = isTrue(read('kube_pod_security_use_default')) && read('kube_pod_security_default_enforce') === 'restricted';
  return [
    ...proxyKey(read),
    ...oidcKey(read),
    ...(isStrict
      ? [{ settings: ['kube_pod_security_use_default', 'kube_pod_security_default_enforce'], key: 'security', value: 'strict' }]
      : []),
    ...reserved.map((key) => ({ ...key, settings: [...switches, ...key.settings] })),
    ...directoryKey('containerd', read, ['containerd_storage_dir']),
    ...directoryKey('kubelet', read, ['kubelet_root_dir']),
    ...quotaKey(read, 'etcd_quota_backend_bytes'),
  ];
}

function oidcKey(read: Lookup): readonly OwnKey[] {
  const names = {
    issuer: 'kube_oidc_url',
    clientId: 'kube_oidc_client_id',
    usernameClaim: 'kube_oidc_username_claim',
    groupsClaim: 'kube_oidc_groups_claim',
  };
  const given = Object.entries(names).filter(([, name]) => textOf(read(name)) !== undefined);
  const value = Object.fromEntries(given.map(([key, name]) => [key, textOf(read(name))]));
  if (!isTrue(read('kube_oidc_auth')) || value.issuer === undefined || value.clientId === undefined) return [];
  const prefixes = ['kube_oidc_username_prefix', 'kube_oidc_groups_prefix'].filter((name) => read(name) === 'oidc:');
  const remark = prefixes.length === 2 ? undefined : 'Users and groups have the prefix oidc: in your role bindings';
  return [{ settings: ['kube_oidc_auth', ...given.map(([, name]) => name), ...prefixes], key: 'oidc', value, remark }];
}
