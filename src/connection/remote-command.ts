/** A command for a host, with its timeout and abort signal. */

import type { RunOptions } from '../model/connection.ts';
import { quote } from '../model/quote.ts';
import { reveal } from '../model/secret.ts';
import type { SessionInput } from './start-session.ts';

/** The input of a session, except for what the connection adds. */
export type RemoteCommand = Pick<SessionInput, 'script' | 'input' | 'feed' | 'sink'> & {
  /** Name of the command in messages. */
  readonly what: string;
  /** undefined: no limit. */
  readonly timeoutSeconds: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

export function remoteCommandOf(argv: readonly string[], { stdin, sink, timeoutSeconds = 60, signal }: RunOptions): RemoteCommand {
  const base = { script: quote(argv), what: commandName(argv), timeoutSeconds, signal, ...(sink && { sink }) };
  return stdin === undefined ? base : { ...base, input: reveal(stdin) };
}

/** Formats argv for a message: on one line, at most 80 characters. */
export function commandName(argv: readonly string[]): string {
  const [, flags = '', script = '', name = 'trivet'] = argv;
  if (/^-e?c$/.test(flags) && script.includes('\n')) return name === 'trivet' ? 'a script of trivet' : `the script ${name}`;
  const line = quote(argv).replaceAll(/\s+/g, ' ');
  return line.length > 80 ? `${line.slice(0, 79)}…` : line;
}

export type StopReason = 'timeout' | 'aborted';

/** Runs work with a promise that settles when the command times out or is aborted. */
export async function untilStopped<T>(command: RemoteCommand, work: (stopped: Promise<StopReason>) => Promise<T>): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<StopReason>();
  const abort = () => resolve('aborted');
  const seconds = command.timeoutSeconds;
  const timer = seconds === undefined ? undefined : setTimeout(() => resolve('timeout'), seconds * 1000);
  if (command.signal?.aborted) abort();
  command.signal?.addEventListener('abort', abort, { once: true });
  try {
    return await work(promise);
  } finally {
    clearTimeout(timer);
    command.signal?.removeEventListener('abort', abort);
  }
}
