/** Takes programs and their libraries out of Debian's packages: for the tools of hosts, and the images of kube-proxy and trivet care. */

import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { runsHere } from '../local/platform.ts';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { download, installed } from './debian-packages.ts';
import { debianRelease } from './debian-release.ts';
import { hasTool } from './require-tool.ts';

/** Packages and all that they depend on, unpacked. */
export interface ProgramRoot {
  readonly directory: string;
  /** Paths of the .deb files. */
  readonly debs: readonly string[];
  /** Of the dynamic loader and of the libraries, relative to a root. */
  readonly abi: { readonly loader: string; readonly libraries: string };
  /** The absolute path of a program. Throws BUNDLE_BUILD if no package has it. */
  readonly program: (name: string) => string;
  /** Runs a program with the libraries of the packages; returns its output. */
  readonly run: (...argv: readonly string[]) => Promise<string>;
}

const abis = {
  amd64: { loader: 'lib64/ld-linux-x86-64.so.2', libraries: 'usr/lib/x86_64-linux-gnu' },
  arm64: { loader: 'lib/ld-linux-aarch64.so.1', libraries: 'usr/lib/aarch64-linux-gnu' },
} as const;

const remedy = 'see the log';

/** `part`: the name of the part that is being built. Needs no root, and runs none of the packages' scripts. */
export async function withProgramRoot(
  context: BuildContext,
  { part, architecture, packages }: { readonly part: string; readonly architecture: Architecture; readonly packages: readonly string[] },
  work: (root: ProgramRoot) => Promise<void>,
): Promise<void> {
  context.emit({ kind: 'progress', task: 'bundle', message: `${part}: downloading from Debian ${defaultRelease}`, usualSeconds: 30 });
  const scratch = await mkdtemp(join(context.parts, `.${part}-apt-`));
  try {
    const apt = await debianRelease(context, scratch, defaultRelease, architecture);
    const emulator = await emulatorFor(architecture);
    const [downloads, directory, abi] = [join(scratch, 'debs'), join(scratch, 'unpacked'), abis[architecture]];
    await download(apt, installed(await apt.run(['apt-get', 'install', '--simulate', ...packages])), downloads);
    const debs = (await readdir(downloads)).sort().map((name) => join(downloads, name));
    for (const deb of debs) await runBuildTool(context, ['dpkg-deb', '--extract', deb, directory], { remedy });
    const program = (name: string) => {
      const path = ['usr/sbin', 'usr/bin'].map((folder) => join(directory, folder, name)).find(existsSync);
      if (path === undefined) throw new Failure('BUNDLE_BUILD', `none of these packages has ${name}: ${packages.join(', ')}`);
      return path;
    };
    const loader = [...emulator, join(directory, 'usr', abi.loader), '--library-path', join(directory, abi.libraries)];
    await work({ directory, debs, abi, program, run: (...argv) => runBuildTool(context, [...loader, ...argv], { remedy }) });
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

async function emulatorFor(architecture: Architecture): Promise<readonly string[]> {
  if (runsHere(architecture)) return [];
  const qemu = `qemu-${architecture === 'arm64' ? 'aarch64' : 'x86_64'}`;
  for (const name of [`${qemu}-static`, qemu]) if (await hasTool(name)) return [name];
  throw new Failure('TOOL_MISSING', `Debian's programs for ${architecture} are prepared with ${qemu}, which is not installed`, {
    remedy: 'apt-get install qemu-user-static; or install a release of trivet, which brings them',
  });
}

/** The paths of all libraries that these programs load at their start. */
export async function librariesOf(root: ProgramRoot, programs: readonly string[]): Promise<ReadonlySet<string>> {
  const libraries = new Set<string>();
  for (const program of programs) {
    const listed = await root.run('--list', program);
    const found = [...listed.matchAll(/^\s*[^\s/]+ => (\/.+) \(0x/gm)].map(([, path = '']) => path);
    if (found.length === 0 || found.some((path) => relative(root.directory, path).startsWith('..')) || listed.includes('not found'))
      throw new Failure('BUNDLE_BUILD', `the packages do not contain all libraries of ${program}`, { findings: listed.trim().split('\n') });
    for (const path of found) libraries.add(path);
  }
  return libraries;
}

/** Writes the files of an image. `programs`: the source of each path. `others`: further programs whose libraries it gets. */
export async function writeImageRoot(
  root: ProgramRoot,
  directory: string,
  programs: Readonly<Record<string, string>>,
  others: readonly string[] = [],
): Promise<void> {
  const { loader, libraries } = root.abi;
  for (const path of await librariesOf(root, [...Object.values(programs), ...others]))
    await place(path, join(directory, libraries, basename(path)));
  await place(join(root.directory, 'usr', loader), join(directory, loader));
  for (const [path, source] of Object.entries(programs)) await place(source, join(directory, path));
}

/** Copies a file, or what a link leads to. */
export async function place(from: string, to: string): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  await copyFile(from, to);
}
