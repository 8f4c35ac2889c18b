/** Opens the connection to a host: a long-lived ssh process that ends when this process ends or is killed. */

import { dirname, join } from 'node:path';
import { makeDirectory } from '../local/directories.ts';
import { setsCiphers } from '../local/ssh-defaults.ts';
import { formatSshCommand } from '../local/ssh-login.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { openAskpass } from './askpass.ts';
import { type LastingShell, lastingShell } from './lasting-shell.ts';
import type { Passwords } from './read-passwords.ts';
import { type SshProcess, spawnSsh, sshEnd } from './spawn-ssh.ts';
import { masterArgv } from './ssh-argv.ts';
import { asksForOtherUser, isOldClient, sshFailure } from './ssh-failure.ts';
import type { Link } from './start-session.ts';

export interface MasterContext {
  /** Private to this process, mode 0700. Its path must be short: that of a socket is limited to 107 bytes. */
  readonly directory: () => string;
  readonly token: string;
  readonly prefix: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly passwords: Passwords;
  /** Returns a new short name for files in the directory. */
  readonly nextName: () => string;
}

export interface Master {
  readonly link: Link;
  /** Whether the login has shown that the user needs no password for sudo. */
  readonly hasSudo: boolean;
  readonly shell: LastingShell;
  readonly isOpen: () => boolean;
  readonly close: () => Promise<void>;
}

/** Limits the login, which would otherwise wait forever at an unanswered prompt. */
const loginSeconds = 45;

export function openMaster(context: MasterContext, host: Host, signal?: AbortSignal): Promise<Master> {
  return open(context, host, false, signal).catch((error: unknown) => {
    if (isOldClient(error)) return open(context, host, true, signal);
    throw error;
  });
}

async function open(context: MasterContext, host: Host, oldClient: boolean, signal?: AbortSignal): Promise<Master> {
  const directory = context.directory();
  const name = context.nextName();
  const password = await context.passwords(host);
  if (host.ssh.knownHosts !== undefined) makeDirectory(dirname(host.ssh.knownHosts), 0o700);
  const askpass = password === undefined ? undefined : await openAskpass(directory, name, password);
  try {
    const socket = join(directory, name);
    // This session keeps the connection open. It ends when our end of the pipe is closed, and the connection with it.
    // It also tries sudo, which saves a session for that.
    const sudo = host.ssh.user === 'root' || password !== undefined ? '' : `env LC_ALL=C sudo -k -n -- echo ${sudoMarker(context.token)}; `;
    const remote = `${sudo}echo ${context.token}-open $SHELL; exec env LC_ALL=C /bin/sh`;
    const prefersAes = process.arch === 'x64' && !setsCiphers();
    const argv = masterArgv({ host, prefix: context.prefix, socket, password: password !== undefined, remote, oldClient, prefersAes });
    const child = spawnSsh({ argv, environment: { ...context.environment, ...askpass?.environment } });
    const sshCommand = formatSshCommand(host, context.prefix);
    const { shell, before } = await login({ child, host, sshCommand, marker: `${context.token}-open `, signal });
    const environment = { ...context.environment, SHELL: '/bin/sh' };
    return keep(child, { socket, token: context.token, environment, shell }, before.includes(sudoMarker(context.token)));
  } finally {
    await askpass?.close();
  }
}

function sudoMarker(token: string): string {
  return `${token}-sudo`;
}

interface Login {
  readonly child: SshProcess;
  readonly host: Host;
  readonly sshCommand: string;
  readonly marker: string;
  readonly signal: AbortSignal | undefined;
}

/** Resolves when the login shell has started: to its path, and what it has printed before. */
async function login({ child, host, sshCommand, marker, signal }: Login): Promise<{ readonly shell: string; readonly before: string }> {
  const opened = Promise.withResolvers<{ readonly shell: string; readonly before: string }>();
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    stdout = (stdout + chunk).slice(-10_000);
    const at = stdout.indexOf(marker);
    const end = stdout.indexOf('\n', at);
    if (at >= 0 && end >= 0) {
      opened.resolve({ shell: stdout.slice(at + marker.length, end).trim(), before: stdout.slice(0, at) });
    }
    // Cloud images then sleep for ten seconds.
    if (asksForOtherUser(stdout)) stop();
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    stderr = (stderr + chunk).slice(-10_000);
  });
  const stop = () => child.kill('SIGKILL');
  const timer = setTimeout(stop, loginSeconds * 1000);
  signal?.addEventListener('abort', stop, { once: true });
  if (signal?.aborted) stop();
  const started = Date.now();
  try {
    return await Promise.race([
      opened.promise,
      sshEnd(child).then((): never => {
        if (signal?.aborted) throw new Failure('INTERRUPTED', `connecting to ${host.name} was stopped`, { host: host.name });
        // A forced command or a shell like nologin prints the reason on standard output.
        if (Date.now() - started < loginSeconds * 1000) throw sshFailure(host, `${stdout}\n${stderr}`, sshCommand);
        throw new Failure(
          'CONNECTION_TIMEOUT',
          `${host.name} (${host.address}, port ${host.ssh.port}) did not complete the login within ${loginSeconds} s`,
          {
            host: host.name,
            remedy: `Try: ${sshCommand}`,
          },
        );
      }),
    ]);
  } finally {
    clearTimeout(timer);
    for (const stream of [child.stdout, child.stderr]) stream.removeAllListeners('data');
    signal?.removeEventListener('abort', stop);
  }
}

function keep(child: SshProcess, link: Link, hasSudo: boolean): Master {
  const isOpen = () => child.exitCode === null && child.signalCode === null;
  const ended = new Promise<void>((resolve) => {
    if (isOpen()) child.once('close', () => resolve());
    else resolve();
  });
  return {
    link,
    hasSudo,
    shell: lastingShell(child),
    isOpen,
    close: async () => {
      child.stdin.end();
      const soon = setTimeout(() => child.kill('SIGTERM'), 100);
      const late = setTimeout(() => child.kill('SIGKILL'), 3000);
      await ended;
      clearTimeout(soon);
      clearTimeout(late);
    },
  };
}
