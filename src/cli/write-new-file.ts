/** Creates a file that must not exist yet. An empty one counts as missing: it is what a failed `> cluster.yaml` leaves. */

import { existsSync, statSync } from 'node:fs';
import { chmod, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { keepOutOfGit } from '../local/keep-out-of-git.ts';
import { Failure } from '../model/failure.ts';

/** `flag`: the one that names the file, for the remedy. Throws USAGE if it exists, or its directory does not. */
export function refuseExisting(path: string, flag: '-f' | '-o' | '--to'): void {
  if (path === '-') throw refusal('the file cannot be standard output here', flag);
  if (existsSync(path) && !isEmpty(path)) throw refusal(`${path} already exists`, flag);
  if (!existsSync(dirname(path))) throw refusal(`${path} cannot be written: there is no directory ${dirname(path)}`, flag);
  if (flag === '-o' && /^(json|yaml|wide|name)$/.test(path)) throw refusal(`here -o names a file, not a format such as ${path}`, flag);
}

/** `mode`: for a file with secrets, which git then ignores. Throws USAGE if it exists or cannot be written. */
export async function writeNewFile(content: string | Uint8Array, path: string, flag: '-f' | '-o' | '--to', mode?: number): Promise<void> {
  refuseExisting(path, flag);
  if (mode !== undefined) keepOutOfGit(path);
  try {
    const exists = existsSync(path);
    if (exists && mode !== undefined) await chmod(path, mode);
    await writeFile(path, content, { flag: exists ? 'w' : 'wx', mode });
  } catch (cause) {
    throw refusal(`${path} cannot be written`, flag, cause);
  }
}

function isEmpty(path: string): boolean {
  const found = statSync(path);
  return found.isFile() && found.size === 0;
}

function refusal(message: string, flag: string, cause?: unknown): Failure {
  return new Failure('USAGE', message, {
    remedy: `choose another name with ${flag} FILE${message.endsWith('exists') ? ', or delete it first' : ''}`,
    cause,
  });
}
