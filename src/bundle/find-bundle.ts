/** Finds a bundle with a Kubernetes version: for an upgrade, and where the operator names none. */

import { existsSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { minorOf } from '../versions/versions.ts';
import { defaultBundlePath, defaultRelease, hostArchitecture } from './bundle-paths.ts';
import { manifestOf } from './bundle-tar.ts';
import { manifestName } from './parse-manifest.ts';

/**
 * `current`: path of the bundle that the cluster has now, which may have several versions. Its neighbour of the same name with the other version
 * comes next, as it is for the same release of the hosts; then the bundles that `bundle create` has written. Throws BUNDLE with the command
 * that creates the missing one.
 */
export async function findBundle(version: string, current: string | undefined): Promise<string> {
  const architectures = current === undefined ? [] : await valuesIn(current, 'architecture');
  const name = current === undefined ? '' : basename(current);
  const renamed = name.replace(/v?\d+\.\d+\.\d+/, (found) => (found.startsWith('v') ? version : version.slice(1)));
  const neighbour = current === undefined || renamed === name ? [] : [join(dirname(current), renamed)];
  const candidates = [...(current === undefined ? [] : [current]), ...neighbour, defaultBundlePath(version), ...(await created())];
  for (const path of candidates) if (await hasVersion(path, version, architectures)) return path;
  const arch = architectures.every((one) => one === hostArchitecture()) ? '' : ` --arch ${architectures.join()}`;
  const [, release] = /^(?:v\d+\.\d+\.\d+-)+([a-z]+)-/.exec(name) ?? [];
  const more = release === undefined || release === defaultRelease ? '' : ` --release ${release}`;
  throw new Failure('BUNDLE', `there is no bundle of Kubernetes ${version}, which the upgrade needs; nothing was changed`, {
    remedy: `trivet bundle create --kubernetes ${minorOf(version)}${more}${arch}; the first time it takes 15 to 30 minutes. Then run the same command again`,
  });
}

/** The bundle that `bundle create` has written for this version and these releases; undefined if there is none. */
export async function createdBundle(
  version: string,
  releases: readonly string[] = [defaultRelease],
  architectures: readonly Architecture[] = [hostArchitecture()],
): Promise<string | undefined> {
  const end = ['', ...releases].join('-');
  const candidates = [
    defaultBundlePath(version, releases, architectures),
    ...(await created()).filter((path) => path.replace(/(-a(md|rm)64)+$/, '').endsWith(end)),
  ];
  for (const path of candidates) if (await hasVersion(path, version, architectures)) return path;
  return undefined;
}

/** Of any version, in the cache. */
export async function bundleWithRclone(): Promise<string | undefined> {
  return (await created()).findLast((path) => path.endsWith(hostArchitecture()) && existsSync(join(path, 'binaries/rclone.tar.gz')));
}

/** In the cache. */
async function created(): Promise<readonly string[]> {
  const directory = dirname(defaultBundlePath());
  return (await readdir(directory).catch(() => [])).toSorted().map((name) => join(directory, name));
}

async function hasVersion(path: string, version: string, architectures: readonly string[]): Promise<boolean> {
  const [versions, present] = await Promise.all([valuesIn(path, 'kubernetesVersion'), valuesIn(path, 'architecture')]);
  return versions.includes(version) && architectures.every((one) => present.includes(one));
}

/** Of a key of the manifest, unverified: openBundle() verifies the bundle. */
async function valuesIn(path: string, key: string): Promise<readonly string[]> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return [];
  const reading = found.isDirectory() ? readFile(join(path, manifestName), 'utf8') : manifestOf(path);
  const text = await reading.catch(() => '');
  return [...text.matchAll(new RegExp(`"${key}": *"([^"]+)"`, 'g'))].map(([, value = '']) => value);
}
