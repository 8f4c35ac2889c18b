/** The private root of a bundle: Debian's programs with their libraries, changed to load nothing of the host that they run on. */

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { hostScript } from '../local/host-script.ts';
import type { Architecture } from '../model/bundle.ts';
import { toolPrograms } from '../versions/host-tools.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { defaultRelease } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { sha256 } from './hash-file.ts';
import { librariesOf, type ProgramRoot, place, withProgramRoot } from './program-root.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { layerEntries, type TarEntry, writeTar } from './write-tar.ts';

const packages = [...Object.keys(toolPrograms), 'iptables', 'libnginx-mod-stream', 'busybox-static', 'patchelf', 'base-files'];

/** glibc loads the first itself. The host's name services and preloaded libraries may need the others, which must be of the same glibc. */
const loadedLater = ['libgcc_s.so.1', 'libpthread.so.0', 'libdl.so.2', 'librt.so.1', 'libresolv.so.2', 'libutil.so.1'];

/** The notice for the rest of the bundle: earlier releases refuse a bundle with a file of a new kind. */
const projects = `The other programs and images of the bundle, whose versions are in its manifest.json or shown by --version.
All are under common-licenses/Apache-2.0. Their sources name the Go modules that they contain, each with its own licence.

Kubernetes   https://github.com/kubernetes/kubernetes
etcd         https://github.com/etcd-io/etcd
CoreDNS      https://github.com/coredns/coredns
containerd   https://github.com/containerd/containerd
runc         https://github.com/opencontainers/runc
CNI plugins  https://github.com/containernetworking/plugins
crictl       https://github.com/kubernetes-sigs/cri-tools
Helm         https://github.com/helm/helm, if the bundle has it
hello        trivet's src/bundle/modules; in a compiled bundle also pause

runc contains glibc (https://sourceware.org/glibc) and libseccomp (https://github.com/seccomp/libseccomp): common-licenses/LGPL-2.1.
The image of kube-proxy contains Debian's nftables and iptables, and their libraries: see the files of these names, and ORIGIN.
Each file in the bundle's packages/ is Debian's, unchanged, and has its licence in usr/share/doc.
The images in images/addon-* have licences of their own: see docs/addons.md of trivet.
`;

/** Returns the archive, and a static busybox that unpacks it on a host without tar. Another `refresh` downloads the packages again. */
export async function hostTools(context: BuildContext, architecture: Architecture, refresh: string): Promise<readonly SourceFile[]> {
  const part = await toolsPart(context, architecture, refresh);
  return Object.keys(part.files).map((path) => sourceFile(part, path, { part: 'binary', path: `binaries/${path}`, names: [] }));
}

export function toolsPart(context: BuildContext, architecture: Architecture, refresh: string): Promise<Part> {
  const hostFirst = `#!/bin/sh\n${hostScript('components/tools/host-first.sh')}`;
  const recipe = JSON.stringify([defaultRelease, architecture, toolPrograms, packages, loadedLater, hostFirst, 'layout 1']);
  return cachedPart(context.parts, 'tools', [recipe, projects, refresh], (directory) =>
    withProgramRoot(context, { part: 'tools', architecture, packages }, async (root) => {
      const files = await toolFiles(root);
      const notices = await noticesOf(
        context,
        root,
        [...files.values(), root.program('busybox')],
        'patchelf has changed the loader and the library path of the programs, and nothing else.',
      );
      const folder = `tools-${sha256(JSON.stringify([recipe, notices])).slice(0, 12)}`;
      const staged = join(root.directory, folder);
      for (const [path, source] of files) await place(source, join(staged, path));
      const programs = [...files.keys()].filter((path) => /^(bin|libexec)\//.test(path)).map((path) => join(staged, path));
      // Unlike a runpath, an rpath also holds for the libraries' own libraries.
      const lib = `/opt/trivet/${folder}/lib`;
      await root.run(root.program('patchelf'), '--set-interpreter', `${lib}/${basename(root.abi.loader)}`, ...programs);
      await root.run(root.program('patchelf'), '--force-rpath', '--set-rpath', lib, ...programs);
      await writeFile(join(staged, 'libexec/host-first'), hostFirst);
      const paths = [...files.keys(), 'libexec/host-first'];
      const entries = paths.map((path): TarEntry => ({ kind: 'file', path, source: join(staged, path), mode: 0o755 }));
      entries.push({ kind: 'text', path: 'licences/PROJECTS', text: projects });
      await writeTar(`${staged}.tar`, layerEntries([...entries, ...notices, { kind: 'directory', path: 'empty' }]), context.signal);
      await mkdir(join(directory, folder));
      await writeFile(join(directory, folder, 'tools.tar.gz'), gzipSync(await readFile(`${staged}.tar`)));
      await place(root.program('busybox'), join(directory, folder, 'busybox'));
    }),
  );
}

/** The source of each program and library. */
async function toolFiles(root: ProgramRoot): Promise<ReadonlyMap<string, string>> {
  const libraries = join(root.directory, root.abi.libraries);
  const named = Object.values(toolPrograms).flat();
  const files = new Map(named.map((name) => [`bin/${name}`, root.program(name)]));
  files.set('libexec/xtables', root.program('xtables-nft-multi'));
  const more = [...loadedLater, basename(root.abi.loader)].map((name) => join(libraries, name));
  const stream = join(root.directory, 'usr/lib/nginx/modules/ngx_stream_module.so');
  for (const path of [...(await librariesOf(root, [...files.values()])), ...more, stream]) files.set(`lib/${basename(path)}`, path);
  for (const name of await readdir(join(libraries, 'xtables'))) files.set(`lib/xtables/${name}`, join(libraries, 'xtables', name));
  return files;
}

/** The licence of each package from which a file is taken, and where its source is. */
export async function noticesOf(
  context: BuildContext,
  { directory, debs }: ProgramRoot,
  sources: readonly string[],
  changes: string,
): Promise<TarEntry[]> {
  const taken = new Set(sources.map((path) => `./${relative(directory, path)}`));
  const ask = (...argv: readonly string[]) => runBuildTool(context, ['dpkg-deb', ...argv], { remedy: 'see the log' });
  const texts = new Map<string, string>();
  const origins = [`From Debian ${defaultRelease}. ${changes}`];
  for (const deb of debs) {
    if (!(await ask('--contents', deb)).split(/\s+/).some((word) => taken.has(word))) continue;
    const format = `\${Package} \${Version} https://snapshot.debian.org/package/\${source:Package}/\${source:Version}/`;
    const origin = await ask('--show', '--showformat', format, deb);
    const name = origin.replace(/ .*/, '');
    origins.push(origin);
    texts.set(name, await readFile(join(directory, 'usr/share/doc', name, 'copyright'), 'utf8'));
  }
  const common = join(directory, 'usr/share/common-licenses');
  for (const name of await readdir(common)) texts.set(`common-licenses/${name}`, await readFile(join(common, name), 'utf8'));
  texts.set('ORIGIN', `${origins.join('\n')}\n`);
  return [...texts].map(([name, text]) => ({ kind: 'text', path: `licences/${name}`, text }));
}
