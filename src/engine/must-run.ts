/** Runs a command on a host; throws with its output if it fails. */

import type { Connection, RunOptions, RunResult } from '../model/connection.ts';
import { namesFullDisk } from '../model/disk-full.ts';
import { Failure } from '../model/failure.ts';

interface Reached {
  readonly connection: Connection;
  readonly signal: AbortSignal;
}

/** Runs a command; throws STEP_FAILED or DISK_FULL with its output unless it exits 0. */
export async function mustRun(session: Reached, what: string, argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const result = await session.connection.run(argv, { signal: session.signal, ...options });
  if (result.code === 0) return result;
  throw commandFailure(session.connection.host.name, what, result.stderr.trim() || result.stdout.trim() || `exit status ${result.code}`);
}

/** `output`: why the command failed. */
export function commandFailure(host: string, what: string, output: string): Failure {
  if (namesFullDisk(output)) {
    return new Failure('DISK_FULL', `${what}: ${output}`, {
      host,
      remedy: `Free space on ${host} (df -h) and run the same command again.`,
    });
  }
  return new Failure('STEP_FAILED', `${what}: ${output}`, { host });
}
