/** The kubeconfig file that kubectl uses on this computer. */

import { existsSync } from 'node:fs';
import { open, readFile, realpath, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { makeDirectory } from '../../local/directories.ts';
import { keepOutOfGit } from '../../local/keep-out-of-git.ts';
import { replaceFile } from '../../local/replace-file.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { decodeText, encodeLike, saveAsUtf8 } from '../../model/text.ts';

/** As kubectl chooses it: the first file of $KUBECONFIG that exists, else its last, else ~/.kube/config. */
export function kubeconfigPath(environment: Readonly<Record<string, string | undefined>>): string {
  const files = kubeconfigPaths(environment);
  return files.find((file) => existsSync(file)) ?? files.at(-1) ?? '';
}

/** All files that kubectl reads. Where names collide, the first file wins. */
export function kubeconfigPaths(environment: Readonly<Record<string, string | undefined>>): readonly string[] {
  const files = (environment.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '');
  return files.length === 0 ? [join(homedir(), '.kube', 'config')] : files;
}

/** The text of a kubeconfig; empty if it cannot be read. */
export function readKubeconfigFile(path: string): Promise<string> {
  return readFile(path).then(decodeText, () => '');
}

/**
 * Replaces the file's text by `change(text)`, with mode 0600, under the lock that kubectl uses too. A link stays a link, and git
 * ignores a file that gets a key. If `change` throws, nothing is written. Throws a Failure if the file cannot be written.
 */
export async function changeKubeconfig(path: string, change: (text: string) => string | Promise<string>): Promise<void> {
  try {
    await replace(path, change);
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
    throw new Failure('KUBECONFIG', `${path} cannot be written: ${messageOf(cause)}`, { remedy: anotherFile, cause });
  }
}

const keys = /(?<=client-key-data"?: *"?)[\w+/=]+/g;
const anotherFile = 'name another one: trivet kubeconfig --output FILE';

async function replace(path: string, change: (text: string) => string | Promise<string>): Promise<void> {
  makeDirectory(dirname(path), 0o700);
  const file = existsSync(path) ? await realpath(path) : path;
  const before = await stat(file).catch(() => undefined);
  // With KUBECONFIG=/dev/null, root would replace the device.
  if (before?.isFile() === false) {
    throw new Failure('KUBECONFIG', `${path} is not a regular file`, { remedy: anotherFile });
  }
  const unlock = await lock(file);
  try {
    const bytes = existsSync(file) ? await readFile(file) : Buffer.of();
    // Writing it back would destroy those characters, also in a comment.
    if (encodeLike(bytes, '') === undefined)
      throw new Failure('KUBECONFIG', `${path} is neither UTF-8 nor UTF-16`, { remedy: `${saveAsUtf8}; or ${anotherFile}` });
    const text = decodeText(bytes);
    const changed = await change(text);
    if (changed.match(keys)?.some((key) => !text.includes(key))) keepOutOfGit(file);
    await replaceFile(file, changed, 0o600);
  } finally {
    await unlock();
  }
}

/** kubectl's lock: a file beside it that is created exclusively (client-go, clientcmd/loader.go). */
async function lock(file: string): Promise<() => Promise<void>> {
  const path = `${file}.lock`;
  try {
    await (await open(path, 'wx', 0o600)).close();
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
    throw new Failure('KUBECONFIG', `another program is changing ${file}`, {
      remedy: `try again; if no kubectl is running, delete ${path}`,
      cause: error,
    });
  }
  return () => rm(path, { force: true });
}
