/** Changes the operator's cluster file, and never leaves an invalid one. */

import { access, constants, readFile, realpath, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { replaceFile } from '../../local/replace-file.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { decodeText, encodeLike, saveAsUtf8 } from '../../model/text.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { formatProblem } from '../../spec/problem.ts';

/** A change that is valid, but not written yet. */
export interface FileChange {
  /** As the operator named it. */
  readonly path: string;
  readonly before: string;
  readonly after: string;
  /** Why it cannot be written, if that is known beforehand. */
  readonly unwritable?: Failure | undefined;
}

/**
 * Returns the changed text. undefined: the file is written in a way that `edit` cannot change; the operator has to do it. Throws
 * CLUSTER_FILE if the result would be invalid: the cluster must not become one that its file cannot describe.
 */
export async function planFileChange(
  path: string,
  what: string,
  edit: (text: string) => string | undefined,
  remedy = `change ${path} first, and apply it with trivet up`,
): Promise<FileChange | undefined> {
  const absolute = resolve(path);
  const bytes = await readFile(absolute);
  const before = decodeText(bytes);
  const after = edit(before);
  if (after === undefined) return undefined;
  const result = parseClusterFile(after, { path, directory: dirname(absolute), allowEven: true });
  if (result.kind === 'ok') {
    const directory = dirname(await realpath(absolute));
    if (after === before) return { path, before, after };
    const unwritable = encodeLike(bytes, after)
      ? await access(directory, constants.W_OK).catch((cause: unknown) => notWritten(path, directory, cause))
      : notEncoded({ path, before, after });
    return { path, before, after, ...(unwritable && { unwritable }) };
  }
  throw new Failure('CLUSTER_FILE', `${what}, ${path} would not describe a valid cluster; nothing was changed`, {
    findings: result.problems.map(formatProblem),
    remedy,
  });
}

/**
 * Writes a change for a command that reads the changed file; `work` adds its argument to the command's options. A dry run writes nothing.
 * Restores the file if the command fails before it calls `starts`: no host was changed then, and the next `up` must not surprise the operator.
 */
export async function withFileChange(
  change: FileChange,
  dryRun: boolean | undefined,
  work: (options: { readonly starts?: () => void; readonly fileText?: string }) => Promise<void>,
): Promise<void> {
  if (dryRun) return work({ fileText: change.after });
  const failure = await write(change);
  if (failure !== undefined) throw failure;
  const restore = () => writeFileChange({ ...change, before: change.after, after: change.before });
  let started = false;
  try {
    await work({
      starts: () => {
        started = true;
      },
    });
  } catch (error) {
    if (!started) await restore();
    throw error;
  }
}

/** Returns false if the file has changed since the change was planned, or cannot be written: the operator has to change it then. */
export async function writeFileChange(change: FileChange): Promise<boolean> {
  return (await write(change)) === undefined;
}

async function write({ path, before, after }: FileChange): Promise<Failure | undefined> {
  let target = resolve(path);
  try {
    target = await realpath(path);
    const bytes = await readFile(target);
    if (decodeText(bytes) !== before)
      return new Failure('CLUSTER_FILE', `${path} has changed meanwhile`, { remedy: 'run the same command again' });
    if (after === before) return undefined;
    const encoded = encodeLike(bytes, after);
    if (encoded === undefined) return notEncoded({ path, before, after });
    await replaceFile(target, encoded, (await stat(target)).mode & 0o777);
    return undefined;
  } catch (cause) {
    return notWritten(path, dirname(target), cause);
  }
}

function notEncoded({ path, before, after }: FileChange): Failure {
  const only = (verb: string, text: string, other: string) =>
    text.split(/\r?\n/).flatMap((line) => (other.split(/\r?\n/).includes(line) ? [] : `${verb}: ${line}`));
  return new Failure('CLUSTER_FILE', `${path} must be changed, but that would destroy its comments that are neither UTF-8 nor UTF-16`, {
    findings: [...only('delete', before, after), ...only('add', after, before)],
    remedy: `change these lines yourself; or ${saveAsUtf8}`,
  });
}

function notWritten(path: string, directory: string, cause: unknown): Failure {
  const why = messageOf(cause).replace(/^E\w+: ([^,]+),.*/s, '$1');
  return new Failure('CLUSTER_FILE', `${path} must be changed, but cannot be replaced in the directory ${directory}: ${why}`, {
    remedy: `get write access to ${directory}, or run the command with a copy of the file in another directory`,
    cause,
  });
}
