/** Reads a cluster file from disk, and loads the parser (yaml, zod) only for that. */

import { createReadStream } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import { decodeText, garbledLine, saveAsUtf8 } from '../model/text.ts';
import type { SshDefaults } from './cluster-spec.ts';
import type { SpecResult } from './problem.ts';

/** Far above what the parser accepts, in any encoding. No more is read. */
const mostBytes = 8 * 2 ** 20;

export interface ReadSpecOptions {
  /** Accept an even number of control-plane nodes, with a warning. Default false. */
  readonly allowEven?: boolean;
  /** Default: process.cwd(). */
  readonly directory?: string;
  /** Default: the content of the file. */
  readonly text?: string | undefined;
  /** The user and the port for hosts whose file names none. Default: root and 22. */
  readonly sshDefaults?: SshDefaults | undefined;
}

/** Problems are a value; Failure CLUSTER_FILE_MISSING when the file cannot be read. */
export async function readSpec(path: string, options: ReadSpecOptions = {}): Promise<SpecResult> {
  const absolute = resolve(options.directory ?? process.cwd(), path);
  const [text, { parseClusterFile }] = await Promise.all([options.text ?? readText(absolute, path), import('./parse-cluster-file.ts')]);
  const { allowEven = false, sshDefaults } = options;
  return parseClusterFile(text, { path, directory: dirname(absolute), allowEven, sshDefaults });
}

async function readText(absolute: string, path: string): Promise<string> {
  const bytes = await buffer(createReadStream(absolute, { end: mostBytes })).catch((error: unknown) => {
    throw new Failure('CLUSTER_FILE_MISSING', `${path} ${fileProblem(error)}`, {
      remedy: 'name the file with -f FILE, or create one: trivet init IP IP IP --worker IP; for a running cluster: trivet adopt root@HOST',
      cause: error,
    });
  });
  return decodeClusterFile(bytes, path);
}

/** Refuses an encoding that would put other characters into hooks and settings. Comments may have any. */
export function decodeClusterFile(bytes: Buffer, path: string): string {
  if (bytes.length > mostBytes)
    throw new Failure('CLUSTER_FILE', `${path} is too large for a cluster file`, { remedy: 'name the cluster file with -f FILE' });
  const line = garbledLine(bytes);
  if (line > 0) throw new Failure('CLUSTER_FILE', `line ${line} of ${path} is neither UTF-8 nor UTF-16`, { remedy: saveAsUtf8 });
  return decodeText(bytes);
}
