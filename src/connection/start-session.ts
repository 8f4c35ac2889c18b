/** Runs one script on a host over an open connection, as a multiplexed OpenSSH session. */

import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { RootAccess } from './remote-script.ts';
import {
  endGroupScript,
  forLoginShell,
  hasExitMarker,
  type Outcome,
  readOutcome,
  rootCommandLine,
  startedGroup,
  sudoInput,
} from './remote-script.ts';
import { scriptOutput } from './script-output.ts';
import { type SshProcess, spawnSsh, sshEnd } from './spawn-ssh.ts';
import { sessionArgv } from './ssh-argv.ts';

/** An open connection, identified by the control socket of its ssh process. */
export interface Link {
  readonly socket: string;
  readonly token: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Path of the user's login shell on the host, which reads every command line. */
  readonly shell: string;
}

export interface SessionInput {
  readonly link: Link;
  readonly root: RootAccess;
  readonly script: string;
  readonly timeoutSeconds: number;
  /** The script's standard input. Default: empty. */
  readonly input?: string;
  /** Writes and ends it instead. */
  readonly feed?: (stdin: Writable) => void;
  /** Receives the script's standard output as a stream, instead of the result. It is not ended. */
  readonly sink?: NodeJS.WritableStream;
}

export interface RunningScript {
  /** Resolves to true when the script starts, to false if it ends before. */
  readonly started: Promise<boolean>;
  readonly outcome: Promise<Outcome>;
  /** Kills the command with all its processes on the host, then closes the session. */
  readonly end: () => Promise<void>;
}

export interface Session extends RunningScript {
  /** The first line of standard output; undefined if there is none. */
  readonly firstLine: Promise<string | undefined>;
  readonly stdin: Writable;
}

/** How long to wait for the output of processes that the script left behind. */
export const graceMs = 1000;
/** How long to wait for a sent script to start before killing it. */
const beginMs = 2000;

export function startSession({ link, root, script, timeoutSeconds, input = '', feed, sink }: SessionInput): Session {
  const { token } = link;
  const remote = forLoginShell(link.shell, rootCommandLine({ token, root: root.kind, script, timeoutSeconds }));
  const child = spawnSsh({ argv: sessionArgv(link.socket, token, remote), environment: link.environment });
  const seen = collect(child, token, sink);
  child.stdin.write(sudoInput(token, root) + input);
  if (feed === undefined) child.stdin.end();
  else feed(child.stdin);
  const outcome = sshEnd(child).then((code) => readOutcome(token, code, seen.isWhole() ? text(seen.stdout) : undefined, text(seen.stderr)));
  const quiet = outcome.catch(() => undefined);
  return {
    started: Promise.race([seen.started.then(() => true), outcome.then(({ kind }) => kind === 'finished' || kind === 'cut-off')]),
    firstLine: Promise.race([seen.firstLine, quiet.then(() => undefined)]),
    outcome,
    stdin: child.stdin,
    end: async () => {
      await endScript({ link, root }, Promise.race([seen.started, quiet]), () => text(seen.stderr));
      hangUp(child);
      await quiet;
    },
  };
}

/** Also closes our ends of the pipes, because the master process holds the others open. */
function hangUp(child: SshProcess): void {
  child.kill('SIGTERM');
  child.stdin.destroy();
  child.stdout.destroy();
  child.stderr.destroy();
}

interface Seen {
  readonly stdout: Buffer[];
  readonly isWhole: () => boolean;
  readonly stderr: Buffer[];
  readonly started: Promise<void>;
  readonly firstLine: Promise<string>;
}

function collect(child: SshProcess, token: string, sink: NodeJS.WritableStream | undefined): Seen {
  const started = Promise.withResolvers<void>();
  const firstLine = Promise.withResolvers<string>();
  const { take, isWhole } = scriptOutput(token);
  const seen = { stdout: [] as Buffer[], isWhole, stderr: [] as Buffer[], started: started.promise, firstLine: firstLine.promise };
  let hasStarted = false;
  let hasExited = false;
  let hasLine = false;
  let tail = '';
  let grace: NodeJS.Timeout | undefined;
  const finish = () => {
    if (!hasExited || !isWhole() || child.stdout.isPaused()) return;
    clearTimeout(grace);
    grace = setTimeout(() => hangUp(child), graceMs);
  };
  child.stdout.on('data', (received: Buffer) => {
    const chunk = take(received);
    finish();
    if (chunk.length === 0) return;
    if (sink !== undefined) {
      if (sink.write(chunk)) return;
      clearTimeout(grace);
      child.stdout.pause();
      sink.once('drain', () => {
        child.stdout.resume();
        finish();
      });
      return;
    }
    seen.stdout.push(chunk);
    if (hasLine) return;
    const line = /^(.*)\n/.exec(text(seen.stdout))?.[1];
    hasLine = line !== undefined || seen.stdout.length > 64;
    if (line !== undefined) firstLine.resolve(line);
  });
  child.stderr.on('data', (chunk: Buffer) => {
    seen.stderr.push(chunk);
    if (!hasExited) {
      tail = tail.slice(-200) + chunk.toString('latin1');
      hasExited = hasExitMarker(token, tail);
      finish();
    }
    if (hasStarted || startedGroup(token, text(seen.stderr)) === undefined) return;
    hasStarted = true;
    started.resolve();
  });
  child.once('close', () => clearTimeout(grace));
  return seen;
}

/** Kills the process group over another session. Gives up after five seconds, because the host may be down. */
export async function endScript(input: Pick<SessionInput, 'link' | 'root'>, begun: Promise<unknown>, stderr: () => string): Promise<void> {
  const { token, socket, environment, shell } = input.link;
  // A script that was just sent may be about to start.
  await Promise.race([begun, delay(beginMs, undefined, { ref: false })]);
  const group = startedGroup(token, stderr());
  if (group === undefined) return;
  const script = endGroupScript(group);
  const remote = forLoginShell(shell, rootCommandLine({ token, root: input.root.kind, script, timeoutSeconds: 10 }));
  const child = spawnSsh({ argv: sessionArgv(socket, token, remote), environment });
  child.stdout.resume();
  child.stderr.resume();
  child.stdin.end(sudoInput(token, input.root));
  const timer = setTimeout(() => hangUp(child), 5000);
  await sshEnd(child).catch(() => undefined);
  clearTimeout(timer);
}

function text(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString('utf8');
}
