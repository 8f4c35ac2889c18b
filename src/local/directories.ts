/** trivet's directories on the operator's computer, following the XDG Base Directory Specification. */

import { existsSync, mkdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { Failure, messageOf } from '../model/failure.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the cache directory: bundles, root file systems, Node. It can be deleted at any time. */
export function cacheDirectory(environment: Environment = process.env): string {
  return join(environment.XDG_CACHE_HOME || join(homedir(), '.cache'), 'trivet');
}

/** Returns the state directory: logs and labs. */
export function stateDirectory(environment: Environment = process.env): string {
  return join(environment.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'trivet');
}

/**
 * Creates a directory that the operator has named, with its parents; throws STEP_FAILED. Node's recursive mkdir never returns for a path
 * below /proc.
 */
export function makeDirectory(path: string, mode = 0o777): void {
  if (!existsSync(dirname(path)) && dirname(path) !== path) makeDirectory(dirname(path), mode);
  try {
    mkdirSync(path, { mode });
  } catch (cause) {
    if (existsSync(path) && statSync(path).isDirectory()) return;
    throw new Failure('STEP_FAILED', `cannot create the directory ${path} on this computer: ${messageOf(cause)}`, {
      remedy: 'name a path that you can write to',
      cause,
    });
  }
}
