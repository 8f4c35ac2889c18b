/** Combines the files of several Kubernetes versions and architectures into one bundle. Equal files are in it once. */

import type { BundleFile, BundleManifest } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { isOlder } from '../versions/upgrade-path.ts';
import type { CombinedManifest } from './parse-manifest.ts';
import type { SourceFile } from './source-file.ts';

/** What one Kubernetes version brings into a bundle. */
export interface VersionFiles {
  readonly manifest: BundleManifest;
  /** The files of the manifest, and where they are. */
  readonly files: readonly SourceFile[];
}

export interface CombinedFiles {
  /** The text of manifest.json. */
  readonly manifest: string;
  readonly files: readonly SourceFile[];
}

/**
 * The same whatever the order, and whether bundles are combined at once or one after another. A single version has the format that every
 * trivet reads. Throws BUNDLE_BUILD for bundles that cannot be one: with different files for a version, or other versions for each architecture.
 */
export function combineVersions(given: readonly VersionFiles[]): CombinedFiles {
  const sorted = given.map(withPlainPaths).sort((one, other) => one.manifest.architecture.localeCompare(other.manifest.architecture));
  const groups = [...Map.groupBy(sorted, ({ manifest }) => manifest.architecture).values()].map(uniqueVersions);
  const names = groups.map((versions) => versions.map(({ manifest }) => manifest.kubernetesVersion).join(' and '));
  if (new Set(names).size > 1) {
    throw new Failure('BUNDLE_BUILD', `the bundles have Kubernetes ${names[0]} for amd64, but ${names[1]} for arm64`, {
      remedy: 'combine the same versions for both: trivet bundle create --arch amd64,arm64',
    });
  }
  const parts = groups.map((versions) => ofOneArchitecture(groups.length > 1 ? versions.map(inOwnFolder) : versions));
  const architectures = parts.map(({ manifest }) => manifest);
  const manifest = parts.length > 1 ? { formatVersion: 3, architectures } : architectures[0];
  return { manifest: `${JSON.stringify(manifest, null, 2)}\n`, files: parts.flatMap(({ files }) => files) };
}

function inOwnFolder({ manifest, files }: VersionFiles): VersionFiles {
  return {
    manifest,
    files: files.map(({ file, source }) => ({ source, file: { ...file, path: `${manifest.architecture}/${file.path}` } })),
  };
}

function ofOneArchitecture(versions: readonly VersionFiles[]): Pick<CombinedFiles, 'files'> & { readonly manifest: object } {
  const [first, ...others] = versions;
  if (first === undefined) throw new Failure('INTERNAL', 'no version to combine');
  const { architecture } = first.manifest;
  if (others.length === 0) return { manifest: { ...first.manifest, files: first.files.map(({ file }) => file) }, files: first.files };
  const placed = place(versions);
  const combined: CombinedManifest = {
    formatVersion: 2,
    versions: versions.map(({ manifest: { kubernetesVersion, etcdVersion, pauseImage } }) => ({
      kubernetesVersion,
      etcdVersion,
      pauseImage,
    })),
    architecture,
    files: placed.map(({ file, versions: only }) => listed(file, only.length === versions.length ? undefined : only)),
  };
  return { manifest: combined, files: placed };
}

/** binaries/v1.35.12/kube → binaries/kube: as in a bundle of only this version. */
export function withPlainPaths({ manifest, files }: VersionFiles): VersionFiles {
  const folder = `/${manifest.kubernetesVersion}/`;
  return {
    manifest,
    files: files.map(({ file, source }) => ({
      source,
      file: { ...file, path: file.path.replace(folder, '/').replace(/^a(md|rm)64\//, '') },
    })),
  };
}

/** Oldest first. */
function uniqueVersions(given: readonly VersionFiles[]): readonly VersionFiles[] {
  const versions = new Map<string, VersionFiles>();
  for (const one of given) {
    const { kubernetesVersion } = one.manifest;
    const same = versions.get(kubernetesVersion);
    if (same !== undefined && digestsOf(same) !== digestsOf(one)) {
      throw new Failure('BUNDLE_BUILD', `two of the bundles have Kubernetes ${kubernetesVersion}, but not the same files`, {
        remedy: 'leave one of them out; for several Debian releases: trivet bundle create --release NAME --release NAME',
      });
    }
    versions.set(kubernetesVersion, one);
  }
  return [...versions.values()].sort((one, other) => (isOlder(one.manifest.kubernetesVersion, other.manifest.kubernetesVersion) ? -1 : 1));
}

function digestsOf({ files }: VersionFiles): string {
  return files
    .map(({ file }) => `${file.path} ${file.sha256}`)
    .sort()
    .join('\n');
}

interface PlacedFile extends SourceFile {
  readonly versions: readonly string[];
}

/** Where versions have different files of the same name, each gets a folder. Hosts only see the last part of a path. */
function place(versions: readonly VersionFiles[]): readonly PlacedFile[] {
  const all = versions.flatMap(({ manifest, files }) => files.map((one) => ({ ...one, version: manifest.kubernetesVersion })));
  const placed = [...Map.groupBy(all, ({ file }) => file.path)].flatMap(([path, named]) => {
    const contents = [...Map.groupBy(named, ({ file }) => meaningOf(file)).values()];
    return contents.flatMap((same): readonly PlacedFile[] => {
      const [first] = same;
      if (first === undefined) return [];
      const slash = path.lastIndexOf('/');
      const own = contents.length === 1 ? path : `${path.slice(0, slash)}/${first.version}${path.slice(slash)}`;
      return [{ source: first.source, file: { ...first.file, path: own }, versions: same.map(({ version }) => version) }];
    });
  });
  return placed.sort((one, other) => (one.file.path < other.file.path ? -1 : 1));
}

/** The same package may need others that only one of the versions has. */
function meaningOf({ sha256, names, images, package: packaged }: BundleFile): string {
  return JSON.stringify([sha256, names, images, packaged?.needs]);
}

/** The parts of a file in the types that the parser expects. */
function listed(
  { part, path, sha256, bytes, names = [], images = [], digests, package: packaged }: BundleFile,
  only: readonly string[] | undefined,
) {
  const common = { path, sha256, bytes, ...(only === undefined ? {} : { versions: [...only] }) };
  switch (part) {
    case 'binary':
      return { part, names: [...names], ...common };
    case 'image':
      return { part, images: [...images], ...(digests === undefined ? {} : { digests: { ...digests } }), ...common };
    case 'package':
      if (packaged === undefined) throw new Failure('INTERNAL', `${path} is a package without a name`);
      return { part, package: { ...packaged, needs: [...packaged.needs] }, ...common };
  }
}
