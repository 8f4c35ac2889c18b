/** Chooses the arguments of the control plane that work in the new cluster: with any other, a component would not start. */

import { record } from '../record.ts';
import type { Note } from './foreign-cluster.ts';
import { hasPlaceholder } from './settings.ts';

interface Argument {
  readonly name: string;
  readonly value: string;
}

/** Kubernetes 1.34 and newer do not know these. */
const removedFlags = [
  ...['address', 'port', 'insecure-port', 'insecure-bind-address', 'enable-swagger-ui', 'kubelet-https', 'service-account-api-audiences'],
  ...['pod-eviction-timeout', 'experimental-cluster-signing-duration', 'deleting-pods-qps', 'enable-taint-manager'],
  ...['horizontal-pod-autoscaler-use-rest-clients', 'logtostderr', 'alsologtostderr', 'log-file-max-size'],
];

/** Admission plugins that were removed, or that need a file. */
const riskyPlugins =
  /\b(PodSecurityPolicy|PodPreset|Initializers|SecurityContextDeny|PersistentVolumeLabel|ImagePolicyWebhook|EventRateLimit)\b/;

/** Why an argument is left out; the first reason that fits counts. PLACE stands for its list in the cluster file. */
const reasons: readonly (readonly [applies: (argument: Argument) => boolean, text: string])[] = [
  [({ name }) => removedFlags.includes(name), 'left out: Kubernetes no longer has it'],
  [
    ({ name }) => name === 'oidc-ca-file',
    'left out, as they need a file on the hosts: name the provider in spec.oidc, with the text of that file as spec.oidc.certificate',
  ],
  [
    ({ name }) => /^audit-(?!log-(max|compress|format))|^encryption-provider-/.test(name),
    'left out: at the default level of spec.security, trivet encrypts Secrets and keeps an audit log. For your own files, see examples/audit-and-encryption.yaml',
  ],
  [
    ({ name }) => name === 'admission-control-config-file',
    'left out: spec.security configures Pod Security. For your own file, name it in spec.kubernetes.files, and the argument in PLACE',
  ],
  [
    ({ name, value }) =>
      value.startsWith('/') || /(-file|(?<!^runtime-)config)$/.test(name) || (name === 'authorization-mode' && /Webhook|ABAC/.test(value)),
    'needs files on the hosts: name them in spec.kubernetes.files, and the arguments in PLACE, as in examples/audit-and-encryption.yaml',
  ],
  [
    ({ name, value }) =>
      name === 'feature-gates' ||
      name === 'runtime-config' ||
      (/^(enable|disable)-admission-plugins$/.test(name) && riskyPlugins.test(value)),
    'check that this version of Kubernetes has them, then add them to PLACE',
  ],
  [
    ({ name, value }) => /(secret|password|token)$/i.test(name) || /:\/\/[^/@]+:[^/@]*@/.test(value),
    'secrets are not copied: add them to PLACE',
  ],
  [
    ({ name, value }) => name.endsWith('-ipv6') || (name === 'node-cidr-mask-size' && Number(value) > 32),
    'left out: trivet supports IPv4 only',
  ],
  [
    ({ name }) => ['service-cluster-ip-range', 'cluster-cidr', 'allocate-node-cidrs'].includes(name),
    'left out: trivet sets it from spec.network',
  ],
  [
    ({ name, value }) =>
      ['advertise-address', 'secure-port', 'etcd-servers', 'etcd-servers-overrides'].includes(name) ||
      (name === 'bind-address' && !['0.0.0.0', '127.0.0.1', '::'].includes(value)),
    'left out: trivet sets the addresses and ports of each host itself',
  ],
  [({ name, value }) => name === 'enable-bootstrap-token-auth' && value === 'false', 'left out: nodes join with bootstrap tokens'],
  [({ name }) => name.startsWith('cloud-'), 'left out: trivet sets up no cloud provider'],
  [({ value }) => hasPlaceholder(value), 'left out: replace the placeholders, then add them to PLACE'],
];

/** Returns the items ({name, value}) that stay, and adds a note for the others. Secrets go too, as others can read the new file. */
export function safeArguments(component: string, items: readonly unknown[], notes: Note[]): readonly unknown[] {
  const parts = items.map((item) => ({ name: String(record(item).name).replace(/^--/, ''), value: String(record(item).value ?? '') }));
  const given = parts.filter(({ name, value }) => name !== 'feature-gates' || value !== '');
  // With only a part of the OIDC arguments, the apiserver does not start, or trusts other tokens.
  const together = (part: Argument) => (part.name.startsWith('oidc-') ? given.filter(({ name }) => name.startsWith('oidc-')) : [part]);
  const groups = Map.groupBy(given, (part) => reasons.find(([applies]) => together(part).some(applies))?.[1]);
  const place = `spec.kubernetes.kubeadm.clusterConfiguration.${component}.extraArgs`;
  for (const [text, group] of groups) {
    if (text !== undefined) notes.push({ settings: group.map(({ name }) => `${component} ${name}`), text: text.replace('PLACE', place) });
  }
  return groups.get(undefined) ?? [];
}
