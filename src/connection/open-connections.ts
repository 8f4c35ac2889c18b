/** The SSH connections of one run: at most one per host, closed when this process ends. */

import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Connect } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import type { Host } from '../model/host.ts';
import type { Secret } from '../model/secret.ts';
import { connectionBudget, mostIdle } from './connection-budget.ts';
import { hostConnection, type OpenableConnection } from './host-connection.ts';
import type { TunnelTarget } from './open-tunnel.ts';
import { readPasswords } from './read-passwords.ts';
import { socketDirectory } from './socket-directory.ts';

export interface ConnectionOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly emit?: Emit;
  /** Prompts the operator for a password. Absent: there is no terminal. */
  readonly ask?: (question: string) => Promise<Secret>;
  /** Maximum number of connections to open in parallel. Default 16. */
  readonly limit?: number;
  /** Command prefix for ssh, such as nsenter into the network namespace of a lab. */
  readonly prefix?: readonly string[];
}

export type Tunnel = (host: Host, target: TunnelTarget, signal?: AbortSignal) => Promise<Duplex>;

export interface Connections {
  readonly connect: Connect;
  /** Begins to connect to hosts that will be needed, which takes processors and networks longer than this process. Resolves when ssh runs. */
  readonly begin: (hosts: readonly Host[], signal: AbortSignal) => Promise<void>;
  /** Opens a TCP connection from a host, over SSH. */
  readonly tunnel: Tunnel;
  readonly closeAll: () => Promise<void>;
}

export function openConnections(options: ConnectionOptions): Connections {
  const budget = connectionBudget(options.limit ?? 16);
  const open = new Map<string, OpenableConnection>();
  const directory = socketDirectory();
  const warn = (message: string, host?: string) => options.emit?.({ kind: 'warning', message, ...(host === undefined ? {} : { host }) });
  const passwords = readPasswords({ environment: options.environment, ask: options.ask, warn });
  const token = `trivet-${randomBytes(8).toString('hex')}`;
  const closing = new AbortController();
  let names = 0;
  const make = (host: Host, key: string) =>
    hostConnection(host, {
      directory: directory.path,
      token,
      prefix: options.prefix ?? [],
      environment: withoutPassword(options.environment, host),
      passwords,
      budget,
      nextName: () => String(names++),
      warn,
      closed: () => void open.delete(key),
      ended: closing.signal,
    });
  const begun = new Map<string, Promise<OpenableConnection>>();
  const keyOf = (host: Host) => JSON.stringify([host.name, host.address, host.ssh, host.adopted]);
  const connect = async (host: Host, signal?: AbortSignal): Promise<OpenableConnection> => {
    const key = keyOf(host);
    const first = begun.get(key);
    // Only once: after a failure, the next call tries again.
    begun.delete(key);
    if (first !== undefined) return first;
    const connection = open.get(key) ?? make(host, key);
    open.set(key, connection);
    await connection.open(signal);
    return connection;
  };
  return {
    connect,
    begin: async (hosts, signal) => {
      // Not if a password must be typed: the command may yet refuse to run.
      for (const host of hosts.filter(({ ssh }) => ssh.password?.kind !== 'prompt').slice(0, mostIdle)) {
        const opening = connect(host, AbortSignal.any([signal, closing.signal]));
        opening.catch(() => undefined);
        begun.set(keyOf(host), opening);
      }
      await new Promise(setImmediate);
    },
    tunnel: async (host, target, signal) => (await connect(host, signal)).tunnel(target, signal),
    closeAll: async () => {
      // A command that has failed does not wait for hosts that do not answer.
      closing.abort();
      await Promise.allSettled([...open.values()].map((connection) => connection.close()));
      await directory.remove();
    },
  };
}

/** Removes the variable with the password from the environment of ssh and its child processes. */
function withoutPassword(environment: ConnectionOptions['environment'], { ssh }: Host): ConnectionOptions['environment'] {
  return ssh.password?.kind === 'environment' ? { ...environment, [ssh.password.variable]: undefined } : environment;
}
