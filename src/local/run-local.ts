/** Runs a program on the operator's computer: for labs, bundles and OpenSSH. */

import { spawn } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import type { RunResult } from '../model/connection.ts';
import { Failure } from '../model/failure.ts';
import { reveal, type Secret } from '../model/secret.ts';

export interface LocalOptions {
  readonly cwd?: string;
  /** Added to the environment of this process; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly stdin?: string | Secret;
  /** After it the program receives SIGTERM, 5 s later SIGKILL, and CONNECTION_TIMEOUT is thrown. Default: no timeout. */
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
  /** Standard output and standard error are appended to it. */
  readonly logFile?: string;
  /** Standard output is data, which may be large or secret: it is not logged. */
  readonly isQuery?: boolean;
  /** Called for each line of standard output and standard error. */
  readonly onLine?: (line: string) => void;
}

/** Returns any exit status. Throws TOOL_MISSING if the program is not installed, INTERRUPTED after an abort. */
export async function runLocal(argv: readonly string[], options: LocalOptions = {}): Promise<RunResult> {
  const [program, ...rest] = argv;
  if (program === undefined) throw new Failure('INTERNAL', 'runLocal: empty argv');
  options.signal?.throwIfAborted();
  const log = options.logFile === undefined ? undefined : createWriteStream(options.logFile, { flags: 'a' });
  log?.write(`$ ${argv.join(' ')}\n`);
  const child = spawn(program, rest, {
    cwd: options.cwd,
    env: { ...process.env, ...options.env },
    stdio: [options.stdin === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  const output = { stdout: '', stderr: '' };
  let partial = '';
  const take = (stream: 'stdout' | 'stderr') => (chunk: string) => {
    output[stream] += chunk;
    if (stream === 'stderr' || !options.isQuery) log?.write(chunk);
    if (options.onLine === undefined) return;
    const lines = (partial + chunk).split('\n');
    partial = lines.pop() ?? '';
    for (const line of lines) options.onLine(line);
  };
  child.stdout?.setEncoding('utf8').on('data', take('stdout'));
  child.stderr?.setEncoding('utf8').on('data', take('stderr'));
  child.stdin?.on('error', () => undefined).end(options.stdin === undefined ? '' : reveal(options.stdin));
  let timedOut = false;
  let hardKill: NodeJS.Timeout | undefined;
  const end = () => {
    child.kill('SIGTERM');
    hardKill = setTimeout(() => child.kill('SIGKILL'), 5000);
  };
  const timer =
    options.timeoutSeconds === undefined
      ? undefined
      : setTimeout(() => {
          timedOut = true;
          end();
        }, options.timeoutSeconds * 1000);
  options.signal?.addEventListener('abort', end, { once: true });
  try {
    const code = await new Promise<number>((resolve, reject) => {
      child.once('error', (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') reject(error);
        else reject(new Failure('TOOL_MISSING', `${program} is not installed on this computer`, { cause: error }));
      });
      child.once('close', (status, signal) => resolve(status ?? 128 + (signal === 'SIGKILL' ? 9 : 15)));
    });
    if (options.signal?.aborted) throw new Failure('INTERRUPTED', `${program} was stopped`);
    if (timedOut) throw new Failure('CONNECTION_TIMEOUT', `${program} did not finish within ${options.timeoutSeconds} s`);
    return { code, ...output };
  } finally {
    clearTimeout(timer);
    clearTimeout(hardKill);
    options.signal?.removeEventListener('abort', end);
    log?.end();
  }
}
