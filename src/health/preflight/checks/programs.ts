/** Preflight check: the programs that a host needs are installed, or the bundle has packages for its release. */

import { pluginFiles } from '../../../components/binaries/bundled-plugins.ts';
import { getsBundled } from '../../../components/containerd/bundled-containerd.ts';
import { optionalPackages } from '../../../components/packages/packages.ts';
import { getsTools } from '../../../components/tools/installed-tools.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { type Cluster, masters, nodes } from '../../../model/cluster.ts';
import { toolPrograms } from '../../../versions/host-tools.ts';
import type { Survey, SurveyedHost } from '../survey.ts';

export const programs: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) => {
    const finding = cluster.openBundle === undefined ? withoutBundle(cluster, surveyed) : withBundle(cluster, surveyed);
    return finding === undefined ? [] : [{ severity: 'error', host: surveyed.host.name, check: 'programs', ...finding }];
  });

type Found = Pick<Problem, 'message' | 'remedy'> | undefined;

function withoutBundle(cluster: Cluster, surveyed: SurveyedHost): Found {
  const { os, programs: found } = surveyed.identity;
  const kubernetes = needsRuntime(cluster, surveyed) ? ['kubelet', 'kubeadm', 'kubectl'].filter((name) => !found.has(name)) : [];
  const packages = [...missingRuntime(cluster, surveyed), ...missingPackages(cluster, surveyed)];
  const etcdctl = joinsEtcd(cluster, surveyed) && !found.has('etcdctl') ? ['etcdctl'] : [];
  const missing = [...kubernetes, ...etcdctl, ...packages];
  if (missing.length === 0) return undefined;
  const commands = [
    ...(packages.length === 0 ? [] : [installCommand(os, packages)]),
    ...(kubernetes.length === 0 ? [] : [`${kubernetes.join(', ')} from https://pkgs.k8s.io`]),
    ...etcdctl.map((name) => `${name} from https://etcd.io, or Debian’s package etcd-client`),
  ];
  return {
    message: `${missing.join(', ')}: not installed, and the cluster file names no bundle`,
    remedy: `name a bundle in the cluster file (bundle:), or install what is missing: ${commands.join('; ')}`,
  };
}

function withBundle(cluster: Cluster, surveyed: SurveyedHost): Found {
  const { os } = surveyed.identity;
  const runtime = missingRuntime(cluster, surveyed);
  const packages = missingPackages(cluster, surveyed);
  const bundled = (cluster.openBundle?.manifest.files ?? []).flatMap((file) => file.package ?? []);
  const releases = [...new Set(bundled.map(({ release }) => release))];
  if (runtime.length + packages.length === 0) return undefined;
  if (!releases.includes(os.codename)) {
    return {
      message: `${[...runtime, ...packages].join(', ')}: not installed, and the bundle has no packages for ${os.pretty || 'this system'} (it has: ${releases.join(', ') || 'none'})`,
      remedy: `install them: ${installCommand(os, [...runtime, ...packages])}; or ${otherwise(cluster, surveyed)}`,
    };
  }
  const lacking = packages.filter((name) => !bundled.some((one) => one.name === name && one.release === os.codename));
  if (lacking.length === 0) return undefined;
  return {
    message: `${lacking.join(', ')}: not installed, and not in the bundle`,
    remedy: `rebuild the bundle (trivet bundle create), or install them: ${installCommand(os, lacking)}`,
  };
}

function otherwise(cluster: Cluster, { host, tools }: SurveyedHost): string {
  if (host.adopted || tools?.usesDistribution) return 'make a bundle for this release';
  const keys = (['programs', 'containerd'] as const).filter((key) => cluster[key] === 'host').map((key) => `spec.${key}`);
  return keys.length > 0
    ? `remove ${keys.join(' and ')} from the cluster file, to use those of the bundle`
    : 'make a bundle that has them for every distribution: trivet bundle create --containerd';
}

/** An adopted host has what it runs with, and gets only what the scheme needs. */
function needsRuntime(cluster: Cluster, { host }: Pick<SurveyedHost, 'host'>): boolean {
  return host.adopted !== true && nodes(cluster).includes(host);
}

/** A join checks with etcdctl that the new member votes. */
function joinsEtcd(cluster: Cluster, { host }: SurveyedHost): boolean {
  const control = masters(cluster);
  return cluster.etcd.name === 'stacked' && control.length > 1 && control.includes(host) && host.adopted !== true;
}

/** Debian's packages for what every node needs beside Kubernetes itself, and is not installed. */
function missingRuntime(cluster: Cluster, surveyed: SurveyedHost): readonly string[] {
  if (!needsRuntime(cluster, surveyed)) return [];
  const { containerd, programs: found } = surveyed.identity;
  const other = containerd === undefined ? undefined : { path: '', version: containerd };
  const plugins = pluginFiles(cluster).length > 0 ? ['containernetworking-plugins'] : [];
  const bundled = getsBundled(cluster, { own: undefined, other }) ? ['containerd', 'runc', ...plugins] : [];
  if (getsTools(cluster, surveyed.host, surveyed.tools)) bundled.push(...Object.keys(toolPrograms), ...plugins);
  return Object.entries(ofNodes).flatMap(([name, program]) => (found.has(program) || bundled.includes(name) ? [] : [name]));
}

/** By package: the program that shows that it is installed. */
const ofNodes: Readonly<Record<string, string>> = {
  containerd: 'containerd',
  runc: 'runc',
  'containernetworking-plugins': 'cni-plugins',
  conntrack: 'conntrack',
  nftables: 'nft',
  iproute2: 'ip',
  curl: 'curl',
};

/** `packages`: as Debian names them. */
export function installCommand({ id: distribution, version }: SurveyedHost['identity']['os'], packages: readonly string[]): string {
  const named = (names: Readonly<Record<string, string>>) => [...new Set(packages.map((name) => names[name] ?? name))].join(' ');
  if (/^(rhel|centos|rocky|almalinux|ol|fedora|amzn|openeuler|anolis|kylin)/i.test(distribution))
    return `${/^[27]\b/.test(version) ? 'yum' : 'dnf'} install -y ${named({ passwd: 'shadow-utils', conntrack: 'conntrack-tools', iproute2: 'iproute', 'libnginx-mod-stream': 'nginx-mod-stream' })}`;
  if (/^(opensuse|sles)/.test(distribution))
    return `zypper install -y ${named({ conntrack: 'conntrack-tools', 'containernetworking-plugins': 'cni-plugins' })}`;
  if (/^(arch|manjaro)/.test(distribution))
    return `pacman -S --needed ${named({ conntrack: 'conntrack-tools', 'containernetworking-plugins': 'cni-plugins' })}`;
  return `apt-get install ${packages.join(' ')}`;
}

/** The packages of the scheme and of add-ons whose program is not installed. */
function missingPackages(cluster: Cluster, { host, identity, tools }: SurveyedHost): readonly string[] {
  if (getsTools(cluster, host, tools)) return [];
  const ofRuntime = needsRuntime(cluster, { host }) ? Object.keys(ofNodes) : [];
  return optionalPackages(cluster, host).filter((name) => {
    if (ofRuntime.includes(name)) return false;
    const program = programOf[name];
    return program !== undefined && !identity.programs.has(program);
  });
}

/** By package: the program that shows that it is installed. */
const programOf: Readonly<Record<string, string>> = {
  keepalived: 'keepalived',
  haproxy: 'haproxy',
  nginx: 'nginx',
  'libnginx-mod-stream': 'nginx-stream',
  ipvsadm: 'ipvsadm',
  nftables: 'nft',
  curl: 'curl',
  socat: 'socat',
  openssl: 'openssl',
};
