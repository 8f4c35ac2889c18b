/** Repeats what failed because the API or etcd paused: an election, an apiserver that restarts, a load balancer that moves, a busy host. */

import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { temporary } from '../model/temporary-error.ts';
import type { Clock } from './clock.ts';

export interface Patience {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly emit: Emit;
  /** What is repeated, for the event: a step's id, or the name of a phase. */
  readonly task: string;
  /** Nothing is repeated once so much time has passed. */
  readonly limitSeconds: number;
}

/** An election takes seconds, and a crashed apiserver returns within a minute. */
const pausesSeconds = [1, 2, 4, 8, 15, 30];

/**
 * `work` must be safe to repeat, as is every step: the next run would repeat it too. Passes the number of the attempt, from 0. Throws the
 * last error, and at once what no repetition can change.
 */
export async function patiently<T>(patience: Patience, work: (attempt: number) => Promise<T>): Promise<T> {
  const { clock, signal, emit, task, limitSeconds } = patience;
  const start = clock.now();
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await work(attempt);
    } catch (error) {
      const pause = pausesSeconds[attempt];
      const isLate = clock.now() - start + (pause ?? 0) * 1000 >= limitSeconds * 1000;
      if (pause === undefined || isLate || signal.aborted || !isTemporary(error)) throw error;
      const where = error.host === undefined ? '' : `${error.host}: `;
      const why = error.findings.findLast((line) => temporary.test(line)) ?? error.message;
      emit({ kind: 'progress', task, message: `${where}trying again in ${pause} s: ${why.slice(-300)}` });
      await clock.sleep(pause * 1000, signal).catch((stopped: unknown) => {
        signal.throwIfAborted();
        throw stopped;
      });
    }
  }
}

/** Whether the same attempt may succeed soon. Only the last lines of a command's output count: programs recover from earlier errors. */
export function isTemporary(error: unknown): error is Failure {
  if (!(error instanceof Failure)) return false;
  switch (error.code) {
    case 'QUORUM_LOST':
    case 'KUBERNETES_UNREACHABLE':
    case 'KUBERNETES_BUSY':
      return true;
    case 'BACKUP':
    case 'KUBERNETES':
    case 'STEP_FAILED':
      return [error.message, ...error.findings.slice(-5)].some((line) => temporary.test(line));
    case 'UNSAFE_REMOVAL':
      return /which do(es)? not answer/.test(error.remedy ?? '');
    case 'PREFLIGHT': {
      const errors = error.findings.filter((line) => !line.startsWith('warning: '));
      return errors.length > 0 && errors.every((line) => silence.test(line));
    }
    default:
      return false;
  }
}

/** Preflight's findings about something that did not answer. */
const silence = /^etcd-quorum: |^etcd-members: .* does not answer|^reachable: .* did not finish within/;
