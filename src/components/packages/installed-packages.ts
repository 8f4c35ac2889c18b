/** The installed Debian packages and their versions. */

import type { Fact } from '../../model/fact.ts';

/** Names of packages that dpkg installed without a sync; removed after the sync. */
export const unsyncedPackages = '/var/lib/trivet/packages-unsynced';

export interface InstalledPackages {
  /** From /etc/os-release: trixie, bookworm; empty if it names none. */
  readonly release: string;
  /**
   * Name → version of the packages that the host has, except those of an installation by trivet that has not ended. Also by the names that they
   * provide: Docker's containerd.io is a containerd and a runc. Empty without dpkg.
   */
  readonly versions: ReadonlyMap<string, string>;
}

/**
 * A package that dpkg upgrades, or whose triggers wait, is not "installed" for a while. Taken for missing, it would enter the receipt, and
 * be removed with trivet's own.
 */
const present = /^installed|^triggers-|^(unpacked|half-\w+)\/(install|hold)$/;

export const installedPackages: Fact<InstalledPackages> = {
  name: 'installed-packages',
  argv: [
    'sh',
    '-c',
    `. /etc/os-release; echo "release \${VERSION_CODENAME:-}"; command -v dpkg-query > /dev/null && dpkg-query -W -f '\${Package} \${Version} \${db:Status-Status}/\${db:Status-Want} \${Provides}\\n'; sed 's/^/unsynced /' ${unsyncedPackages} 2> /dev/null; true`,
  ],
  parse: ({ stdout }) => {
    const versions = new Map<string, string>();
    let release = '';
    for (const line of stdout.split('\n')) {
      const [name, version, status = '', ...provides] = line.split(' ');
      if (name === 'release') release = version ?? '';
      else if (name === 'unsynced' && version) versions.delete(version);
      else if (name && version && present.test(status)) {
        versions.set(name, version);
        for (const each of provides.join(' ').split(',')) {
          const [provided = ''] = each.trim().split(' ');
          if (provided !== '' && !versions.has(provided)) versions.set(provided, version);
        }
      }
    }
    return { release, versions };
  },
};
