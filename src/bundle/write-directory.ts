/** Writes a bundle to a directory: to a temporary one, which is verified and then renamed. */

import { constants, copyFile, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { makeDirectory } from '../local/directories.ts';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import { listed } from '../model/text.ts';
import type { BuildContext } from './build-context.ts';
import { filesBelow } from './cached-part.ts';
import { signatureName } from './check-trust.ts';
import { openContents, type VerifiedDirectory } from './open-bundle.ts';
import { manifestName, parseManifest } from './parse-manifest.ts';
import type { SourceFile } from './source-file.ts';

/** Replaces an existing bundle or an empty directory. Throws BUNDLE_BUILD for anything else. */
export async function writeDirectory(
  context: BuildContext,
  output: string,
  manifest: string,
  files: readonly SourceFile[],
): Promise<VerifiedDirectory> {
  await checkReplaceable(output, files);
  context.emit({ kind: 'progress', task: 'bundle', message: `writing ${output}`, usualSeconds: 3 });
  const parent = dirname(output);
  makeDirectory(parent);
  const temporary = join(parent, `.${basename(output)}.part`);
  await rm(temporary, { recursive: true, force: true });
  try {
    for (const { file, source } of files) {
      const path = join(temporary, file.path);
      await mkdir(dirname(path), { recursive: true });
      // Copies instead of links, so that damage to the bundle does not affect the cached parts.
      await copyFile(source, path, constants.COPYFILE_FICLONE);
      context.signal?.throwIfAborted();
    }
    await writeFile(join(temporary, manifestName), manifest);
    await openContents(temporary, { emit: context.emit, hash: 'always' }).catch((cause: unknown) => discardDamaged(context, cause, files));
    await replace(output, temporary);
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
  return openContents(output, { emit: context.emit });
}

/** Deletes the corrupt parts from the cache, so that the next run rebuilds them. */
async function discardDamaged(context: BuildContext, cause: unknown, files: readonly SourceFile[]): Promise<never> {
  const bad = cause instanceof Failure ? cause.findings : [];
  const damaged = files.filter(({ file }) => bad.some((finding) => finding.startsWith(`${file.path}:`)));
  // A merged bundle consists of others, which are the user's.
  if (!damaged.every(({ source }) => source.startsWith(`${context.parts}/`))) throw cause;
  for (const { source } of damaged) {
    const [part = ''] = source.slice(context.parts.length + 1).split('/');
    if (part !== '') await rm(join(context.parts, part), { recursive: true, force: true });
  }
  throw new Failure('BUNDLE_BUILD', 'a cached part was corrupt and has been deleted', {
    remedy: 'run the same command again: it rebuilds the part',
    findings: bad,
    cause,
  });
}

/** The directory is missing only between the two renames. */
async function replace(output: string, by: string): Promise<void> {
  const old = `${by}.old`;
  await rm(old, { recursive: true, force: true });
  await rename(output, old).catch(() => undefined);
  await rename(by, output);
  await rm(old, { recursive: true, force: true });
}

async function checkReplaceable(output: string, files: readonly SourceFile[]): Promise<void> {
  const entries = await readdir(output).catch((error: NodeJS.ErrnoException): string[] => {
    if (error.code === 'ENOENT') return [];
    const reason = error.code === 'ENOTDIR' ? 'exists and is not a directory' : fileProblem(error);
    throw new Failure('BUNDLE_BUILD', `${output} ${reason}`, { remedy: 'choose another --output', cause: error });
  });
  if (entries.length === 0) return;
  const present = entries.includes(manifestName) ? await filesBelow(output) : [];
  const parsed = parseManifest(await readFile(join(output, manifestName), 'utf8').catch(() => ''));
  // Web sites have a manifest.json too. A bundle with a damaged one is recognised by the files of the new one.
  const own = ('contents' in parsed ? parsed.contents.files : files.map(({ file }) => file)).map(({ path }) => path);
  if ('problems' in parsed && !present.some((path) => own.includes(path)))
    throw new Failure('BUNDLE_BUILD', `${output} is not empty and does not contain a bundle`, { remedy: 'choose another --output' });
  const others = present.filter((path) => ![manifestName, signatureName, ...own].includes(path));
  if (others.length === 0) return;
  throw new Failure('BUNDLE_BUILD', `${output} has files that are not part of a bundle: ${listed(others, 5)}`, {
    remedy: 'move them elsewhere, as the whole directory is replaced; or choose another --output',
  });
}
