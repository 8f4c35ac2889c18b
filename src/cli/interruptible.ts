/** Runs work that Ctrl-C and SIGTERM stop, outside of the session of a cluster. */

import { Failure } from '../model/failure.ts';

const stopped = new Failure('INTERRUPTED', 'stopped; run the command again to continue');

export async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>, why = stopped): Promise<T> {
  const controller = new AbortController();
  const stop = () => controller.abort(why);
  process.once('SIGINT', stop).once('SIGTERM', stop);
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop);
  }
}
