/** Bounds the ssh processes of a run. Each has three pipes, and many computers allow a process 1,024 open files. */

import pLimit, { type LimitFunction } from 'p-limit';

export interface ConnectionBudget {
  /** For opening a connection. */
  readonly login: LimitFunction;
  /** For running a command, on any host. */
  readonly session: LimitFunction;
  /** Announces a connection without commands, by the function that closes it. Closes the one that is unused for longest if there are too many. */
  readonly idle: (close: () => Promise<void>) => Promise<void>;
  readonly busy: (close: () => Promise<void>) => void;
}

/** A cluster with up to so many workers keeps all its connections. */
export const mostIdle = 128;

/** `parallel`: how many hosts are changed at a time. By default, a run has at most 272 ssh processes for its workers. */
export function connectionBudget(parallel: number): ConnectionBudget {
  const unused = new Set<() => Promise<void>>();
  return {
    login: pLimit(parallel),
    session: pLimit(Math.max(64, 2 * parallel)),
    busy: (close) => void unused.delete(close),
    idle: async (close) => {
      unused.add(close);
      const [oldest] = unused;
      if (unused.size <= mostIdle || oldest === undefined) return;
      unused.delete(oldest);
      await oldest();
    },
  };
}
