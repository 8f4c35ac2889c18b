/** Downloads a file from a host, atomically. */

import { createHash, randomUUID } from 'node:crypto';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { makeDirectory } from '../local/directories.ts';
import { keepOutOfGit } from '../local/keep-out-of-git.ts';
import type { DownloadOptions, RunResult } from '../model/connection.ts';
import { Failure, messageOf } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { missingStatus, sendScript } from './file-scripts.ts';
import type { RemoteCommand } from './remote-command.ts';

export interface DownloadInput extends DownloadOptions {
  readonly host: Host;
  readonly execute: (command: RemoteCommand) => Promise<RunResult>;
  readonly path: string;
  readonly target: string;
}

/** Returns the SHA-256, which is the same on both sides. */
export async function downloadFile(input: DownloadInput): Promise<string> {
  const { target, mode = 0o600 } = input;
  const partial = join(dirname(target), `.${basename(target)}.${randomUUID()}`);
  try {
    makeDirectory(dirname(target));
    keepOutOfGit(target);
    const file = await open(partial, 'wx', 0o600);
    try {
      const digest = await receive(input, file);
      await file.chmod(mode);
      await file.sync();
      await rename(partial, target);
      return digest;
    } finally {
      await file.close();
    }
  } catch (cause) {
    await rm(partial).catch(() => undefined);
    throw cause instanceof Failure ? cause : localFailure(target, cause);
  }
}

async function receive({ host, execute, path, signal }: DownloadInput, file: FileHandle): Promise<string> {
  const hash = createHash('sha256');
  const sink = new Writable({
    write: (chunk: Buffer, _, done) => {
      hash.update(chunk);
      file.writeFile(chunk).then(() => done(), done);
    },
  });
  // Aborts the remote command if the local disk is full.
  const broken = new AbortController();
  const written = finished(sink).catch((error: unknown) => {
    broken.abort();
    return error;
  });
  const signals = signal === undefined ? broken.signal : AbortSignal.any([signal, broken.signal]);
  const command = { script: sendScript(path), what: `downloading ${path}`, timeoutSeconds: undefined, signal: signals, sink };
  const result = await execute(command).catch(async (error: unknown) => {
    if (broken.signal.aborted) throw await written;
    sink.destroy();
    throw error;
  });
  sink.end();
  const error = await written;
  if (error !== undefined) throw error;
  if (result.code === missingStatus) {
    throw new Failure('STEP_FAILED', `${path} does not exist on ${host.name}`, {
      host: host.name,
      remedy: `On ${host.name}: ls -l ${path}`,
    });
  }
  if (result.code !== 0) {
    throw new Failure('STEP_FAILED', `cannot download ${path} from ${host.name}: ${result.stderr.trim() || `exit ${result.code}`}`, {
      host: host.name,
    });
  }
  const digest = hash.digest('hex');
  if (result.stderr.includes(`${digest}  -`)) return digest;
  throw new Failure(
    'CONNECTION_LOST',
    `the download of ${path} from ${host.name} is corrupt: its SHA-256 differs; no local file was replaced`,
    {
      host: host.name,
      remedy: 'Run the same command again. If it fails again, a program is writing to that file.',
    },
  );
}

function localFailure(target: string, cause: unknown): Failure {
  const message = messageOf(cause);
  const isFull = /ENOSPC|EDQUOT/.test(message);
  return new Failure(isFull ? 'DISK_FULL' : 'STEP_FAILED', `cannot write ${target} on this computer: ${message}`, {
    cause,
    remedy: isFull ? `df -h ${dirname(target)}` : `ls -ld ${dirname(target)}`,
  });
}
