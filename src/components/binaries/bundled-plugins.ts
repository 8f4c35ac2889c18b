/** Whether a host uses the CNI plugins of a bundle, or those of its distribution. */

import type { BundleFile } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { PlanInput } from '../../model/phase.ts';
import { cniFolder, cniVersionIn } from '../../versions/cni-plugins.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { getsBundled } from '../containerd/bundled-containerd.ts';
import { installedContainerd } from '../containerd/installed-containerd.ts';
import { hostBundle } from '../host/architecture.ts';
import { hostPrograms } from '../tools/installed-tools.ts';
import { ownPrograms } from './own-programs.ts';

export interface BundledPlugins {
  /** On hosts: /opt/trivet/cni-plugins-1.9.1. */
  readonly directory: string;
  /** To upload; none if the host keeps those of an earlier bundle. */
  readonly files: readonly BundleFile[];
}

/**
 * Undefined if the host uses the plugins of its distribution. Those of the bundle come with its containerd or its private root, and replace installed ones only
 * with `containerd: bundled`. An older version never replaces a newer one.
 */
export async function bundledPlugins({ cluster, host, read }: PlanInput): Promise<BundledPlugins | undefined> {
  const files = pluginFiles({ openBundle: await hostBundle({ cluster, host, read }) });
  const version = cniVersionIn(files[0]?.path ?? '');
  const [{ linkedVersion, hasPackagedPlugins }, getsContainerd, { kind }] = await Promise.all([
    read(host, ownPrograms),
    version !== undefined && read(host, installedContainerd).then((installed) => getsBundled(cluster, installed)),
    hostPrograms({ cluster, host, read }),
  ]);
  if (linkedVersion !== undefined && (version === undefined || isOlder(version, linkedVersion))) {
    return { directory: directoryOf(linkedVersion), files: [] };
  }
  const isWanted =
    linkedVersion !== undefined ||
    (hasPackagedPlugins ? getsContainerd && cluster.containerd === 'bundled' : getsContainerd || kind === 'bundled');
  return version !== undefined && isWanted ? { directory: directoryOf(version), files } : undefined;
}

/** Empty without a bundle, and for one without CNI plugins. */
export function pluginFiles({ openBundle }: Pick<Cluster, 'openBundle'>): readonly BundleFile[] {
  return (openBundle?.manifest.files ?? []).filter(isPlugin);
}

export function isPlugin({ part, path }: BundleFile): boolean {
  return part === 'binary' && cniVersionIn(path) !== undefined;
}

function directoryOf(version: string): string {
  return `/opt/trivet/${cniFolder(version)}`;
}
