/** Prints errors with the next command to run. Only defects of trivet have a stack trace. */

import { Failure, messageOf } from '../model/failure.ts';
import { fitTerminal } from './fit-terminal.ts';
import { groupedFindings } from './same-causes.ts';

/** Writes to standard error and returns the exit code: 2 for wrong usage, 130 after Ctrl-C, otherwise 1. */
export function printError(
  thrown: unknown,
  write: (text: string) => void = (text) => process.stderr.write(fitTerminal(text, process.stderr)),
): number {
  const error = withInterruption(thrown);
  if (!(error instanceof Failure)) {
    write(`\nerror INTERNAL: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    write('This is a defect in trivet: please report it with the lines above.\n');
    return 1;
  }
  write(`\n${describeFailure(error)}\n`);
  return error.code === 'INTERRUPTED' ? 130 : error.code === 'USAGE' ? 2 : 1;
}

/** For `-o json`, on standard output. Absent parts are left out. */
export function errorJson(thrown: unknown): Readonly<Record<string, unknown>> {
  const error = withInterruption(thrown);
  if (!(error instanceof Failure)) return { kind: 'Error', code: 'INTERNAL', message: messageOf(error) };
  const { code, message, host, findings: problems, remedy: next, log } = error;
  return { kind: 'Error', code, message, host, problems, next, log };
}

/** Node's timers, streams and events reject with an AbortError, whose cause is the reason of the signal. A timeout is no interruption. */
function withInterruption(error: unknown): unknown {
  if (!(error instanceof Error) || error.name !== 'AbortError') return error;
  if (error.cause instanceof Failure) return error.cause;
  if (error.cause instanceof Error && error.cause.name !== 'AbortError') return error;
  return new Failure('INTERRUPTED', 'stopped', { remedy: 'run the same command again to continue' });
}

/** Formats the message, the host, the findings, the next command and the log. */
export function describeFailure(failure: Failure): string {
  const where = failure.host === undefined ? '' : ` on ${failure.host}`;
  return [
    `error ${failure.code}${where}: ${failure.message}`,
    ...groupedFindings(failure.findings).map((finding) => indent(finding)),
    ...(failure.remedy === undefined ? [] : [`next: ${failure.remedy.replace(/^Try: /, '')}`]),
    ...(failure.log === undefined ? [] : [`log:  ${failure.log}`]),
  ].join('\n');
}

function indent(text: string): string {
  return text
    .split('\n')
    .map((line) => `  ${line}`)
    .join('\n');
}
