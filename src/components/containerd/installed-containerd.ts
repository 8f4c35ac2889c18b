/** The containerd that a host has. */

import type { Fact } from '../../model/fact.ts';
import { proxyPath } from './proxy.ts';

export interface InstalledContainerd {
  /** The directory from which containerd.service runs that of a bundle: /opt/trivet/containerd-2.3.8-runc-1.5.4; undefined: it does not. */
  readonly own: string | undefined;
  /** Another one, of the distribution, of Docker or the user's, whether it runs or not. */
  readonly other: { readonly path: string; readonly version: string } | undefined;
  /** It has the settings of spec.proxy. */
  readonly proxy?: true;
}

export const installedContainerd: Fact<InstalledContainerd> = {
  name: 'installed-containerd',
  lasting: true,
  argv: [
    'sh',
    '-c',
    `sed -n 's|^ExecStart=\\(/opt/trivet/containerd-.*\\)/containerd$|own \\1|p' /etc/systemd/system/containerd.service 2> /dev/null
for directory in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin; do
  path=$(readlink -f $directory/containerd) && [ -x "$path" ] || continue
  case $path in /opt/trivet/*) continue ;; esac
  echo "other $path $("$path" --version)"
  break
done
[ ! -s ${proxyPath} ] || echo proxy`,
  ],
  parse: ({ stdout }) => {
    const own = /^own (\S+)$/m.exec(stdout)?.[1];
    const [, path, version = ''] = /^other (\S+)(?: containerd \S+ v?(\d\S*))?/m.exec(stdout) ?? [];
    return { own, other: path === undefined ? undefined : { path, version }, ...(/^proxy$/m.test(stdout) && { proxy: true }) };
  },
};
