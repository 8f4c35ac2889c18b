/** Converts thrown values to Failures, and combines several Failures into one. */

import { Failure, messageOf } from '../model/failure.ts';

/** INTERRUPTED after an abort; INTERNAL for anything else that is not a Failure. */
export function asFailure(error: unknown, signal: AbortSignal, host?: string): Failure {
  if (error instanceof Failure && !signal.aborted) {
    if (error.host !== undefined || host === undefined) return error;
    return rebuilt(error, { host });
  }
  if (signal.aborted) {
    if (signal.reason instanceof Failure) return signal.reason;
    return new Failure('INTERRUPTED', 'stopped before it was complete', {
      remedy: 'Run the same command again: it continues from here.',
      cause: error,
    });
  }
  return new Failure('INTERNAL', messageOf(error), { ...(host !== undefined && { host }), cause: error });
}

/** Returns the first failure, with the others among its findings. */
export function combineFailures(failures: readonly Error[]): Error | undefined {
  // After an abort, every host fails with the same reason.
  const [first, ...others] = new Set(failures);
  if (!(first instanceof Failure) || first.code === 'INTERRUPTED' || others.length === 0) return first;
  const also = others.map((other) => {
    const host = other instanceof Failure && other.host !== undefined ? `${other.host}: ` : '';
    const log = other instanceof Failure && other.log !== undefined ? ` (log: ${other.log})` : '';
    return `also failed: ${host}${other.message}${log}`;
  });
  return rebuilt(first, { findings: [...first.findings, ...also] });
}

function rebuilt(failure: Failure, change: { readonly host?: string; readonly findings?: readonly string[] }): Failure {
  const { remedy, host, findings, log, cause } = failure;
  return new Failure(failure.code, failure.message, {
    findings,
    ...(remedy === undefined ? {} : { remedy }),
    ...(host === undefined ? {} : { host }),
    ...(log === undefined ? {} : { log }),
    ...(cause === undefined ? {} : { cause }),
    ...change,
  });
}
