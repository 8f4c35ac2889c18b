/** A lock for builds, which the kernel releases when its holder dies. */

import { spawn } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';

/** macOS has no flock(1). */
const flockInPerl = 'open(F, ">>", shift) && flock(F, 2) or exit 1; $| = 1; print "locked\\n"; <STDIN>';

/** Runs work while holding the lock. Reports if it has to wait for another build. */
export async function withBuildLock<T>(
  directory: string,
  { emit, signal }: { readonly emit: Emit; readonly signal?: AbortSignal | undefined },
  work: () => Promise<T>,
): Promise<T> {
  await mkdir(directory, { recursive: true });
  const interrupted = () => new Failure('INTERRUPTED', 'stopped while waiting for another build');
  if (signal?.aborted) throw interrupted();
  // flock(1) holds the lock until its child reads the end of our pipe, which is closed when this process ends.
  const path = join(directory, 'lock');
  const [program = '', ...args] =
    process.platform === 'linux' ? ['flock', path, 'sh', '-c', 'echo locked && exec cat'] : ['perl', '-e', flockInPerl, path];
  const holder = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  holder.stdin.on('error', () => undefined);
  const waiting = setTimeout(
    () => emit({ kind: 'progress', task: 'bundle', message: 'waiting for another trivet that is building a bundle' }),
    1000,
  );
  const { promise: locked, resolve, reject } = Promise.withResolvers<void>();
  const stop = () => reject(interrupted());
  signal?.addEventListener('abort', stop, { once: true });
  holder.once('error', (cause) => reject(new Failure('TOOL_MISSING', `${program} is not installed on this computer`, { cause })));
  holder.once('exit', () => reject(new Failure('BUNDLE_BUILD', `cannot lock ${directory}`)));
  holder.stdout.once('data', () => resolve());
  try {
    await locked;
    clearTimeout(waiting);
    return await work();
  } finally {
    clearTimeout(waiting);
    signal?.removeEventListener('abort', stop);
    holder.stdin.end();
    holder.kill();
  }
}
