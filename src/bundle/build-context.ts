/** The context of a build, and a function that runs its tools. */

import { type LocalOptions, runLocal } from '../local/run-local.ts';
import { namesFullDisk } from '../model/disk-full.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';

export interface BuildContext {
  /** Directory of finished parts. */
  readonly parts: string;
  readonly log: string;
  readonly emit: Emit;
  readonly signal: AbortSignal | undefined;
}

/** What to do if the disk with this directory is full. */
export function freeSpace(directory: string): string {
  return `free some space (df -h ${directory}), or set XDG_CACHE_HOME to a larger disk; the next run continues`;
}

/** Returns standard output. Throws DISK_FULL, or BUNDLE_BUILD with the end of standard error if the program fails. */
export async function runBuildTool(
  context: BuildContext,
  argv: readonly string[],
  options: LocalOptions & { readonly remedy: string },
): Promise<string> {
  const { remedy, ...rest } = options;
  const result = await runLocal(argv, { logFile: context.log, ...(context.signal && { signal: context.signal }), ...rest });
  if (result.code === 0) return result.stdout;
  const findings = result.stderr.trim().split('\n').slice(-5);
  const full = namesFullDisk(result.stderr) || /Wrote only \d+ of \d+ bytes/.test(result.stderr);
  throw new Failure(
    full ? 'DISK_FULL' : 'BUNDLE_BUILD',
    `${argv.slice(0, 2).join(' ')} failed (exit ${result.code}): ${findings.at(-1) ?? ''}`,
    {
      remedy: full ? freeSpace(context.parts) : remedy,
      findings,
      log: context.log,
    },
  );
}
