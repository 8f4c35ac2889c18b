/** Runs a command detached from the connection, under the host's lock, with its output in a log on the host. */

import type { Connection, RunResult } from '../../model/connection.ts';
import { namesFullDisk } from '../../model/disk-full.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { reveal } from '../../model/secret.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { secondsSince } from '../clock.ts';
import { COMMAND, COMMAND_INSIDE, logDirectory, script } from '../host-scripts.ts';
import type { HostSession } from '../host-session.ts';
import { mustRun } from '../must-run.ts';
import { patiently } from '../patience.ts';
import { redact } from '../redact.ts';

/** The number of commands that this process has on each host. */
const underWay = new WeakMap<Connection, number>();

/**
 * Throws STEP_FAILED with the end of the log and the hint. If the connection breaks, the command continues, and the next run waits for it.
 * Repeats it, after its check, if the API or etcd did not answer for a moment.
 */
export async function runCommand(session: HostSession, step: Step, action: CommandAction): Promise<'changed' | 'unchanged'> {
  if (action.installs !== undefined) await session.receipt.record({ kind: 'packages', names: action.installs });
  const limitSeconds = action.once || action.optional ? 0 : action.timeoutSeconds;
  const running = patiently({ ...session, task: step.id, limitSeconds }, async (attempt) => {
    const outcome = await runToEnd(session, step, action);
    // What a failed attempt has changed, the next one finds done.
    return attempt > 0 ? 'changed' : outcome;
  });
  return running.catch((error: unknown) => {
    if (!action.optional || !(error instanceof Failure) || !/^(STEP_FAILED|DISK_FULL)$/.test(error.code)) throw error;
    const next = action.optional === true ? 'the next trivet up tries again' : action.optional;
    const message = `could not ${step.title} (${error.findings.at(-1) ?? error.message}); ${next}`;
    session.emit({ kind: 'warning', host: step.host, message });
    return 'unchanged';
  });
}

/** Waits for the host's lock, and runs all parts. */
async function runToEnd(session: HostSession, step: Step, action: CommandAction): Promise<'changed' | 'unchanged'> {
  const { clock, connection, emit } = session;
  const report = (message: string): void => emit({ kind: 'progress', task: step.id, message: `${connection.host.name}: ${message}` });
  let since = clock.now();
  let hasBegun = false;
  for (;;) {
    const left = Math.max(1, Math.ceil(action.timeoutSeconds - secondsSince(clock, since)));
    const lockSeconds = Math.min(left, secondsSince(clock, since) < 1 ? 3 : 15);
    // The phases of a stage take turns on a host, and each shows its own step.
    const result = await runOnce(session, step, action, underWay.get(connection) ? left : lockSeconds);
    const [outcome, ...tail] = result.stdout.trimEnd().split('\n');
    const waited = secondsSince(clock, since);
    if (outcome === 'locked' && waited < action.timeoutSeconds) {
      report(`has waited ${Math.round(waited)} s for another command (${tail[0] ?? 'of an earlier run'})`);
    } else if (outcome === 'failed 75' && action.inParts) {
      report(redact(tail.at(-1) ?? '', action.stdin));
      since = clock.now();
      hasBegun = true;
    } else return judge(session, step, action, result) === 'changed' || hasBegun ? 'changed' : 'unchanged';
  }
}

async function runOnce(session: HostSession, step: Step, action: CommandAction, lockSeconds: number): Promise<RunResult> {
  const stdin = action.stdin ?? '';
  const argv = script(
    COMMAND,
    COMMAND_INSIDE,
    logName(step.id),
    String(Buffer.byteLength(reveal(stdin))),
    String(lockSeconds),
    String(action.timeoutSeconds),
    `${session.operator}: ${step.title}`,
    quote(action.check),
    ...action.argv,
  );
  const count = (change: number) => underWay.set(session.connection, (underWay.get(session.connection) ?? 0) + change);
  count(1);
  // Four checks take up to a minute each; the rest is for a busy host.
  return mustRun(session, step.title, argv, { stdin, timeoutSeconds: lockSeconds + action.timeoutSeconds + 300 }).finally(() => count(-1));
}

/** Returns the name of a step's log and of its files in /run/trivet. */
function logName(stepId: string): string {
  return stepId.replaceAll(/[^A-Za-z0-9._-]/g, '-');
}

function judge(session: HostSession, step: Step, action: CommandAction, { stdout }: RunResult): 'changed' | 'unchanged' {
  const [outcome = '', ...tail] = stdout.trimEnd().split('\n');
  if (outcome === 'already') return 'unchanged';
  if (outcome === 'done') return 'changed';
  const findings = tail.map((line) => redact(line, action.stdin)).filter((line) => line.trim() !== '');
  const details = {
    host: session.connection.host.name,
    findings,
    log: `${session.connection.host.name}:${logDirectory}/${logName(step.id)}.log`,
    ...(action.hint === undefined ? {} : { remedy: action.hint }),
  };
  if (findings.some(namesFullDisk)) {
    throw new Failure('DISK_FULL', `${step.title}: a disk is full`, {
      ...details,
      remedy: 'Free space there (df -h) and run the same command again.',
    });
  }
  throw new Failure('STEP_FAILED', `${step.title}: ${explain(outcome, action)}`, details);
}

/** Shortens a command for a message. */
function shortened(command: string): string {
  return command.length <= 200 ? command : `${command.slice(0, 197)}…`;
}

function explain(outcome: string, action: CommandAction): string {
  const [program = ''] = action.argv;
  if (outcome === 'unchecked') return `${program} ran, but its check still fails: ${shortened(quote(action.check))}`;
  if (outcome === 'expired') return `${program} did not finish within ${action.timeoutSeconds} s and was killed`;
  if (outcome === 'locked') return `another trivet command is still running on this host; gave up after ${action.timeoutSeconds} s`;
  if (outcome === 'truncated') return 'the connection broke before the command started; nothing was run';
  if (outcome === 'failed 137') return `${program} was killed: out of memory, or still running after ${action.timeoutSeconds} s`;
  if (outcome.startsWith('failed ')) return `${program} failed with exit status ${outcome.slice('failed '.length)}`;
  return `${program} left no result: did the host restart?`;
}
