/** Creates an offline bundle: official releases or Kubernetes compiled on this computer, and Debian packages. */

import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { BundleManifest } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import type { Versions } from '../versions/minor-versions.ts';
import { isOlder } from '../versions/upgrade-path.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../versions/versions.ts';
import type { BuildContext } from './build-context.ts';
import { withBuildLock } from './build-lock.ts';
import { pauseImage } from './bundle-images.ts';
import { buildLogPath, defaultBundlePath, defaultRelease, hostArchitecture, partsDirectory } from './bundle-paths.ts';
import type { Part } from './cached-part.ts';
import { chooseSources, type OriginChoice } from './choose-sources.ts';
import { combineVersions, type VersionFiles } from './combine-versions.ts';
import { compiledFiles } from './compiled-files.ts';
import { type DebFile, debFile, debianPackages, neededAmong } from './debian-packages.ts';
import { hostTools } from './host-tools.ts';
import { officialFiles } from './official/official-files.ts';
import type { VerifiedDirectory } from './open-bundle.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { writeBundle } from './write-bundle.ts';
import { isDiskFull } from './write-tar.ts';

export interface CreateOptions extends OriginChoice {
  /** Minors (1.35) or their newest patches, or the versions of all parts; default: defaultKubernetesVersion. */
  readonly versions?: readonly (string | Versions)[];
  /** Debian code names, for hosts that run the programs of their distribution. Default: trixie. */
  readonly releases?: readonly string[];
  /** A directory, or a file with the suffix .tar. Default: defaultBundlePath(). */
  readonly output?: string;
  /** Any text. If it differs from that of the cached packages, they are downloaded again. */
  readonly refresh?: string;
  /**
   * Whether the bundle has containerd, runc and the CNI plugins; otherwise, hosts get those of their distribution. Default: yes, unless they
   * would have to be compiled without a C compiler.
   */
  readonly containerd?: boolean;
  readonly emit: Emit;
  readonly signal?: AbortSignal;
}

/**
 * Builds only parts that are not in the cache, and does not rewrite an output that is up to date. Throws BUNDLE_BUILD, TOOL_MISSING,
 * DISK_FULL or USAGE; finished parts stay in the cache.
 */
export async function createBundle(options: CreateOptions): Promise<VerifiedDirectory> {
  const { emit, signal, versions: wanted = [defaultKubernetesVersion], releases = [defaultRelease], refresh = '' } = options;
  const resolved = wanted.map((one) => (typeof one === 'string' ? versionsToBuild(one) : one));
  const versions = [...new Set(resolved)].sort((one, other) => (isOlder(one.kubernetes, other.kubernetes) ? -1 : 1));
  const names = versions.map(({ kubernetes }) => kubernetes).join('-');
  const output = resolve(options.output ?? defaultBundlePath(names, releases));
  const architecture = hostArchitecture();
  const context: BuildContext = { parts: partsDirectory(), log: buildLogPath(), emit, signal };
  await mkdir(dirname(context.log), { recursive: true });
  return withBuildLock(context.parts, { emit, signal }, async () => {
    const sources = await chooseSources(options, output, context);
    const contents = { architecture, containerd: options.containerd, refresh };
    const supplies = [];
    for (const one of versions) {
      const supply = await (sources === undefined ? compiledFiles(context, one, contents) : officialFiles(context, sources, one, contents));
      supplies.push({ versions: one, supply });
    }
    const packages = new Map<string, Part>();
    for (const release of releases) packages.set(release, await debianPackages(context, release, architecture, refresh));
    const packaged: SourceFile[] = [...(await hostTools(context, architecture, refresh))];
    for (const [release, part] of packages) packaged.push(...(await packageFiles(context, release, part)));
    const parts: VersionFiles[] = [];
    for (const { versions: one, supply } of supplies) {
      const files = [...(await supply()), ...packaged];
      const manifest: BundleManifest = {
        formatVersion: 1,
        kubernetesVersion: one.kubernetes,
        architecture,
        etcdVersion: one.etcd,
        pauseImage: pauseImage(one),
        files: files.map(({ file }) => file),
      };
      parts.push({ manifest, files });
    }
    return writeBundle(context, output, combineVersions(parts));
  }).catch((error: unknown) => {
    if (!isDiskFull(error)) throw error;
    throw new Failure('DISK_FULL', `cannot write the bundle: ${error.message}`, {
      remedy: `free some space (df -h ${context.parts} ${dirname(output)}), and run the same command again`,
      cause: error,
    });
  });
}

async function packageFiles(context: BuildContext, release: string, part: Part): Promise<readonly SourceFile[]> {
  const paths = Object.keys(part.files).filter((path) => path.startsWith('debs/'));
  const debs: { readonly path: string; readonly deb: DebFile }[] = [];
  for (const path of paths) debs.push({ path, deb: await debFile(context, join(part.directory, path)) });
  const needs = neededAmong(debs.map(({ deb }) => deb));
  return debs.map(({ path, deb: { name, version } }) => {
    const described = { name, version, release, needs: needs.get(name) ?? [] };
    const file = { part: 'package' as const, path: `packages/${release}/${path.slice('debs/'.length)}`, package: described };
    return sourceFile(part, path, file);
  });
}
