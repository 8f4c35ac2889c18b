/** The only error class: what failed, where, the likely cause, and the next command. */

import type { Architecture } from './bundle.ts';
import type { FailureCode } from './failure-codes.ts';

export interface FailureDetails {
  /** What to do next: a sentence or a command. */
  readonly remedy?: string | undefined;
  readonly host?: string | undefined;
  readonly cause?: unknown;
  /** Details, one per line: preflight and the cluster file report all problems at once. */
  readonly findings?: readonly string[];
  /** Path of a log; HOST:PATH if it is on a host. */
  readonly log?: string | undefined;
  readonly need?: Need | undefined;
}

/** All that a refused decision lacks, if the operator can give it on the spot. */
export type Need =
  | { readonly kind: 'bundle'; readonly hosts: readonly Platform[] }
  | { readonly kind: 'cgroup-v1'; readonly finding: string };

export interface Platform {
  readonly os: { readonly id: string; readonly codename: string };
  /** undefined: no bundle has it. */
  readonly architecture: Architecture | undefined;
}

export class Failure extends Error {
  override readonly name = 'Failure';
  readonly code: FailureCode;
  readonly remedy: string | undefined;
  readonly host: string | undefined;
  readonly findings: readonly string[];
  readonly log: string | undefined;
  readonly need: Need | undefined;

  constructor(code: FailureCode, message: string, details: FailureDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.remedy = details.remedy ?? (code === 'TOOL_MISSING' ? 'install it, or add its directory to PATH' : undefined);
    this.host = details.host;
    this.findings = details.findings ?? [];
    this.log = details.log;
    this.need = details.need;
  }
}

/** Whether the host is unreachable, as opposed to refusing the login. */
export function isUnreachable(error: unknown): error is Failure {
  return error instanceof Failure && ['CONNECTION_REFUSED', 'CONNECTION_TIMEOUT', 'CONNECTION_LOST'].includes(error.code);
}

/** Whether the error can be reported as a problem of a host. An interruption or a bug must end the command instead. */
export function isHostFailure(error: unknown): error is Failure {
  return error instanceof Failure && error.code !== 'INTERRUPTED' && error.code !== 'INTERNAL';
}

/** Returns undefined if the host cannot be reached, refuses the login, or fails the command. */
export async function unlessUnreadable<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (isHostFailure(error)) return undefined;
    throw error;
  }
}

/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the code of an error of Node or of the system, such as ENOENT. */
export function errorCode(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}
