/** Reads a cluster file from disk, and loads the parser (yaml, zod) only for that. */

import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import { decodeText } from '../model/text.ts';
import type { SshDefaults } from './cluster-spec.ts';
import type { SpecResult } from './problem.ts';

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
  try {
    return decodeText(await readFile(absolute));
  } catch (error) {
    throw new Failure('CLUSTER_FILE_MISSING', `${path} ${fileProblem(error)}`, {
      remedy: 'name the file with -f FILE, or create one: trivet init IP IP IP --worker IP; for a running cluster: trivet adopt root@HOST',
      cause: error,
    });
  }
}
