/** Waits until a command on the host succeeds, or a request has reached its goal. */

import type { Connection } from '../../model/connection.ts';
import { Failure, isHostFailure, unlessUnreadable } from '../../model/failure.ts';
import type { Step, WaitAction } from '../../model/step.ts';
import { onlyWaits, type RequestAction } from '../../model/step.ts';
import { secondsSince } from '../clock.ts';
import { factReader } from '../fact-reader.ts';
import type { HostSession } from '../host-session.ts';
import { redact } from '../redact.ts';

const progressEverySeconds = 5;
const requestEverySeconds = 1;

/** Throws WAIT_EXPIRED, or STEP_FAILED for a request, with the output of the last attempt. Returns false if an optional one has failed. */
export async function waitUntil(session: HostSession, step: Step, action: WaitAction | RequestAction): Promise<boolean> {
  const { clock, signal } = session;
  const host = session.connection.host.name;
  const start = clock.now();
  let reportedAt = 0;
  if (action.kind === 'wait' && action.reconnects) session.connection.mayBreak?.();
  for (;;) {
    signal.throwIfAborted();
    const left = action.deadlineSeconds - secondsSince(clock, start);
    // The last attempt must have the time to say what refuses it.
    const seconds = onlyWaits(action) ? Math.max(1, Math.min(30, left)) : 30;
    const output = await (action.kind === 'wait' ? tryOnce(session.connection, action, seconds, signal) : lacking(session, action, true));
    if (output === undefined) return true;
    const waited = secondsSince(clock, start);
    if (waited >= action.deadlineSeconds && action.kind === 'request' && action.optional) {
      session.emit({ kind: 'warning', host, message: `could not ${step.title} (${output})` });
      return false;
    }
    if (waited >= action.deadlineSeconds) {
      const read = factReader({ connect: async () => session.connection, signal, mode: 'apply' });
      const remedy = action.kind === 'request' && action.givesUp && (await unlessUnreadable(action.givesUp(read)));
      throw new Failure(onlyWaits(action) ? 'WAIT_EXPIRED' : 'STEP_FAILED', `${step.title}: timed out after ${action.deadlineSeconds} s`, {
        host,
        remedy: remedy || action.hint,
        findings: output === '' ? [] : [redact(output)],
      });
    }
    if (waited - reportedAt >= progressEverySeconds) {
      reportedAt = waited;
      session.emit({
        kind: 'progress',
        task: step.id,
        message: `${host}: ${step.title} (${Math.round(waited)} s of at most ${action.deadlineSeconds} s)${output === '' ? '' : `: ${redact(output)}`}`,
      });
    }
    await clock.sleep(
      Math.min(action.kind === 'wait' ? action.everySeconds : requestEverySeconds, Math.max(0.1, action.deadlineSeconds - waited)) * 1000,
      signal,
    );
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

/** One attempt, or with `acts` false one check. Throws only if the host itself is lost. */
export async function lacking(
  { connection, signal }: Pick<HostSession, 'connection' | 'signal'>,
  action: RequestAction,
  acts: boolean,
): Promise<string | undefined> {
  try {
    return await action.lacks(factReader({ connect: async () => connection, signal, mode: 'apply' }), acts && action.changes);
  } catch (error) {
    if (error instanceof Failure && /^(KUBERNETES|CONNECTION_TIMEOUT)/.test(error.code)) return error.message;
    throw error;
  }
}
