/** Builds Helm and the images of named add-ons without a registry: from Go modules, or from packages. */

import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { appendFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ImageSource } from '../addons/named-addon.ts';
import { packageRoot } from '../local/package-root.ts';
import { Failure } from '../model/failure.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../versions/versions.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { defaultRelease, hostArchitecture } from './bundle-paths.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { unpackConda } from './conda-package.ts';
import { goVersion, kubernetesModule, runGo } from './go-programs.ts';
import type { Image } from './image-archive.ts';
import { type ProgramRoot, place, withProgramRoot, writeImageRoot } from './program-root.ts';
import { proxyRoot } from './proxy-root.ts';
import type { TarEntry } from './write-tar.ts';

/** `program`: PACKAGE@VERSION. */
export async function goProgram(context: BuildContext, program: string, linkerFlags = ''): Promise<Part> {
  const name = program.replace(/.*\/|@.*/g, '');
  const argv = ['install', '-v', '-trimpath', '-ldflags', `-s -w${linkerFlags}`, program];
  return cachedPart(context.parts, name, [await goVersion(context, versionsToBuild(defaultKubernetesVersion)), argv], (directory) =>
    runGo(context, { name, cwd: directory, usualSeconds: 180, argv, env: { GOBIN: directory } }),
  );
}

/** Built in a copy of the module of Kubernetes, whose client is in the build cache by then. */
async function firewallProgram(context: BuildContext, fork: string): Promise<Part> {
  const [name, origin, versions] = ['kube-router', 'github.com/cloudnativelabs/kube-router/v2', versionsToBuild(defaultKubernetesVersion)];
  const main = join(packageRoot(), 'src/bundle/modules', name, 'main.go');
  const sources = [main, ...['go.mod', 'go.sum'].map((file) => join(kubernetesModule(versions), file))];
  const inputs = [await goVersion(context, versions), fork, sources.map((path) => readFileSync(path, 'utf8'))];
  return cachedPart(context.parts, name, inputs, async (directory) => {
    const cwd = join(directory, 'module');
    await mkdir(cwd);
    for (const path of sources) await writeFile(join(cwd, basename(path)), readFileSync(path));
    await appendFile(join(cwd, 'go.mod'), `require ${origin} v2.0.0\nreplace ${origin} => ${fork.replace('@', ' ')}\n`);
    const argv = ['build', '-v', '-mod=mod', '-trimpath', '-ldflags', '-s -w', '-o', join(directory, name)];
    await runGo(context, { name, cwd, usualSeconds: 20, argv });
    await rm(cwd, { recursive: true });
  });
}

export async function builtImage(context: BuildContext, reference: string, source: ImageSource): Promise<Image> {
  const part = await ('go' in source
    ? goProgram(context, source.go)
    : 'firewall' in source
      ? firewallProgram(context, source.firewall)
      : 'conda' in source
        ? condaRoot(context, source)
        : debianRoot(context, source));
  const isProgram = 'go' in source || 'firewall' in source;
  const entries = Object.keys(part.files).map(
    (path): TarEntry => ({ kind: 'file', path: isProgram ? source.path : path, source: join(part.directory, path), mode: 0o755 }),
  );
  if ('firewall' in source) {
    const { files, directory } = await proxyRoot(context, hostArchitecture(), '');
    for (const path of Object.keys(files)) entries.push({ kind: 'file', path, source: join(directory, path), mode: 0o755 });
  }
  const image = { references: [reference], layers: [{ name: 'root', entries }] };
  if (source.path !== 'bin/busybox') return { ...image, entrypoint: [`/${source.path}`] };
  // Pods of users may name this image too.
  const applets = (await runBuildTool(context, [join(part.directory, source.path), '--list'], { remedy: 'see the log' })).split('\n');
  for (const name of applets) if (name !== '' && name !== 'busybox') entries.push({ kind: 'link', path: `bin/${name}`, target: 'busybox' });
  entries.push({ kind: 'directory', path: 'tmp', mode: 0o1777 });
  return image;
}

/** With the program's licence, and the public CAs: receivers of alerts have certificates. */
function debianRoot(context: BuildContext, source: Extract<ImageSource, { debian: string }>): Promise<Part> {
  const { debian: name, program, path, files } = source;
  const architecture = hostArchitecture();
  return cachedPart(context.parts, `root-${name}`, [defaultRelease, architecture, JSON.stringify(source)], (directory) =>
    withProgramRoot(context, { part: name, architecture, packages: [name, 'ca-certificates'] }, async (root) => {
      if (name.endsWith('-static')) await place(root.program(program), join(directory, path));
      else await writeImageRoot(root, directory, { [path]: root.program(program) });
      const copy = async (file: string): Promise<void> => {
        const from = join(root.directory, file);
        if (!existsSync(from)) return;
        if (statSync(from).isFile()) return place(from, join(directory, file));
        for (const inner of globSync('*', { cwd: from })) await copy(join(file, inner));
      };
      for (const file of [`usr/share/doc/${name}/copyright`, ...(files === undefined ? [] : [files])]) await copy(file);
      await writeAuthorities(root, directory);
    }),
  );
}

async function writeAuthorities(root: ProgramRoot, directory: string): Promise<void> {
  const authorities = globSync('usr/share/ca-certificates/*/*.crt', { cwd: root.directory }).sort();
  await mkdir(join(directory, 'etc/ssl/certs'), { recursive: true });
  await writeFile(
    join(directory, 'etc/ssl/certs/ca-certificates.crt'),
    authorities.map((file) => readFileSync(join(root.directory, file), 'utf8')).join('\n'),
  );
}

/** For a program that needs no library but the loader. */
function condaRoot(context: BuildContext, { conda: name, sha256, path }: Extract<ImageSource, { conda: string }>): Promise<Part> {
  const architecture = hostArchitecture();
  if (architecture !== 'amd64')
    throw new Failure('BUNDLE_BUILD', `conda-forge has ${name} only for amd64`, {
      remedy: 'use --from release, or --image with an archive of the official image',
    });
  return cachedPart(context.parts, `root-${name}`, [defaultRelease, sha256, path], (directory) =>
    withProgramRoot(context, { part: name, architecture, packages: ['ca-certificates'] }, async (root) => {
      await unpackConda(context, { conda: name, sha256, path }, directory);
      await writeImageRoot(root, directory, {});
      await writeAuthorities(root, directory);
    }),
  );
}
