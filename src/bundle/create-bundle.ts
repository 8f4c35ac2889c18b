/** Creates an offline bundle: official releases or Kubernetes compiled on this computer, and Debian packages. */

import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { runsHere } from '../local/platform.ts';
import type { Architecture, BundleManifest, BundleTrust } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import type { Versions } from '../versions/minor-versions.ts';
import { isOlder } from '../versions/upgrade-path.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../versions/versions.ts';
import { type AddonContents, isOfAddons, withAddonFiles, withDefaultFiles } from './addon-files.ts';
import type { BuildContext } from './build-context.ts';
import { withBuildLock } from './build-lock.ts';
import { pauseImage } from './bundle-images.ts';
import { buildLogPath, defaultBundlePath, defaultRelease, hostArchitecture, partsDirectory } from './bundle-paths.ts';
import type { Part } from './cached-part.ts';
import { chooseSources, filesAt, type OriginChoice } from './choose-sources.ts';
import { combineVersions, type VersionFiles, withPlainPaths } from './combine-versions.ts';
import { compiledFiles } from './compiled-files.ts';
import { type DebFile, debFile, debianPackages, neededAmong } from './debian-packages.ts';
import { hostTools } from './host-tools.ts';
import { officialFiles } from './official/official-files.ts';
import { sideBySide } from './official/side-by-side.ts';
import type { Sources } from './official/sources.ts';
import { openContents, type VerifiedDirectory } from './open-bundle.ts';
import { rcloneFile } from './rclone.ts';
import { hasTool } from './require-tool.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { writeBundle } from './write-bundle.ts';
import { isDiskFull } from './write-tar.ts';

/** An existing bundle, of which the new one gets what it has for add-ons. `whole`: also its Kubernetes, so that no program changes. */
interface Base {
  readonly path: string;
  readonly trust: BundleTrust | undefined;
  readonly whole: boolean;
}

export interface CreateOptions extends OriginChoice {
  /** Minors (1.35) or their newest patches, or the versions of all parts; default: defaultKubernetesVersion. */
  readonly versions?: readonly (string | Versions)[];
  /** Debian code names, for hosts that run the programs of their distribution. Default: trixie, if this computer has apt. */
  readonly releases?: readonly string[];
  /** Default: those of the base, or that of this computer. */
  readonly architectures?: readonly Architecture[];
  /** A directory, or a file with the suffix .tar. Default: defaultBundlePath(). */
  readonly output?: string;
  /** Any text. If it differs from that of the cached packages, they are downloaded again. */
  readonly refresh?: string;
  /**
   * Whether the bundle has containerd, runc and the CNI plugins; otherwise, hosts get those of their distribution. Default: yes, unless they
   * would have to be compiled without a C compiler.
   */
  readonly containerd?: boolean;
  /** Absent: only the images of network-policy. */
  readonly contents?: AddonContents;
  readonly base?: Base;
  /** The programs and images of the only version, from neither its release nor its source. Nothing is added by default. */
  readonly supply?: (context: BuildContext) => Promise<readonly SourceFile[]>;
  readonly emit: Emit;
  readonly signal?: AbortSignal;
}

/**
 * Builds only parts that are not in the cache, and does not rewrite an output that is up to date. Throws BUNDLE_BUILD, TOOL_MISSING,
 * DISK_FULL or USAGE; finished parts stay in the cache.
 */
export async function createBundle(options: CreateOptions): Promise<VerifiedDirectory> {
  const { emit, signal, base, contents, versions: wanted = [defaultKubernetesVersion], releases = [defaultRelease] } = options;
  const resolved = base?.whole ? [] : wanted.map((one) => (typeof one === 'string' ? versionsToBuild(one) : one));
  const versions = [...new Set(resolved)].sort((one, other) => (isOlder(one.kubernetes, other.kubernetes) ? -1 : 1));
  const names = versions.map(({ kubernetes }) => kubernetes).join('-');
  const output = resolve(options.output ?? defaultBundlePath(names, releases, options.architectures));
  const context: BuildContext = { parts: partsDirectory(), log: buildLogPath(), emit, signal };
  await mkdir(dirname(context.log), { recursive: true });
  return withBuildLock(context.parts, { emit, signal }, async () => {
    const sources = await chooseSources(options, base?.whole ? base.path : output, context);
    const replaced = (await filesAt(output))?.some(isOfAddons) ? { path: output, trust: undefined, whole: false } : undefined;
    const from = base ?? replaced;
    const former = from === undefined ? [] : await baseFiles(context, from, output);
    const had = [...new Set(former.map(({ manifest }) => manifest.architecture))];
    const architectures = options.architectures ?? (had.length > 0 ? had : [hostArchitecture()]);
    const foreign = architectures.find((one) => !runsHere(one));
    if (sources === undefined && foreign !== undefined) {
      throw new Failure('BUNDLE_BUILD', `compiling for ${foreign} needs a computer with Linux on ${foreign}`, {
        remedy: 'take the official releases: --from release, perhaps with --mirror daocloud; or compile there, and use trivet bundle merge',
      });
    }
    const parts: VersionFiles[] = [];
    for (const architecture of architectures) {
      const own = former.filter(({ manifest }) => manifest.architecture === architecture);
      // Images from archives cannot be fetched again.
      const carried = own.at(-1)?.files.filter(({ file }) => isOfAddons(file)) ?? [];
      for (const { manifest, files } of base?.whole ? own : await clusterFiles(context, versions, sources, { ...options, architecture })) {
        const given = { ...manifest, sources, mixed: architectures.length > 1, files: [...files, ...carried] };
        const asked = contents === undefined ? given.files : await withAddonFiles(context, given, contents);
        parts.push({ manifest, files: options.supply ? asked : await withDefaultFiles(context, { ...given, files: asked }, contents) });
      }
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

/** What Kubernetes itself needs. */
async function clusterFiles(
  context: BuildContext,
  versions: readonly Versions[],
  sources: Sources | undefined,
  options: CreateOptions & { readonly architecture: Architecture },
): Promise<readonly VersionFiles[]> {
  const { architecture, releases = (await hasTool('apt-config')) ? [defaultRelease] : [], refresh = '' } = options;
  const contents = { architecture, containerd: options.containerd, refresh };
  const programs = async (own: BuildContext): Promise<readonly (readonly SourceFile[])[]> => {
    if (options.supply !== undefined) return [await options.supply(own)];
    // First, to name a missing tool before anything is compiled.
    const supplies = [];
    for (const one of versions)
      supplies.push(await (sources === undefined ? compiledFiles(own, one, contents) : officialFiles(own, sources, one, contents)));
    const found = [];
    for (const supply of supplies) found.push(await supply());
    return found;
  };
  const debian = async (own: BuildContext): Promise<readonly SourceFile[]> => {
    const found: SourceFile[] = [];
    for (const release of releases)
      found.push(...(await packageFiles(own, release, await debianPackages(own, release, architecture, refresh))));
    return [...(await hostTools(own, architecture, refresh)), await rcloneFile(own, architecture, refresh), ...found];
  };
  const [supplied, packaged] = await sideBySide(context, 2, (run) => Promise.all([run(programs), run(debian)]));
  const parts: VersionFiles[] = [];
  for (const [index, one] of versions.entries()) {
    const files = [...(supplied[index] ?? []), ...packaged];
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
  return parts;
}

async function baseFiles({ emit }: BuildContext, { path, trust }: Base, output: string): Promise<readonly VersionFiles[]> {
  if (trust !== undefined && path === output) {
    throw new Failure('USAGE', `the cluster file accepts ${path} only with its digest or signature, which a change would break`, {
      remedy: 'write another bundle with --output PATH; then sign it or take its digest, and name it in the cluster file',
    });
  }
  const { directory, contents } = await openContents(path, { emit, trust }).catch((cause: unknown) => {
    if (!(cause instanceof Failure) || cause.code !== 'BUNDLE') throw cause;
    throw new Failure('BUNDLE', cause.message, {
      findings: cause.findings,
      remedy: `move ${path} away, and run the same command again, with each --image that it had`,
      cause,
    });
  });
  return contents.versions.map((manifest) =>
    withPlainPaths({ manifest, files: manifest.files.map((file) => ({ file, source: join(directory, file.path) })) }),
  );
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
