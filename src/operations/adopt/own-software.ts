/** What the user has set up on a host of a cluster that is adopted: it is described, and never changed. */

import { lines, readSections, sections } from '../../components/host/sections.ts';
import { shellFunctions } from '../../components/shell-program.ts';
import type { Endpoint } from '../../model/cluster-spec.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';

export interface OwnSoftware {
  /** What keeps the endpoint: keepalived, haproxy, kube-vip, … Empty if this host only runs its own apiserver. */
  readonly keepers: readonly string[];
  /** The pod network's configuration, which is the first one by name; undefined: there is none. */
  readonly podNetwork: string | undefined;
  /** The cluster's CA is here without its key. */
  readonly lacksAuthorityKey: boolean;
  /** What its manifest says. Absent: there is none here. */
  readonly apiserver?: { readonly port: number; readonly address: string | undefined };
  /** Programs that trivet runs on control-plane nodes, and that are not there. */
  readonly missingPrograms: readonly string[];
}

/** Static pods of kubeadm. */
const ofKubeadm = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

export function ownSoftware({ address, port }: Pick<Endpoint, 'address' | 'port'>): Fact<OwnSoftware> {
  return {
    name: `own-software ${address}:${port}`,
    argv: sections(
      {
        keepalived: 'systemctl -q is-active keepalived && grep -lsF -- "$1" /etc/keepalived/*.conf',
        listeners: `ss -Htlnp "sport = :$2" | grep -o '"[^"]*"' | tr -d '"' | sort -u`,
        pods: `for file in /etc/kubernetes/manifests/*.y*ml; do grep -lsF -- "$1" "$file"; done`,
        cni: 'ls /etc/cni/net.d/*.conf /etc/cni/net.d/*.conflist | sort',
        apiserver: `${shellFunctions('static-pod.sh')}flags_of kube-apiserver | grep -E '^--(secure-port|advertise-address)=[0-9.]+$'`,
        authority: 'ls /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/ca.key',
        missing: 'for program in curl kubeadm kubectl; do command -v $program > /dev/null || echo $program; done',
      },
      [address, String(port)],
    ),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const pods = lines(section('pods')).map((path) => path.replace(/^.*\/(.*)\.ya?ml$/, '$1'));
      const keepers = [...(section('keepalived') === '' ? [] : ['keepalived']), ...lines(section('listeners')), ...pods];
      const flags = new Map(lines(section('apiserver')).map((flag) => [flag.split('=')[0], flag.split('=')[1]]));
      const apiserver = { port: Number(flags.get('--secure-port') ?? 6443), address: flags.get('--advertise-address') };
      return {
        ...(flags.size === 0 ? {} : { apiserver }),
        keepers: [...new Set(keepers)].filter((name) => !ofKubeadm.includes(name)),
        podNetwork: lines(section('cni'))[0],
        lacksAuthorityKey: section('authority').endsWith('/ca.crt'),
        missingPrograms: lines(section('missing')),
      };
    },
  };
}

export interface Surveyed {
  readonly host: Host;
  /** A text: why the host could not be read. */
  readonly software: OwnSoftware | string;
}
