/** Writes the files of a bundle to a directory or a tar, unless it is there already. */

import { readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../local/directories.ts';
import { exists } from '../local/exists.ts';
import { Failure } from '../model/failure.ts';
import type { BuildContext } from './build-context.ts';
import { unpackedDirectory } from './bundle-paths.ts';
import { manifestOf, packTar } from './bundle-tar.ts';
import type { CombinedFiles } from './combine-versions.ts';
import { sha256 } from './hash-file.ts';
import { openContents, type VerifiedDirectory } from './open-bundle.ts';
import { manifestName, parseManifest } from './parse-manifest.ts';
import { writeDirectory } from './write-directory.ts';

/** `output`: an absolute path; a tar if it ends in .tar. Replaces only another bundle. */
export async function writeBundle(context: BuildContext, output: string, { manifest, files }: CombinedFiles): Promise<VerifiedDirectory> {
  const asTar = output.endsWith('.tar');
  if (asTar && (await exists(output)) && 'problems' in parseManifest(await manifestOf(output).catch(() => '')))
    throw new Failure('BUNDLE_BUILD', `${output} exists and is not a bundle`, { remedy: 'choose another --output, or delete it' });
  // A tar is packed from the directory that it would be unpacked into.
  const directory = asTar ? join(unpackedDirectory(), sha256(manifest)) : output;
  const bundle = (await current(context, directory, manifest)) ?? (await writeDirectory(context, directory, manifest, files));
  if (!asTar || (await current(context, output, manifest)) !== undefined) return bundle;
  await writeTarOf(context, bundle.directory, output);
  return openContents(output, { emit: context.emit, ...(context.signal && { signal: context.signal }) });
}

/** Packs a verified directory. The tar appears at once, or not at all. */
export async function writeTarOf(
  { emit, signal }: Pick<BuildContext, 'emit' | 'signal'>,
  directory: string,
  output: string,
): Promise<void> {
  emit({ kind: 'progress', task: 'bundle', message: `writing ${output}`, usualSeconds: 3 });
  makeDirectory(dirname(output));
  const temporary = `${output}.${process.pid}.part`;
  try {
    await packTar(directory, temporary, signal);
    await rename(temporary, output);
  } finally {
    await rm(temporary, { force: true });
  }
}

/** Returns the existing bundle if it has the same manifest and is not corrupt. */
async function current({ emit, signal }: BuildContext, path: string, manifest: string): Promise<VerifiedDirectory | undefined> {
  const bundle = await openContents(path, { emit, hash: 'always', ...(signal && { signal }) }).catch(() => undefined);
  if (bundle === undefined) return undefined;
  return (await readFile(join(bundle.directory, manifestName), 'utf8')) === manifest ? bundle : undefined;
}
