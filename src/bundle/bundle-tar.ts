/** Packs a bundle into one tar, and unpacks it into the cache while verifying its files. */

import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type Extract, extract } from 'tar-stream';
import { exists } from '../local/exists.ts';
import type { BundleContents, BundleTrust } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { Failure, messageOf } from '../model/failure.ts';
import { unpackedDirectory } from './bundle-paths.ts';
import { invalidBundle, validContents, wrongDigest } from './check-files.ts';
import { checkTrust, signatureName } from './check-trust.ts';
import { bytesOf, hashStream, readChunk, sha256 } from './hash-file.ts';
import { isInside, manifestName } from './parse-manifest.ts';
import { writeTar } from './write-tar.ts';

/** Writes a reproducible tar of a verified directory, with the manifest and its signature first. */
export async function packTar(directory: string, file: string, signal?: AbortSignal): Promise<void> {
  const { files: listed } = validContents(directory, await readFile(join(directory, manifestName), 'utf8'));
  const signed = (await exists(join(directory, signatureName))) ? [signatureName] : [];
  const paths = [manifestName, ...signed, ...listed.map(({ path }) => path).sort()];
  const entries = paths.map((path) => ({ kind: 'file' as const, path, source: join(directory, path), mode: 0o644 }));
  await writeTar(file, entries, signal);
}

export interface UnpackOptions {
  readonly emit?: Emit;
  readonly signal?: AbortSignal;
  readonly trust?: BundleTrust | undefined;
}

/**
 * Unpacks a tar, unless an earlier run has unpacked the same bundle. The directory is named by the digest of the manifest, which contains
 * the digests of all files. `verify`: verifies that directory, and accepts only the manifest with this digest.
 */
export async function unpackTar(
  file: string,
  verify: (directory: string, digest: string) => Promise<BundleContents>,
  { emit, signal, trust = {} }: UnpackOptions,
): Promise<{ readonly directory: string; readonly contents: BundleContents }> {
  const text = await manifestOf(file, signal);
  await checkTrust(file, text, trust, () => textIn(file, signatureName, signal));
  const digest = sha256(text);
  const directory = join(unpackedDirectory(), digest);
  const contents = validContents(file, text);
  const unpacked = (await exists(directory)) ? await verify(directory, digest).catch(() => undefined) : undefined;
  if (unpacked !== undefined) return { directory, contents: unpacked };
  emit?.({ kind: 'progress', task: 'bundle', message: `unpacking ${file}`, usualSeconds: 5 });
  const temporary = `${directory}.${randomUUID()}`;
  try {
    await readFiles(file, contents, { signal, to: temporary });
    await writeFile(join(temporary, manifestName), text);
    await rm(directory, { recursive: true, force: true });
    await rename(temporary, directory);
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
  return { directory, contents: await verify(directory, digest) };
}

/** Compares a tar with its manifest, without unpacking it. */
export async function verifyTar(file: string, { signal, trust = {} }: Omit<UnpackOptions, 'emit'>): Promise<BundleContents> {
  const text = await manifestOf(file, signal);
  await checkTrust(file, text, trust, () => textIn(file, signatureName, signal));
  const contents = validContents(file, text);
  await readFiles(file, contents, { signal, to: undefined });
  return contents;
}

/** Returns the text of manifest.json, which is the first file of the tar. Throws BUNDLE if there is none. */
export async function manifestOf(file: string, signal?: AbortSignal): Promise<string> {
  const text = await textIn(file, manifestName, signal);
  if (text !== undefined) return text;
  throw new Failure('BUNDLE', `${file} is not a bundle: it has no ${manifestName}`, {
    remedy: 'use the file that `trivet bundle create` has written',
  });
}

async function textIn(file: string, name: string, signal: AbortSignal | undefined): Promise<string | undefined> {
  for await (const { path, entry } of files(file, signal)) if (path === name) return (await buffer(bytesOf(entry))).toString('utf8');
  return undefined;
}

type Entry = Extract extends AsyncIterable<infer E> ? E : never;

interface ReadOptions {
  readonly signal: AbortSignal | undefined;
  /** Directory to write the files to; undefined: only verify. */
  readonly to: string | undefined;
}

/** Throws BUNDLE with all differences between the files of the tar and its manifest. */
async function readFiles(file: string, contents: BundleContents, { signal, to }: ReadOptions): Promise<void> {
  const listed = new Map(contents.files.map((one) => [one.path, one]));
  const problems: string[] = [];
  for await (const { path, entry } of files(file, signal)) {
    const expected = listed.get(path);
    if (path === signatureName) continue;
    if (expected === undefined) {
      const same = path === manifestName && (await hashStream(entry)).sha256 === contents.digest;
      if (!same) problems.push(path === manifestName ? `${manifestName}: appears twice in the archive` : `${path}: not in ${manifestName}`);
      continue;
    }
    listed.delete(path);
    if (to !== undefined) await mkdir(dirname(join(to, path)), { recursive: true });
    const digest = await hashStream(entry, to && join(to, path));
    if (digest.bytes !== expected.bytes) problems.push(`${path}: ${digest.bytes} bytes instead of ${expected.bytes}`);
    else if (digest.sha256 !== expected.sha256) problems.push(wrongDigest(expected, digest.sha256));
  }
  for (const path of listed.keys()) problems.push(`${path}: missing`);
  if (problems.length > 0) throw invalidBundle(file, problems);
}

/**
 * Iterates over the files of a tar. Throws BUNDLE for a corrupt tar, and for entries that are not regular files or are outside the bundle.
 */
async function* files(file: string, signal?: AbortSignal): AsyncGenerator<{ readonly path: string; readonly entry: Entry }> {
  const source = createReadStream(file, { highWaterMark: readChunk, ...(signal && { signal }) });
  const tar = extract();
  source.once('error', (error) => tar.destroy(error)).pipe(tar);
  try {
    for await (const entry of tar) {
      const path = safePath(file, entry);
      if (path !== undefined) yield { path, entry };
      entry.resume();
    }
  } catch (cause) {
    if (cause instanceof Failure || signal?.aborted) throw cause;
    throw new Failure('BUNDLE', `${file} is not a valid tar, or is truncated: ${messageOf(cause)}`, {
      remedy: 'copy it again from its source',
      cause,
    });
  } finally {
    source.destroy();
  }
}

function safePath(file: string, { header }: Entry): string | undefined {
  const path = header.name.replace(/^(\.\/)+/, '').replace(/\/$/, '');
  const directory = header.type === 'directory';
  if (directory && (path === '' || path === '.')) return undefined;
  if (!isInside(path)) throw invalidBundle(file, [`${JSON.stringify(header.name)}: is outside the bundle`]);
  if (directory) return undefined;
  if (header.type !== 'file' && header.type !== 'contiguous-file') throw invalidBundle(file, [`${path}: is a ${header.type}, not a file`]);
  return path;
}
