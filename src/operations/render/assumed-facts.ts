/** Facts that `render --offline` assumes: a fresh host, as before the first `trivet up`. */

import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { RunResult } from '../../model/connection.ts';
import type { Host } from '../../model/host.ts';

/** Placeholders in the format of the secrets; shown as «secret». */
const token = '000000.0000000000000000';
const key = '0'.repeat(64);

/** Facts about the host itself, not about the progress of the installation, by the first word of their names. */
const hostFacts: Readonly<Record<string, (host: Host, argument: string) => string>> = {
  surroundings: () => 'cgroup v2, no container, AppArmor enabled',
  'host-capacity': () => '8 GiB of memory',
  'installed-tools': () => 'no programs are installed yet',
  'interface-for': ({ interface: named }, address) => `${address} is on its interface ${named ?? 'eth0'}`,
  'keepalived-instances': () => 'no keepalived uses the address yet',
  'vrrp-seen': () => 'there is no other VRRP router, so the router id is the last number of the address',
};

/** Describes what is assumed instead of a fact about the host; undefined for other facts. */
export function assumption(host: Host, factName: string): string | undefined {
  const [kind = '', argument = ''] = factName.split(' ');
  return hostFacts[kind]?.(host, argument);
}

/** `joining`: the rendered host joins, so the first control-plane node exists already. */
export function assumeResult(cluster: ClusterSpec, host: Host, factName: string, joining: boolean): RunResult | undefined {
  const [kind = '', argument = ''] = factName.split(' ');
  const first = cluster.hosts.find((candidate) => candidate.roles.includes('master'));
  switch (kind) {
    case 'surroundings':
      return output('cgroup2fs\nnone\nY\n');
    case 'host-capacity':
      return output('\n==section memory\nMemTotal: 8388608 kB\n');
    case 'apiserver-manifest-text':
      return output(joining && host === first ? '/etc/kubernetes/trivet-standard' : '');
    case 'processor':
      return output('x86_64');
    case 'reservation-patch':
      return output('memory');
    case 'interface-for':
      return output(`\n==section routes\nIface\n${host.interface ?? 'eth0'} ${networkOf(argument)} 00000000 0001 0 0 0 00FFFFFF 0 0 0\n`);
    case 'vrrp-seen':
      return output('listened\n');
    case 'kubernetes-state':
      return output(joining && host === first ? '/var/lib/trivet/completed\n/etc/kubernetes/pki/ca.crt\n' : '');
    // A hosted etcd is created before the first control-plane node.
    case 'etcd-member-state':
      return output('\n==section data\nmember\n');
    case 'cluster-nodes':
    case 'api-list':
      return output('==list listed\n');
    case 'join-token':
      return output(`${token}\n`);
    case 'certificate-key':
      return output(`${key}\n`);
    case 'cluster-ca':
      return output('-----BEGIN CERTIFICATE-----\n(the cluster’s CA, made by kubeadm init)\n-----END CERTIFICATE-----\n');
    default:
      return undefined;
  }
}

/** The text with «secret» in place of the placeholders; undefined when it has none. */
export function withoutSecrets(text: string): string | undefined {
  const shown = text.replaceAll(token, '«secret»').replaceAll(key, '«secret»');
  return shown === text ? undefined : shown;
}

function output(stdout: string): RunResult {
  return { code: 0, stdout, stderr: '' };
}

/** The /24 of an address as /proc/net/route writes it: little-endian. */
function networkOf(address: string): string {
  const [a, b, c] = address.split('.').map((part) => Number(part).toString(16).toUpperCase().padStart(2, '0'));
  return `00${c}${b}${a}`;
}
