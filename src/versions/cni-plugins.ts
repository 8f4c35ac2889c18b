/** The CNI plugins in bundles that have containerd, the same for all Kubernetes versions. */

/** Without a v. 1.10.0 needs Go 1.26.8, which is newer than the Go that the launcher installs. */
export const cniVersion = '1.9.1';

/** The plugins of the built-in pod network, and those that other common networks expect, with their folders in the Go module. */
export const cniPlugins: Readonly<Record<string, string>> = {
  bridge: 'main',
  'host-local': 'ipam',
  loopback: 'main',
  portmap: 'meta',
  bandwidth: 'meta',
  firewall: 'meta',
  tuning: 'meta',
};

/** The directory with the plugins, in bundles and on hosts: cni-plugins-1.9.1. */
export function cniFolder(version: string): string {
  return `cni-plugins-${version}`;
}

/** The version in a path with such a directory; undefined for other paths. */
export function cniVersionIn(path: string): string | undefined {
  return /(?:^|\/)cni-plugins-([\d.]+)(?:\/|$)/.exec(path)?.[1];
}
