/** Whether a host runs the programs of a bundle's private root, or those of its distribution. */

import type { BundleFile } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { completedMarker } from '../../model/receipt.ts';
import { toolsFolderIn } from '../../versions/host-tools.ts';

export interface InstalledTools {
  /** The folder that /opt/trivet/tools leads to. */
  readonly current: string | undefined;
  /** All of them. */
  readonly folders: readonly string[];
  /** trivet has set the host up with the programs of its distribution. */
  readonly usesDistribution: boolean;
  /** Its nginx is laid out as by Red Hat and SUSE. */
  readonly hasLib64Nginx: boolean;
  /** It has SELinux, and none of trivet's scripts yet. */
  readonly isNewWithSelinux?: boolean;
}

export const installedTools: Fact<InstalledTools> = {
  name: 'installed-tools',
  lasting: true,
  argv: [
    'sh',
    '-c',
    `readlink /opt/trivet/tools; printf '%s\\n' /opt/trivet/tools-*
[ "$(readlink /usr/local/lib/trivet)" = /opt/trivet/libexec ] || { [ ! -e /usr/local/lib/trivet ] && [ ! -e ${completedMarker} ]; } || echo distribution
[ -e /usr/lib/nginx/modules ] || [ ! -e /usr/lib64/nginx/modules ] || echo lib64
[ ! -e /etc/selinux/config ] || [ -e /usr/local/lib/trivet ] || echo selinux`,
  ],
  parse: ({ stdout }) => {
    const lines = stdout.split('\n');
    return {
      current: lines.find((line) => line.startsWith('tools-')),
      folders: lines.filter((line) => line.startsWith('/')).flatMap((line) => toolsFolderIn(line) ?? []),
      usesDistribution: lines.includes('distribution'),
      hasLib64Nginx: lines.includes('lib64'),
      isNewWithSelinux: lines.includes('selinux'),
    };
  },
};

/** Empty without a bundle, and for one of an earlier release. */
export function toolFiles({ openBundle }: Pick<Cluster, 'openBundle'>): readonly BundleFile[] {
  return (openBundle?.manifest.files ?? []).filter(isOfTools);
}

export function isOfTools({ part, path }: BundleFile): boolean {
  return part === 'binary' && toolsFolderIn(path) !== undefined;
}

/** Now or at the end of this run. A host keeps the kind that it was set up with. */
export function getsTools(cluster: Cluster, host: Host, installed: InstalledTools | undefined): boolean {
  if (installed?.current !== undefined) return true;
  return toolFiles(cluster).length > 0 && cluster.programs !== 'host' && host.adopted !== true && installed?.usesDistribution !== true;
}

/** What units and configuration files name. */
export interface HostPrograms {
  readonly kind: 'bundled' | 'host';
  /** Directory of haproxy, nginx and nft. */
  readonly sbin: string;
  readonly kill: string;
  readonly nginx: { readonly modules: string; readonly user: string };
  readonly haproxy: { readonly chroot: string; readonly user: string };
}

export const distributionPrograms: HostPrograms = {
  kind: 'host',
  sbin: '/usr/sbin',
  kill: '/bin/kill',
  nginx: { modules: '/usr/lib/nginx/modules', user: 'www-data' },
  haproxy: { chroot: '/var/lib/haproxy', user: 'haproxy' },
};

export const bundledPrograms: HostPrograms = {
  kind: 'bundled',
  sbin: '/opt/trivet/tools/bin',
  kill: '/opt/trivet/tools/bin/kill',
  nginx: { modules: '/opt/trivet/tools/lib', user: 'trivet-balancer' },
  haproxy: { chroot: '/opt/trivet/tools/empty', user: 'trivet-balancer' },
};

export async function hostPrograms({ cluster, host, read }: PlanInput): Promise<HostPrograms> {
  const installed = await read(host, installedTools);
  if (getsTools(cluster, host, installed)) return bundledPrograms;
  return installed.hasLib64Nginx
    ? { ...distributionPrograms, nginx: { modules: '/usr/lib64/nginx/modules', user: 'nginx' } }
    : distributionPrograms;
}
