/** Runs the CLI without a terminal, and remembers what it has printed. */

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import type { RunResult } from '../../../src/model/connection.ts';

export interface TrivetOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Called with the process id, so that a test can kill it. */
  readonly started?: (pid: number) => void;
}

/** The standard error of every run so far, which has what operations announce. */
export const printedByTrivet: string[] = [];

const usedFiles: string[] = [];

export function noteClusterFile(args: readonly string[]): void {
  if (args.includes('-f')) usedFiles.push(args[args.indexOf('-f') + 1] ?? '');
}

/** The file of this lab with which trivet has run last. */
export function lastClusterFile(lab: string): string {
  const isOfLab = (file: string) => existsSync(file) && new RegExp(`^ +lab: ${lab}$`, 'm').test(readFileSync(file, 'utf8'));
  return usedFiles.findLast(isOfLab) ?? labDirectories(lab).clusterFile;
}

export function spawnTrivet(args: readonly string[], options: TrivetOptions = {}): Promise<RunResult> {
  const child = spawn(join(packageRoot(), 'trivet'), args, {
    env: { ...process.env, ...options.env },
    cwd: options.cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output.stderr += text;
    if ((options.env?.TRIVET_TEST_QUIET ?? process.env.TRIVET_TEST_QUIET) === undefined) process.stderr.write(text);
  });
  if (child.pid !== undefined) options.started?.(child.pid);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      printedByTrivet.push(output.stderr + (/"destroys": ?\[.*/s.exec(output.stdout)?.[0] ?? ''));
      resolve({ code: code ?? (signal === 'SIGKILL' ? 137 : 143), ...output });
    });
  });
}
