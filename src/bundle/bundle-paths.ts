/** Paths of bundles, their parts and unpacked archives on the operator's computer. */

import { arch } from 'node:os';
import { join } from 'node:path';
import { cacheDirectory, stateDirectory } from '../local/directories.ts';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { defaultKubernetesVersion } from '../versions/versions.ts';

/** Default Debian release of `bundle create`. */
export const defaultRelease = 'trixie';

/** Returns the default path of a bundle: …/trivet/bundles/v1.34.4-trixie-amd64. `version`: several are joined by -. */
export function defaultBundlePath(
  version: string = defaultKubernetesVersion,
  releases: readonly string[] = [defaultRelease],
  architectures: readonly Architecture[] = [hostArchitecture()],
): string {
  return join(cacheDirectory(), 'bundles', [version, ...releases, ...architectures].join('-'));
}

/** Returns the directory of finished parts, whose names contain a digest of their inputs. It can be deleted at any time. */
export function partsDirectory(): string {
  return join(cacheDirectory(), 'build');
}

/** Returns the directory of unpacked bundles, each named by the SHA-256 of its manifest. */
export function unpackedDirectory(): string {
  return join(cacheDirectory(), 'unpacked');
}

/** Returns the directory of package archives, one tar for each set of packages. */
export function packageArchivesDirectory(): string {
  return join(cacheDirectory(), 'package-archives');
}

/** Returns the log of the compiler and apt, to which builds append. */
export function buildLogPath(): string {
  return join(stateDirectory(), 'logs', 'bundle-create.log');
}

/** Returns the processor architecture of this computer, as named by Debian and Go. */
export function hostArchitecture(): Architecture {
  const name = arch();
  if (name === 'x64') return 'amd64';
  if (name === 'arm64') return 'arm64';
  throw new Failure('BUNDLE_BUILD', `cannot build a bundle on this computer: its architecture is ${name}`, {
    remedy: 'build the bundle on an amd64 or arm64 computer',
  });
}
