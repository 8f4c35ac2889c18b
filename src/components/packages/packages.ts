/** Phase: install the bundle's private root, or those of its Debian packages that a host lacks, without a network. */

import { basename } from 'node:path';
import { hasAddon } from '../../model/addon.ts';
import type { BundledPackage, BundleFile } from '../../model/bundle.ts';
import { type Cluster, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { bundledPlugins } from '../binaries/bundled-plugins.ts';
import { getsBundled } from '../containerd/bundled-containerd.ts';
import { installedContainerd } from '../containerd/installed-containerd.ts';
import { hostBundle } from '../host/architecture.ts';
import { securityLevel } from '../kubeadm/security/level.ts';
import { shellProgram } from '../shell-program.ts';
import { removeStep } from '../steps.ts';
import { hostPrograms } from '../tools/installed-tools.ts';
import { scriptsSteps, toolsSteps } from '../tools/tools.ts';
import { installedPackages, unsyncedPackages } from './installed-packages.ts';

/** Packages that trivet needs on every host; schemes add theirs. */
const everyHost = ['dbus', 'iproute2', 'kmod', 'mount', 'util-linux', 'curl', 'nftables'];

/** Packages that Kubernetes and containerd need as well. */
const everyNode = [...everyHost, ...['conntrack', 'ethtool', 'iptables', 'socat']];

/** For the built-in one, on nodes that have joined by hand. */
const ofPodNetwork = ['iproute2', 'nftables'];

const archive = '/var/lib/trivet/packages.tar';

export const packages: Phase = {
  name: 'packages',
  summary: 'install the programs that trivet needs',
  usualSeconds: 8,
  hosts: (cluster) => cluster.hosts,
  adopted: true,
  plan: async (input) => {
    const [{ kind }, steps] = await Promise.all([hostPrograms(input), packageSteps(input)]);
    return [...(await (kind === 'bundled' ? toolsSteps : scriptsSteps)(input)), ...steps];
  },
};

/** Those that depend on the cluster file: of the scheme, and of add-ons. */
export function optionalPackages(cluster: Cluster, host: Host): readonly string[] {
  const monitoring = hasAddon(cluster, 'monitoring') ? ['nginx', 'curl', 'openssl'] : [];
  const approver =
    (hasAddon(cluster, 'metrics-server') || (cluster.security ?? 'none') !== 'none') && host.roles.includes('master') ? ['openssl'] : [];
  return [...new Set([...cluster.scheme.packages(cluster, host), ...monitoring, ...approver])];
}

async function packageSteps(input: PlanInput): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const bundle = await hostBundle(input);
  const byHand = cluster.network.podNetwork.kind === 'builtin' ? ofPodNetwork : [];
  const isNode = host.adopted !== true && nodes(cluster).includes(host);
  const ofKubernetes = host.adopted ? byHand : isNode ? everyNode : everyHost;
  const always = [...ofKubernetes, ...optionalPackages({ ...cluster, security: await securityLevel(cluster, read) }, host)];
  // An adopted host may have another package manager.
  if (bundle === undefined || always.length === 0) return [];
  const [{ kind }, installed, runtime] = await Promise.all([
    hostPrograms(input),
    read(host, installedPackages),
    isNode ? runtimePackages(input) : [],
  ]);
  const wanted = kind === 'bundled' ? runtime : [...always, ...runtime];
  const packed = bundle.packageArchives.find((candidate) => candidate.release === installed.release);
  const missing = wantedPackages(bundle.manifest.files, installed.release, wanted).filter(
    (file) => !installed.versions.has(file.package.name),
  );
  const clean = removeStep(host, 'packages/clean', archive, 'remove the uploaded packages');
  // A run that was killed after the installation leaves the archive behind.
  if (packed === undefined || missing.length === 0) return [clean];
  const names = missing.map((file) => file.package.name);
  return [
    {
      id: 'packages/upload',
      host: host.name,
      title: `upload ${missing.length} packages`,
      action: {
        kind: 'upload',
        source: packed.path,
        path: archive,
        sha256: packed.sha256,
        bytes: packed.bytes,
        mode: 0o600,
        temporary: true,
      },
    },
    packageManagerStep(host, 'packages/idle'),
    {
      id: 'packages/install',
      host: host.name,
      title: `install ${missing.length} packages`,
      action: {
        kind: 'command',
        argv: [
          'sh',
          '-c',
          shellProgram('components/packages/install.sh', { archive, unsynced: unsyncedPackages }),
          'install',
          ...missing.map(({ path }) => basename(path)),
        ],
        check: [
          'sh',
          '-c',
          `test ! -e ${unsyncedPackages} && dpkg-query -W -f '\${db:Status-Status}\\n' "$@" 2> /dev/null | grep -cx installed | grep -qx ${names.length}`,
          'check',
          ...names,
        ],
        installs: names,
        timeoutSeconds: 900,
        hint: 'a package may be half installed: dpkg --audit; dpkg --configure -a',
      },
      // Debian's containerd leaves its data when it is purged.
      ...(names.includes('containerd') ? { undo: { removes: ['/var/lib/containerd', '/run/containerd', '/opt/containerd'] } } : {}),
    },
    clean,
  ];
}

/** Only for what the host does not get as programs of the bundle. A containerd that the user has installed without a package stays alone. */
async function runtimePackages(input: PlanInput): Promise<readonly string[]> {
  const { cluster, host, read } = input;
  const [containerd, bundled] = await Promise.all([read(host, installedContainerd), bundledPlugins(input)]);
  const plugins = bundled === undefined ? ['containernetworking-plugins'] : [];
  if (getsBundled(cluster, containerd)) return plugins;
  return containerd.other?.path.startsWith('/usr/local/') ? ['runc', ...plugins] : ['containerd', 'runc', ...plugins];
}

type PackageFile = BundleFile & { readonly package: BundledPackage };

/** The named packages for one Debian release, with their dependencies in the bundle. */
export function wantedPackages(files: readonly BundleFile[], release: string, names: readonly string[]): readonly PackageFile[] {
  const known = new Map(
    files.flatMap((file) => (file.package?.release === release ? [[file.package.name, { ...file, package: file.package }] as const] : [])),
  );
  const wanted = new Map<string, PackageFile>();
  const open = [...names];
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    const file = known.get(name);
    if (file === undefined || wanted.has(name)) continue;
    wanted.set(name, file);
    open.push(...file.package.needs);
  }
  return [...wanted.values()].sort((one, other) => (one.path < other.path ? -1 : 1));
}

export function packageManagerStep(host: Host, id: string): Step {
  return {
    id,
    host: host.name,
    title: 'wait until no other program installs packages',
    action: {
      kind: 'wait',
      argv: ['sh', '-c', shellProgram('components/packages/package-manager.sh', {})],
      everySeconds: 1,
      deadlineSeconds: 900,
      hint: 'on that host: systemctl status unattended-upgrades cloud-final; ps ax | grep -E "apt|dpkg"',
    },
  };
}
