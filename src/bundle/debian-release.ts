/** An isolated apt for one Debian release, which uses the mirrors and proxies of this computer. */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDebianKeys } from '../local/debian-keys.ts';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { hasTool } from './require-tool.ts';

/** The defaults of debootstrap, for a computer without a Debian mirror. */
const defaultMirrors = { main: 'http://deb.debian.org/debian', security: 'http://deb.debian.org/debian-security' };

export interface Apt {
  /** Runs a program of apt and returns its standard output. */
  readonly run: (argv: readonly string[], options?: { readonly status?: string; readonly cwd?: string }) => Promise<string>;
}

/** Sets up apt in the directory and downloads the package lists. Reads the apt configuration of this computer, but does not change it. */
export async function debianRelease(context: BuildContext, directory: string, release: string, architecture: Architecture): Promise<Apt> {
  if (!(await hasTool('apt-config'))) {
    throw new Failure('TOOL_MISSING', 'this needs packages of Debian, and this computer has no apt', {
      remedy:
        'install a release of trivet with its install.sh, which brings them, and leave out --release, --refresh and --from source; or make the bundle on Debian or Ubuntu',
    });
  }
  const remedy = 'check the log, the network and the mirror in /etc/apt, then run the same command again';
  const own = join(directory, 'apt.conf');
  // The addresses of proxies and mirrors may have passwords.
  const query = (...argv: readonly string[]) => runBuildTool(context, argv, { remedy, isQuery: true });
  const settings = await query('apt-config', 'dump', '--no-empty', '--format', '%F "%v";%n', 'Acquire');
  const targets = await query('apt-get', 'indextargets', '--format', '$(LABEL) $(REPO_URI)', 'Created-By: Packages');
  for (const folder of ['etc/trusted.gpg.d', 'state/lists/partial', 'cache/archives/partial', 'log']) {
    await mkdir(join(directory, folder), { recursive: true });
  }
  await writeFile(join(directory, 'empty'), '');
  await writeDebianKeys(join(directory, 'etc/trusted.gpg.d/debian.gpg'));
  await writeFile(join(directory, 'etc', 'sources.list'), sources(release, mirrors(targets)));
  await writeFile(own, configuration(directory, architecture, settings));
  const run: Apt['run'] = ([program = '', ...rest], { status = join(directory, 'empty'), cwd = directory } = {}) =>
    runBuildTool(context, [program, '-o', `Dir::State::status=${status}`, ...rest], {
      cwd,
      env: { APT_CONFIG: own, LC_ALL: 'C', DEBIAN_FRONTEND: 'noninteractive' },
      isQuery: program === 'apt-cache',
      remedy,
    });
  await run(['apt-get', 'update', '--error-on=any']);
  return { run };
}

function mirrors(lines: string): typeof defaultMirrors {
  const found = (label: string) => new RegExp(`^${label} (\\S+)$`, 'm').exec(lines)?.[1];
  return { main: found('Debian') ?? defaultMirrors.main, security: found('Debian-Security') ?? defaultMirrors.security };
}

function sources(release: string, { main, security }: typeof defaultMirrors): string {
  const line = (uri: string, suite: string) => `deb ${uri} ${suite} main\n`;
  return line(main, release) + line(main, `${release}-updates`) + line(security, `${release}-security`);
}

/** Copies from this computer only the settings for reaching a mirror (proxies, retries, date checks), not its hooks, pins and sources. */
function configuration(directory: string, architecture: Architecture, settings: string): string {
  const reach = /^Acquire::(https?|ftp|Retries|ForceIPv[46]|Check-Valid-Until|Check-Date)\b/i;
  return [
    ...settings.split('\n').filter((line) => reach.test(line)),
    `Dir "${directory}/root";`,
    `Dir::Etc "${directory}/etc";`,
    `Dir::State "${directory}/state";`,
    `Dir::Cache "${directory}/cache";`,
    'Dir::Cache::pkgcache "";',
    'Dir::Cache::srcpkgcache "";',
    `Dir::Log "${directory}/log";`,
    `APT::Architecture "${architecture}";`,
    `APT::Architectures { "${architecture}"; };`,
    'APT::Install-Recommends "false";',
    'APT::Sandbox::User "root";',
    'Acquire::Languages "none";',
    '',
  ].join('\n');
}
