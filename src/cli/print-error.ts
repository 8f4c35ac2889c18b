/** Prints errors with the next command to run. Only defects of trivet have a stack trace. */

import { Failure, messageOf } from '../model/failure.ts';
import { fitTerminal } from './fit-terminal.ts';
import { groupedFindings } from './same-causes.ts';

/** Writes to standard error and returns the exit code: 2 for wrong usage, 130 after Ctrl-C, otherwise 1. */
export function printError(
  error: unknown,
  write: (text: string) => void = (text) => process.stderr.write(fitTerminal(text, process.stderr)),
): number {
  if (!(error instanceof Failure)) {
    write(`\nerror INTERNAL: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    write('This is a defect in trivet: please report it with the lines above.\n');
    return 1;
  }
  write(`\n${describeFailure(error)}\n`);
  return error.code === 'INTERRUPTED' ? 130 : error.code === 'USAGE' ? 2 : 1;
}

/** For `-o json`, on standard output. Absent parts are left out. */
export function errorJson(error: unknown): Readonly<Record<string, unknown>> {
  if (!(error instanceof Failure)) return { kind: 'Error', code: 'INTERNAL', message: messageOf(error) };
  const { code, message, host, findings: problems, remedy: next, log } = error;
  return { kind: 'Error', code, message, host, problems, next, log };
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
