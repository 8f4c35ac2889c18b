/** By the numbers of the CIS Kubernetes Benchmark 1.12. A pattern matches the values that pass; an absent one is empty. */

const [set, unset, yes, no, notFalse, notTrue] = [/./, /^$/, /^true$/, /^false$/, /^(?!false)/, /^(?!true)/];
const without = (word: string): RegExp => new RegExp(`^(?!.*${word})`);
const loopback = /^(127\.0\.0\.1|::1)$/;

export const flagRules: Readonly<Record<string, readonly (readonly [id: string, flag: string, passes: RegExp])[]>> = {
  'kube-apiserver': [
    ['1.2.2', 'token-auth-file', unset],
    ['1.2.4', 'kubelet-client-certificate', set],
    ['1.2.5', 'kubelet-certificate-authority', set],
    ['1.2.6 to 1.2.8', 'authorization-mode', /^(?!.*AlwaysAllow)(?=.*Node).*RBAC/],
    ['1.2.10, 1.2.14', 'enable-admission-plugins', /^(?!.*AlwaysAdmit).*NodeRestriction/],
    ['1.2.12, 1.2.13', 'disable-admission-plugins', without('(ServiceAccount|NamespaceLifecycle)')],
    ['1.2.15', 'profiling', no],
    ['1.2.16', 'audit-log-path', set],
    ['1.2.17', 'audit-log-maxage', /^([3-9]\d|\d{3,})$/],
    ['1.2.18', 'audit-log-maxbackup', /^\d{2,}$/],
    ['1.2.19', 'audit-log-maxsize', /^\d{3,}$/],
    ['1.2.21', 'service-account-lookup', notFalse],
    ['1.2.22', 'service-account-key-file', set],
    ['1.2.23', 'etcd-certfile', set],
    ['1.2.24', 'tls-cert-file', set],
    ['1.2.25', 'client-ca-file', set],
    ['1.2.26', 'etcd-cafile', set],
    ['1.2.27', 'encryption-provider-config', set],
    ['1.2.30', 'service-account-extend-token-expiration', no],
    ['3.2.1', 'audit-policy-file', set],
  ],
  'kube-controller-manager': [
    ['1.3.2', 'profiling', no],
    ['1.3.3', 'use-service-account-credentials', yes],
    ['1.3.4', 'service-account-private-key-file', set],
    ['1.3.5', 'root-ca-file', set],
    ['1.3.6', 'feature-gates', without('RotateKubeletServerCertificate=false')],
    ['1.3.7', 'bind-address', loopback],
  ],
  'kube-scheduler': [
    ['1.4.1', 'profiling', no],
    ['1.4.2', 'bind-address', loopback],
  ],
  etcd: [
    ['2.1', 'cert-file', set],
    ['2.2', 'client-cert-auth', yes],
    ['2.3', 'auto-tls', notTrue],
    ['2.4', 'peer-cert-file', set],
    ['2.5', 'peer-client-cert-auth', yes],
    ['2.6', 'peer-auto-tls', notTrue],
  ],
};

export const kubeletRules: readonly (readonly [id: string, flag: string, passes: RegExp, field: string])[] = [
  ['4.2.1', 'anonymous-auth', no, 'authentication.anonymous.enabled'],
  ['4.2.2', 'authorization-mode', /^Webhook$/, 'authorization.mode'],
  ['4.2.3', 'client-ca-file', set, 'authentication.x509.clientCAFile'],
  ['4.2.4', 'read-only-port', /^0?$/, 'readOnlyPort'],
  ['4.2.6', 'make-iptables-util-chains', notFalse, 'makeIPTablesUtilChains'],
  ['4.2.10', 'rotate-certificates', notFalse, 'rotateCertificates'],
];

/** The first pattern that matches `KIND PATH`, as settings.sh prints them. */
export const fileRules: readonly (readonly [path: RegExp, ofMode: string, ofOwner: string])[] = [
  [/^data /, '1.1.11', '1.1.12'],
  [/^unit /, '4.1.1', '4.1.2'],
  [/^config /, '4.1.9', '4.1.10'],
  [/apiserver\.yaml$/, '1.1.1', '1.1.2'],
  [/manager\.yaml$/, '1.1.3', '1.1.4'],
  [/scheduler\.yaml$/, '1.1.5', '1.1.6'],
  [/etcd\.yaml$/, '1.1.7', '1.1.8'],
  [/admin\.conf$/, '1.1.13', '1.1.14'],
  [/scheduler\.conf$/, '1.1.15', '1.1.16'],
  [/manager\.conf$/, '1.1.17', '1.1.18'],
  [/kubelet\.conf$/, '4.1.5', '4.1.6'],
  [/(\.key|keys\.yaml)$/, '1.1.21', '1.1.19'],
  [/\/pki\b/, '', '1.1.19'],
];

/** The lowest one that satisfies a rule which kubeadm alone fails. */
export function levelOf(id: string): 'standard' | 'strict' | undefined {
  if (['1.1.12', '1.2.30', '5.2.1'].includes(id)) return 'strict';
  return /^(1\.1\.11|1\.2\.(5|1[5-9]|27)|1\.3\.2|1\.4\.1|3\.2\.1|4\.1\.[19])$/.test(id) ? 'standard' : undefined;
}
