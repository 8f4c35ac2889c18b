/** Programs of Kubernetes that a host has from its distribution or from Kubernetes' own packages. */

import type { Fact } from '../../model/fact.ts';
import { cniVersionIn } from '../../versions/cni-plugins.ts';
import { lines, readSections, sections } from '../host/sections.ts';

export interface OwnPrograms {
  /** Path of a kubelet outside /usr/local/bin, where the unit starts it; undefined: there is none, or another one in /usr/local/bin. */
  readonly kubelet: string | undefined;
  /** CNI plugins in /opt/cni/bin that are no links, as the package kubernetes-cni installs them. */
  readonly plugins: ReadonlySet<string>;
  /** Where the distribution has its plugins. */
  readonly pluginDirectory: string;
  /** Whether that directory exists. */
  readonly hasPackagedPlugins: boolean;
  /** The version of a bundle's plugins that links in /opt/cni/bin lead to; undefined: there is no such link. */
  readonly linkedVersion: string | undefined;
  readonly hasCrictlConfig: boolean;
}

export const ownPrograms: Fact<OwnPrograms> = {
  name: 'own-programs',
  argv: sections({
    kubelet: `case $(ls /usr/local/bin/kubelet):$(readlink /usr/local/bin/kubelet) in
:* | *:/usr/*) for path in /usr/bin/kubelet /usr/sbin/kubelet; do [ -x $path ] && echo $path && break; done ;; esac`,
    plugins: "cd /opt/cni/bin && find . -maxdepth 1 -type f | sed 's|^./||'",
    directory: 'ls -d /usr/lib/cni || ls -d /usr/libexec/cni',
    crictl: 'ls /etc/crictl.yaml',
    linked: 'readlink /opt/cni/bin/* | grep ^/opt/trivet/cni-plugins-',
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    return {
      kubelet: section('kubelet') || undefined,
      plugins: new Set(lines(section('plugins'))),
      pluginDirectory: section('directory') || '/usr/lib/cni',
      hasPackagedPlugins: section('directory') !== '',
      hasCrictlConfig: section('crictl') !== '',
      linkedVersion: cniVersionIn(section('linked')),
    };
  },
};
