/** Compares the directory of a bundle with its manifest. */

import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import type { BundleContents, BundleFile } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { filesBelow } from './cached-part.ts';
import { signatureName } from './check-trust.ts';
import { hashFile } from './hash-file.ts';
import { manifestName, parseManifest } from './parse-manifest.ts';
import { readStamps } from './verified-stamps.ts';

export interface CheckOptions {
  readonly hash: 'always' | 'if-changed';
  readonly signal?: AbortSignal;
}

/** Returns one line for each corrupt, missing or additional file, as `path: problem`. Empty: the bundle is complete. */
export async function bundleProblems(directory: string, { files }: BundleContents, options: CheckOptions): Promise<readonly string[]> {
  const stamps = await readStamps(directory);
  const listed = new Set([manifestName, signatureName, ...files.map((file) => file.path)]);
  const extra = (await filesBelow(directory)).filter((path) => !listed.has(path)).map((path) => `${path}: not in ${manifestName}`);
  const problems: string[] = [...extra];
  for (const file of files) {
    const path = join(directory, file.path);
    const found = await lstat(path, { bigint: true }).catch(() => undefined);
    if (found === undefined) problems.push(`${file.path}: missing`);
    else if (!found.isFile()) problems.push(`${file.path}: not a regular file`);
    else if (found.size !== BigInt(file.bytes)) problems.push(`${file.path}: ${found.size} bytes instead of ${file.bytes}`);
    else if (options.hash === 'if-changed' && stamps.has(file, found)) continue;
    else {
      const { sha256 } = await hashFile(path, options.signal);
      if (sha256 === file.sha256) stamps.add(file, found);
      else problems.push(wrongDigest(file, sha256));
    }
  }
  await stamps.save();
  return problems;
}

export function wrongDigest(file: BundleFile, found: string): string {
  return `${file.path}: SHA-256 is ${found.slice(0, 16)}… instead of ${file.sha256.slice(0, 16)}…`;
}

/** `text`: the manifest of the bundle at `path`. Throws BUNDLE with all its problems. */
export function validContents(path: string, text: string): BundleContents {
  const parsed = parseManifest(text);
  if ('problems' in parsed) throw invalidBundle(path, parsed.problems);
  return parsed.contents;
}

/** Returns the failure with all problems. */
export function invalidBundle(path: string, problems: readonly string[]): Failure {
  const [first = ''] = problems;
  const advice = first.includes('a newer trivet')
    ? 'update trivet, or rebuild the bundle'
    : 'copy the bundle again from its source, or rebuild it';
  return new Failure('BUNDLE', `${path}: ${problems.length === 1 ? first : `${problems.length} problems`}`, {
    findings: problems,
    remedy: `${advice}: trivet bundle create`,
  });
}
