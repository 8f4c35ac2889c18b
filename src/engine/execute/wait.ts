/** Waits until a command on the host succeeds. */

import type { Connection } from '../../model/connection.ts';
import { Failure, isHostFailure } from '../../model/failure.ts';
import type { Step, WaitAction } from '../../model/step.ts';
import { secondsSince } from '../clock.ts';
import type { HostSession } from '../host-session.ts';
import { redact } from '../redact.ts';

const progressEverySeconds = 5;

/** Throws WAIT_EXPIRED, or STEP_FAILED for a request, with the output of the last attempt. */
export async function waitUntil(session: HostSession, step: Step, action: WaitAction): Promise<void> {
  const { clock, signal } = session;
  const host = session.connection.host.name;
  const start = clock.now();
  let reportedAt = 0;
  if (action.reconnects) session.connection.mayBreak?.();
  for (;;) {
    signal.throwIfAborted();
    const left = action.deadlineSeconds - secondsSince(clock, start);
    // The last attempt must have the time to say what refuses it.
    const seconds = action.attempt === undefined ? Math.max(1, Math.min(30, left)) : 30;
    const output = await tryOnce(session.connection, action, seconds, signal);
    if (output === undefined) return;
    const waited = secondsSince(clock, start);
    if (waited >= action.deadlineSeconds) {
      throw new Failure(
        action.attempt === undefined ? 'WAIT_EXPIRED' : 'STEP_FAILED',
        `${step.title}: timed out after ${action.deadlineSeconds} s`,
        {
          host,
          remedy: action.hint,
          findings: output === '' ? [] : [redact(output)],
        },
      );
    }
    if (waited - reportedAt >= progressEverySeconds) {
      reportedAt = waited;
      session.emit({
        kind: 'progress',
        task: step.id,
        message: `${host}: ${step.title} (${Math.round(waited)} s of at most ${action.deadlineSeconds} s)${output === '' ? '' : `: ${redact(output)}`}`,
      });
    }
    await clock.sleep(Math.min(action.everySeconds, Math.max(0.1, action.deadlineSeconds - waited)) * 1000, signal);
  }
}

/** Returns undefined on success, otherwise the last line of output. */
async function tryOnce(connection: Connection, action: WaitAction, seconds: number, signal: AbortSignal): Promise<string | undefined> {
  try {
    const result = await connection.run(action.attempt ?? action.argv, { signal, timeoutSeconds: seconds });
    if (result.code === 0) return undefined;
    return (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  } catch (error) {
    if (action.reconnects && isHostFailure(error)) return error.code === 'CONNECTION_LOST' ? 'the connection was closed' : error.message;
    if (error instanceof Failure && error.code === 'CONNECTION_TIMEOUT') return 'the command timed out';
    throw error;
  }
}
