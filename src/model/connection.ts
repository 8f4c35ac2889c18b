/** The interface to a host. All commands run as root, whatever the SSH user is. */

import type { Host } from './host.ts';
import type { Secret } from './secret.ts';

export interface RunResult {
  /** Exit status; 128+n after signal n. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly stdin?: string | Secret;
  /** Receives standard output as it comes, instead of the result. */
  readonly sink?: NodeJS.WritableStream;
  /** After it, the command is killed on the host and CONNECTION_TIMEOUT is thrown. Default 60. */
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

export interface FileMode {
  /** For example 0o644. */
  readonly mode: number;
  /** For example root:root. */
  readonly owner: string;
}

export interface DownloadOptions {
  /** Mode of the local file. Default 0o600. */
  readonly mode?: number;
  readonly signal?: AbortSignal;
}

/** A long-lived command on a host, such as the one that holds the lock. */
export interface Held {
  /** Its first line of output. */
  readonly firstLine: string;
  /** Resolves to the exit status when the command ends. */
  readonly ended: Promise<number>;
  readonly release: () => Promise<void>;
}

export interface Connection {
  readonly host: Host;
  /** Returns any exit status. Throws a Failure if the host is unreachable or refuses the login, or after the timeout. */
  readonly run: (argv: readonly string[], options?: RunOptions) => Promise<RunResult>;
  /** Writes a file atomically: to a temporary file, synced, then renamed. Creates parent directories. */
  readonly write: (path: string, content: string | Secret, mode: FileMode) => Promise<void>;
  /** Returns undefined if there is no such file. */
  readonly read: (path: string) => Promise<string | undefined>;
  /**
   * Copies a local file to the host, and verifies its SHA-256 there before renaming it into place. `temporary`: without a sync, which a file
   * that is soon removed does not need.
   */
  readonly upload: (
    source: string,
    path: string,
    options: FileMode & { readonly sha256: string; readonly signal?: AbortSignal; readonly temporary?: boolean },
  ) => Promise<void>;
  /**
   * Copies a file from the host to the operator's computer and returns its SHA-256, which must match the host's. Replaces the target
   * atomically. Creates parent directories.
   */
  readonly download: (path: string, target: string, options?: DownloadOptions) => Promise<string>;
  /** Starts a command that runs until release(), or until this process ends or is killed. */
  readonly hold: (argv: readonly string[]) => Promise<Held>;
  /** From now on, a broken connection is opened again without a warning. */
  readonly mayBreak?: () => void;
  readonly close: () => Promise<void>;
}

/** Returns the connection to a host, and opens it if necessary. */
export type Connect = (host: Host, signal?: AbortSignal) => Promise<Connection>;
