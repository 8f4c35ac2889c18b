/** Copies container images with skopeo, and finds the reason in its output if it fails. */

import * as z from 'zod';
import { runLocal } from '../../local/run-local.ts';
import { namesFullDisk } from '../../model/disk-full.ts';
import { Failure } from '../../model/failure.ts';
import { type BuildContext, freeSpace } from '../build-context.ts';

export interface ImageCopy {
  /** In skopeo's notation: docker://registry.k8s.io/pause:3.10.1 or dir:/path. */
  readonly source: string;
  readonly target: string;
  /** Options of skopeo itself. */
  readonly platform?: readonly string[];
  /** Options of `skopeo copy`. */
  readonly options: readonly string[];
  /** For the error: "copy the image registry.k8s.io/pause:3.10.1". */
  readonly what: string;
  /** A directory on the disk that skopeo writes to. */
  readonly scratch: string;
  /** Returns what to do about skopeo's reason, unless it is a full disk. */
  readonly remedyFor: (reason: string) => string;
}

/** Returns BUNDLE_BUILD or DISK_FULL if it fails, and does not throw it, as the image may be elsewhere. */
export async function copyImage(
  { log: logFile, signal }: Pick<BuildContext, 'log' | 'signal'>,
  { source, target, platform = [], options, what, scratch, remedyFor }: ImageCopy,
): Promise<Failure | undefined> {
  const argv = ['skopeo', ...platform, 'copy', '--quiet', '--retry-times', '2', ...options, source, target];
  const { code, stderr } = await runLocal(argv, { logFile, ...(signal && { signal }) });
  if (code === 0) return undefined;
  const reason = reasonIn(stderr) ?? `skopeo failed (exit ${code})`;
  const full = namesFullDisk(reason);
  return new Failure(full ? 'DISK_FULL' : 'BUNDLE_BUILD', `cannot ${what}: ${reason}`, {
    remedy: full ? freeSpace(scratch) : remedyFor(reason),
    log: logFile,
  });
}

/** Parses `time="…" level=fatal msg="initializing source …: manifest unknown"`. */
function reasonIn(stderr: string): string | undefined {
  const [, message] = /level=fatal msg=("(?:[^"\\]|\\.)*")/.exec(stderr) ?? [];
  return message === undefined
    ? undefined
    : z
        .string()
        .parse(JSON.parse(message))
        .replace(/^initializing source \S+: /, '');
}
