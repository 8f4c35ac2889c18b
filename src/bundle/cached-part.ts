/** Builds and caches the parts of a bundle: each is built in a temporary directory, and renamed when it is complete. */

import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { shippedDirectory } from '../local/platform.ts';
import type { Json } from '../model/json.ts';
import { type Digest, hashFile, sha256 } from './hash-file.ts';
import { parseDigests } from './parse-manifest.ts';

export interface Part {
  /** Absolute path. The complete directory is deleted if a file in it is corrupt. */
  readonly directory: string;
  /** Digests by path relative to the directory. */
  readonly files: Readonly<Record<string, Digest>>;
}

const record = 'files.json';

/**
 * Returns the shipped or cached part for the inputs, or builds it. The caller must hold the build lock, because temporary directories of this part
 * are deleted.
 */
export async function cachedPart(root: string, name: string, inputs: Json, build: (directory: string) => Promise<void>): Promise<Part> {
  const directory = join(root, `${name}-${sha256(JSON.stringify(inputs)).slice(0, 16)}`);
  const existing = (await readPart(join(shippedDirectory(), basename(directory)))) ?? (await readPart(directory));
  if (existing !== undefined) return existing;
  await mkdir(root, { recursive: true });
  for (const left of await readdir(root)) {
    if (left.startsWith(`.${name}-`)) await rm(join(root, left), { recursive: true, force: true });
  }
  await rm(directory, { recursive: true, force: true });
  const temporary = await mkdtemp(join(root, `.${name}-`));
  try {
    await build(temporary);
    const files: Record<string, Digest> = {};
    for (const path of await filesBelow(temporary)) files[path] = await hashFile(join(temporary, path));
    await writeFile(join(temporary, record), JSON.stringify(files, null, 1));
    await rename(temporary, directory);
    return { directory, files };
  } catch (error) {
    await rm(temporary, { recursive: true, force: true });
    throw error;
  }
}

/** Returns the files below a directory as sorted relative paths. */
export async function filesBelow(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort();
}

async function readPart(directory: string): Promise<Part | undefined> {
  try {
    const files = parseDigests(await readFile(join(directory, record), 'utf8'));
    for (const [path, { bytes }] of Object.entries(files)) {
      if ((await stat(join(directory, path))).size !== bytes) return undefined;
    }
    return { directory, files };
  } catch {
    return undefined;
  }
}
