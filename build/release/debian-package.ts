/** Builds the Debian package of one architecture. */

import { cp, mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../run.ts';

export interface DebianPackage {
  readonly version: string;
  /** amd64 or arm64 */
  readonly architecture: string;
  /** One line, without a full stop. */
  readonly description: string;
}

export interface DebianPaths {
  /** Has bin/trivet and share/. */
  readonly tree: string;
  readonly scratch: string;
  readonly output: string;
}

/** Writes OUTPUT/trivet_VERSION_ARCHITECTURE.deb and returns its path. */
export async function debianPackage(about: DebianPackage, { tree, scratch, output }: DebianPaths): Promise<string> {
  const root = join(scratch, `deb-${about.architecture}`);
  const share = join(root, 'usr', 'share');
  await mkdir(join(root, 'DEBIAN'), { recursive: true });
  await cp(tree, join(root, 'usr'), { recursive: true });
  // Where Debian's zsh looks.
  await rename(join(share, 'zsh', 'site-functions'), join(share, 'zsh', 'vendor-completions'));
  const pages = join(share, 'man', 'man1');
  await run('gzip', ['-9n', ...(await readdir(pages)).map((name) => join(pages, name))]);
  const kilobytes = Number.parseInt(await run('du', ['-sk', join(root, 'usr')]), 10);
  await writeFile(join(root, 'DEBIAN', 'control'), control(about, kilobytes));
  const path = join(output, `trivet_${about.version}_${about.architecture}.deb`);
  // xz would take minutes, and much of it is compressed already.
  await run('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z4', '--build', root, path]);
  await rm(root, { recursive: true });
  return path;
}

/** The libraries are those that the official builds of Node need. trivet reaches hosts with ssh. */
export function control({ version, architecture, description }: DebianPackage, kilobytes: number): string {
  return `Package: trivet
Version: ${version.replace('-', '~')}
Architecture: ${architecture}
Maintainer: The trivet authors
Installed-Size: ${kilobytes}
Depends: libc6 (>= 2.28), libstdc++6 (>= 8), openssh-client
Section: admin
Priority: optional
Description: ${description}
 trivet creates clusters over SSH, offline if need be, keeps their API
 available when a control-plane node dies, and measures that it does.
`;
}
