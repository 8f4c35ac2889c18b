/** Opens a bundle after verifying all its files. */

import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Bundle, BundleContents, BundleTrust } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { errorCode, Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import { defaultBundlePath } from './bundle-paths.ts';
import { unpackTar } from './bundle-tar.ts';
import { bundleProblems, invalidBundle, validContents } from './check-files.ts';
import { checkTrust, signatureName } from './check-trust.ts';
import { packageArchives } from './package-archives.ts';
import { manifestName } from './parse-manifest.ts';

export interface OpenOptions {
  readonly emit?: Emit;
  readonly signal?: AbortSignal;
  /** if-changed (default): skip files with the same size, times and inode as in their last verification. */
  readonly hash?: 'always' | 'if-changed';
  /** The Kubernetes version to open. Throws BUNDLE if the bundle does not have it. Default: the oldest one. */
  readonly version?: string;
  /** Checked before anything in the bundle is used. Default: every complete bundle is accepted. */
  readonly trust?: BundleTrust | undefined;
}

/** A directory whose files are verified. */
export interface VerifiedDirectory {
  readonly directory: string;
  readonly contents: BundleContents;
}

/** Opens a directory, or a tar, which is unpacked into the cache, for one Kubernetes version. Throws BUNDLE with all problems. */
export async function openBundle(path: string, options: OpenOptions = {}): Promise<Bundle> {
  const { directory, contents } = await openContents(path, options);
  const { version = contents.versions[0]?.kubernetesVersion, signal } = options;
  const [first, ...others] = await Promise.all(
    contents.versions
      .filter(({ kubernetesVersion }) => kubernetesVersion === version)
      .map(async (manifest) => ({ directory, manifest, packageArchives: await packageArchives(directory, manifest, signal) })),
  );
  if (first === undefined) throw otherVersions(path, contents, version);
  return others.length === 0 ? first : { ...first, others };
}

/** The same for all its versions. */
export async function openContents(path: string, options: Omit<OpenOptions, 'version'> = {}): Promise<VerifiedDirectory> {
  const absolute = resolve(path);
  const found = await stat(absolute).catch((cause: unknown) => {
    if (errorCode(cause) !== 'ENOENT') throw unreadable(absolute, cause);
    throw new Failure('BUNDLE', `there is no bundle at ${absolute}`, {
      remedy: existsSync(join(defaultBundlePath(), manifestName))
        ? `set spec.bundle, or --pkg, to ${defaultBundlePath()}: trivet bundle create has made it`
        : `trivet bundle create --output ${absolute}; the first time it takes minutes, and 15 to 30 if it compiles Kubernetes`,
      cause,
    });
  });
  if (found.isDirectory()) return { directory: absolute, contents: await verifiedContents(absolute, options) };
  return unpackTar(absolute, (directory, digest) => verifiedContents(directory, { ...options, trust: { digest } }), options);
}

/** Verifies the directory of a bundle: what the operator demands of it first, then every file. */
export async function verifiedContents(
  directory: string,
  { signal, hash = 'if-changed', trust = {} }: OpenOptions,
): Promise<BundleContents> {
  const text = await readFile(join(directory, manifestName), 'utf8').catch((cause: unknown) => {
    if (errorCode(cause) !== 'ENOENT') throw unreadable(join(directory, manifestName), cause);
    throw new Failure('BUNDLE', `${directory} is not a bundle: it has no ${manifestName}`, {
      remedy: 'use the directory that `trivet bundle create` has written, or create a new bundle',
      cause,
    });
  });
  await checkTrust(directory, text, trust, () => readFile(join(directory, signatureName), 'utf8').catch(() => undefined));
  const contents = validContents(directory, text);
  const problems = await bundleProblems(directory, contents, { hash, ...(signal && { signal }) });
  if (problems.length > 0) throw invalidBundle(directory, problems);
  return contents;
}

function unreadable(path: string, cause: unknown): Failure {
  return new Failure('BUNDLE', `${path} ${fileProblem(cause)}`, { remedy: `ls -l ${path}`, cause });
}

function otherVersions(path: string, { versions }: BundleContents, wanted: string | undefined): Failure {
  const found = [...new Set(versions.map(({ kubernetesVersion }) => kubernetesVersion))];
  return new Failure('BUNDLE', `the bundle ${path} contains Kubernetes ${found.join(' and ')}, but not ${wanted}`, {
    remedy: `to upgrade a running cluster: trivet upgrade ${wanted}; for a new one, use a bundle of ${wanted}, or set spec.kubernetes.version to ${found.at(-1)}`,
  });
}
