/** The identity of a host: operating system, names, IDs, and which programs that Kubernetes needs are installed. */

import type { Fact } from '../../model/fact.ts';
import { lines, readSections, sections } from './sections.ts';

export interface HostIdentity {
  readonly hostname: string;
  /** '' where there is none. */
  readonly machineId: string;
  /** Of the firmware; '' where there is none. Containers share their host's. */
  readonly productUuid: string;
  readonly insideContainer: boolean;
  /** /etc/os-release: debian, 13, trixie and `Debian GNU/Linux 13 (trixie)`. */
  readonly os: { readonly id: string; readonly version: string; readonly codename: string; readonly pretty: string };
  /** As bundles name it; undefined for unsupported ones. */
  readonly architecture: 'amd64' | 'arm64' | undefined;
  readonly kernelMachine: string;
  /** Name of process 1. */
  readonly init: string;
  /** Those on the PATH, without the private root: containerd, keepalived and so on. nginx-stream is nginx's module for TCP, cni-plugins are those of pod networks. */
  readonly programs: ReadonlySet<string>;
  /** Version of the installed containerd, as 1.7.24~ds1; undefined without one. */
  readonly containerd: string | undefined;
}

const programs = [
  ...['containerd', 'runc', 'kubelet', 'kubeadm', 'kubectl', 'etcd', 'etcdctl', 'ip', 'conntrack', 'iptables'],
  ...['keepalived', 'haproxy', 'nginx', 'ipvsadm', 'nft', 'curl', 'socat', 'openssl'],
];

export const hostIdentity: Fact<HostIdentity> = {
  name: 'host-identity',
  argv: sections({
    hostname: 'cat /proc/sys/kernel/hostname',
    'machine-id': 'cat /etc/machine-id',
    'product-uuid': 'cat /sys/class/dmi/id/product_uuid',
    container: 'cat /run/systemd/container; test -e /.dockerenv && echo docker',
    'os-release': 'cat /etc/os-release',
    machine: 'uname -m',
    init: 'cat /proc/1/comm',
    containerd: 'PATH="$PATH:/usr/local/bin:/usr/sbin"; containerd --version',
    programs: `PATH="\${PATH#/opt/trivet/tools/bin:}:/usr/local/bin:/usr/local/sbin:/usr/sbin:/sbin"; for program in ${programs.join(' ')}; do command -v $program > /dev/null && { [ ! /usr/local/bin/$program -ef /opt/trivet/tools/libexec/host-first ] || [ -x /usr/sbin/$program ] || [ -x /usr/bin/$program ]; } && echo $program; done; ls /usr/lib*/nginx/modules/ngx_stream_module.so > /dev/null && echo nginx-stream
ls /usr/lib/cni/bridge /usr/libexec/cni/bridge /opt/cni/bin/bridge | grep -q . && echo cni-plugins`,
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const release = osRelease(section('os-release'));
    return {
      hostname: section('hostname'),
      machineId: section('machine-id'),
      productUuid: section('product-uuid').toLowerCase(),
      insideContainer: section('container') !== '',
      os: {
        id: release.get('ID') ?? '',
        version: release.get('VERSION_ID') ?? '',
        codename: release.get('VERSION_CODENAME') ?? '',
        pretty: release.get('PRETTY_NAME') ?? '',
      },
      architecture: { x86_64: 'amd64' as const, aarch64: 'arm64' as const, arm64: 'arm64' as const }[section('machine')],
      kernelMachine: section('machine'),
      init: section('init'),
      programs: new Set(lines(section('programs'))),
      containerd: /^containerd \S+ v?(\d\S*)/m.exec(section('containerd'))?.[1],
    };
  },
};

function osRelease(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const line of lines(text)) {
    const [, key, value] = /^([A-Z_0-9]+)=(.*)$/.exec(line) ?? [];
    if (key !== undefined && value !== undefined) values.set(key, value.replace(/^(["'])(.*)\1$/, '$2'));
  }
  return values;
}
