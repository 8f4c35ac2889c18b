/** The files of a bundle before it is written: each with its entry in the manifest. */

import { join } from 'node:path';
import type { Architecture, BundleFile } from '../model/bundle.ts';
import { cniFolder, cniPlugins, cniVersion } from '../versions/cni-plugins.ts';
import { containerRuntime, runtimeFolder } from '../versions/container-runtime.ts';
import type { BuildContext } from './build-context.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { type Image, writeImageArchive } from './image-archive.ts';

/** A file of the bundle, and the path from which it is copied. */
export interface SourceFile {
  readonly file: BundleFile;
  readonly source: string;
}

/** `path`: in the part. */
export function sourceFile(part: Part, path: string, file: Omit<BundleFile, 'sha256' | 'bytes'>): SourceFile {
  const digest = part.files[path] ?? { sha256: '', bytes: 0 };
  return { file: { ...file, ...digest }, source: join(part.directory, path) };
}

/** A program of the container runtime, or a CNI plugin. Its folder in the bundle names the versions. */
export function runtimeFile(part: Part, name: string): SourceFile {
  const folder = name in cniPlugins ? cniFolder(cniVersion) : runtimeFolder(containerRuntime);
  return sourceFile(part, name, { part: 'binary', path: `binaries/${folder}/${name}`, names: [name] });
}

/** Writes images/NAME.tar, unless it is cached. */
export async function imageFile(
  context: BuildContext,
  architecture: Architecture,
  name: string,
  images: readonly Image[],
): Promise<SourceFile> {
  // The paths of parts contain the digests of their inputs, and so identify their content.
  const part = await cachedPart(context.parts, `images-${name}`, JSON.stringify(['layout 1', images]), async (directory) => {
    context.emit({ kind: 'progress', task: 'bundle', message: `writing images/${name}.tar`, usualSeconds: 3 });
    await writeImageArchive(join(directory, `${name}.tar`), architecture, images, context.signal);
  });
  const references = images.flatMap((image) => image.references);
  return sourceFile(part, `${name}.tar`, { part: 'image', path: `images/${name}.tar`, images: references });
}
