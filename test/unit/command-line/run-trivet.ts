/** Runs the bundled CLI as users do, but with an ssh that reaches no host. */

import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import type { RunResult } from '../../../src/model/connection.ts';

export interface TrivetRunner {
  /** An empty directory to run in. */
  readonly directory: string;
  readonly home: string;
  /**
   * One command at a time, in a process that stays. With `shell`, in a new one: a command line that uses "$@" as trivet, such as
   * `"$@" schemes | head -1`.
   */
  readonly run: (
    args: readonly string[],
    options?: { readonly env?: Readonly<Record<string, string>>; readonly shell?: string },
  ) => Promise<RunResult>;
  readonly remove: () => void;
}

export const silentSsh = '#!/bin/sh\necho "ssh: connect to host 192.0.2.11 port 22: Connection timed out" >&2\nexit 255\n';

/** Builds unless a build is newer than all sources, also than the directories from which one was deleted. */
const buildOnce = `[ -e "$1/.stamp" ] && [ -z "$(find src build build.mjs package-lock.json -newer "$1/.stamp" -print -quit)" ] || {
  rm -rf "$1"/*.js* "$1/compiled"
  exec "$2" build.mjs
}`;

/** Bundles the CLI below dist/, because it finds its own files from there. Takes about a second, once for all test files. */
export async function bundledCli(): Promise<string> {
  const dist = join(packageRoot(), 'dist', 'test');
  mkdirSync(dist, { recursive: true });
  const argv = ['flock', join(dist, 'lock'), 'sh', '-c', buildOnce, 'sh', dist, process.execPath];
  const { code, stderr } = await runLocal(argv, { cwd: packageRoot(), env: { TRIVET_DIST: dist } });
  if (code !== 0) throw new Error(`build.mjs failed: ${stderr}`);
  return dist;
}

/** Its ssh reaches no host. */
export async function trivetRunner(): Promise<TrivetRunner> {
  const scratch = mkdtempSync(join(tmpdir(), 'trivet-cli-'));
  const dist = await bundledCli();
  const [directory = '', home = '', bin = ''] = ['here', 'home', 'bin'].map((name) => join(scratch, name));
  for (const path of [directory, home, bin]) mkdirSync(path);
  writeFileSync(join(bin, 'ssh'), silentSsh, { mode: 0o755 });
  const program = [process.execPath, join(dist, 'main.js')];
  const env = { PATH: `${bin}:${process.env.PATH}`, HOME: home, NODE_COMPILE_CACHE: join(dist, 'compiled'), TERM: 'xterm' };
  const stays = fork(join(import.meta.dirname, 'trivet-process.ts'), [join(dist, 'main.js')], {
    cwd: directory,
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  let last: Promise<unknown> = Promise.resolve();
  return {
    directory,
    home,
    run: (args, { env: more = {}, shell } = {}) => {
      if (shell === undefined) {
        const result = last.then(() => runIn(stays, args, more));
        last = result.catch(() => undefined);
        return result;
      }
      const child = spawn('sh', ['-c', shell, 'sh', ...program], {
        cwd: directory,
        env: { ...env, ...more },
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      const output = { stdout: '', stderr: '' };
      child.stdout.setEncoding('utf8').on('data', (text: string) => (output.stdout += text));
      child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text));
      return new Promise((resolve, reject) => {
        child.once('error', reject);
        child.once('close', (code) => resolve({ code: code ?? 255, ...output }));
      });
    },
    remove: () => {
      stays.kill();
      rmSync(scratch, { recursive: true, force: true });
    },
  };
}

let runs = 0;

/** Runs a command in trivet-process.ts. */
async function runIn(child: ChildProcess, args: readonly string[], env: Readonly<Record<string, string>>): Promise<RunResult> {
  runs += 1;
  const end = `end-${runs}`;
  const ended = once(child, 'message');
  const outputs = [child.stdout, child.stderr].map((stream) => readUntil(stream, `${end}`));
  child.send({ args, env, end });
  const [[code], stdout = '', stderr = ''] = await Promise.all([ended, ...outputs]);
  return { code: Number(code), stdout, stderr };
}

function readUntil(stream: Readable | null, end: string): Promise<string> {
  let text = '';
  return new Promise((resolve) => {
    const read = (chunk: string) => {
      text += chunk;
      if (!text.endsWith(end)) return;
      stream?.off('data', read);
      resolve(text.slice(0, -end.length));
    };
    stream?.setEncoding('utf8').on('data', read);
  });
}
