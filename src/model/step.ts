/** A step: one change on one host, with a check whether it is done, and a way to undo it. */

import type { Effects } from './change.ts';
import type { ReadFact } from './fact.ts';
import type { Host } from './host.ts';
import type { Secret } from './secret.ts';

export type Action =
  | FileAction
  | BlockAction
  | LinkAction
  | UploadAction
  | TransferAction
  | ServiceAction
  | CommandAction
  | WaitAction
  | RequestAction
  | RemoveAction;

/** Writes a file. An existing file that trivet did not write is copied first, and restored by reset. */
export interface FileAction {
  readonly kind: 'file';
  readonly path: string;
  readonly content: string | Secret;
  readonly mode: number;
  readonly owner: string;
  /** Unit that must restart when the file changes. A marker on the host remains until it has restarted. */
  readonly restarts?: string;
}

/** Writes a marked block into a file that others write too, such as /etc/hosts. */
export interface BlockAction {
  readonly kind: 'block';
  readonly path: string;
  /** The block's name in its marker lines. */
  readonly name: string;
  readonly content: string;
}

export interface LinkAction {
  readonly kind: 'link';
  readonly path: string;
  readonly target: string;
}

/** Uploads a file from the operator's computer, identified by its SHA-256. */
export interface UploadAction {
  readonly kind: 'upload';
  readonly source: string;
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
  readonly mode: number;
  readonly restarts?: string;
  /** The same phase uses and removes the file: it need not reach the disk. */
  readonly temporary?: true;
}

/** Copies a file from another host, for root alone. It is in no receipt. */
export interface TransferAction {
  readonly kind: 'transfer';
  readonly from: Host;
  readonly source: string;
  readonly path: string;
  /** The time that the copy gets, in seconds since 1970. */
  readonly modified: number;
  /** Exits 0 if the copy is there. */
  readonly check: readonly string[];
}

export interface ServiceAction {
  readonly kind: 'service';
  readonly unit: string;
  readonly enabled: boolean;
  /** undefined: leave as is (kubeadm starts the kubelet). */
  readonly active: boolean | undefined;
  /** Reload instead of restarting for a changed file, if the unit supports it: keepalived keeps its addresses then. */
  readonly reloads?: true;
}

/** Runs a command that changes something: detached from the connection, under the host's lock, with its output in a log on the host. */
export interface CommandAction {
  readonly kind: 'command';
  readonly argv: readonly string[];
  readonly stdin?: string | Secret;
  /** Exits 0 if the work is already done. Repeated under the lock, right before the command. */
  readonly check: readonly string[];
  /** Packages that the command installs; reset removes exactly these. */
  readonly installs?: readonly string[];
  readonly timeoutSeconds: number;
  /** Not repeated after a temporary error of the API: it has waited for the component itself, and has undone its change. */
  readonly once?: true;
  /** Takes much CPU time or disk bandwidth. As with uploads, serving control-plane nodes take turns. */
  readonly heavy?: true;
  /** The cluster works without it: a failure is a warning, and the next run tries again. A text says what happens instead. */
  readonly optional?: true | string;
  /**
   * Does a part of long work, then prints its progress and exits with 75 if more is left. The host's lock is free between the parts, and
   * the work ends with the operator's run.
   */
  readonly inParts?: true;
  /** Remedy for a failure: the likely cause, and the next command to try. */
  readonly hint?: string;
}

/** Waits until argv exits 0. */
export interface WaitAction {
  readonly kind: 'wait';
  readonly argv: readonly string[];
  /**
   * Repeated in place of argv: a request that the API may refuse for a while, which exits 0 once argv would. It does not take the host's
   * lock.
   */
  readonly attempt?: readonly string[];
  /** The host may be unreachable meanwhile, or refuse logins, as while it boots. */
  readonly reconnects?: true;
  readonly everySeconds: number;
  readonly deadlineSeconds: number;
  readonly hint: string;
}

/** Asks the API of Kubernetes, through the step's host, until a goal is reached. Takes no lock on the host, and ends with the operator's run. */
export interface RequestAction {
  readonly kind: 'request';
  /** Returns what is lacking; undefined: nothing. With `acts`, it also asks for that. A Failure counts as lacking. `read` has no facts yet. */
  readonly lacks: (read: ReadFact, acts: boolean) => Promise<string | undefined>;
  /** false: it only waits. */
  readonly changes: boolean;
  readonly deadlineSeconds: number;
  readonly hint: string;
  /** Called after the deadline, to take back what only this goal needed. A result replaces the hint. */
  readonly givesUp?: (read: ReadFact) => Promise<string | undefined>;
  /** The run goes on without it, with a warning. */
  readonly optional?: true;
}

export interface RemoveAction {
  readonly kind: 'remove';
  readonly path: string;
}

/**
 * Removes what a step created, beyond what the engine derives from the action (files, links, blocks, services, packages). Stored in the
 * receipt: it must work without the cluster file and with any later version. Runs after the derived part.
 */
export type Undo = UndoCommand | { readonly removes: readonly string[] };

export interface UndoCommand {
  /** Must be idempotent, and succeed if the step created nothing. */
  readonly argv: readonly string[];
  /** Exits 0 if nothing is left; prints what is left. */
  readonly gone: readonly string[];
  /** Files and directories to delete afterwards, except what is mounted below them. */
  readonly removes?: readonly string[];
}

export interface Step {
  /** Unique on its host and stable across runs: `first-master/kubeadm-init`. */
  readonly id: string;
  readonly host: string;
  /** Shown to the user: `write /etc/containerd/config.toml`. */
  readonly title: string;
  readonly action: Action;
  /** Required for every command that leaves something on the host, since the engine cannot derive that. */
  readonly undo?: Undo;
  /** For the summary of a plan. The engine knows only the units that files restart. */
  readonly effects?: Effects;
  /** It only keeps a record for trivet. Waits, and files in the directory of the receipt, need not say so. */
  readonly bookkeeping?: true;
  /** Shown when the step is executed. */
  readonly warning?: string;
  /** Hosts with a problem that does not concern this run. The run warns of them, and does not wait for their health in the end. */
  readonly leavesOut?: readonly { readonly host: string; readonly warning: string }[];
}

/** Whether it changes nothing. */
export function onlyWaits(action: Action): boolean {
  return action.kind === 'wait' ? action.attempt === undefined : action.kind === 'request' && !action.changes;
}

/** A step for whichever control-plane node acts for the cluster. */
export type ClusterStep = Omit<Step, 'host'>;
