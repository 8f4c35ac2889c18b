/** Runs `trivet status` now and then, and compares its verdict with what clients have found at the same time. */

import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '../../../src/drill/probes/monotonic.ts';
import { trivet } from '../on-lab.ts';
import type { SteadyClients } from './steady-clients.ts';

export interface WatchedStatus {
  readonly runs: number;
  /** Runs during which every write failed. */
  readonly whileRefused: number;
  /** Those of them that reported a healthy cluster. */
  readonly wrong: readonly string[];
}

/** Returns the function that stops it, which may be called again. */
export function watchStatus(file: string, clients: Pick<SteadyClients, 'writes'>): () => Promise<WatchedStatus> {
  const runs: { readonly at: string; readonly startMs: number; readonly endMs: number; readonly healthy: boolean }[] = [];
  const stop = new AbortController();
  const running = (async () => {
    while (!stop.signal.aborted) {
      const [at, startMs] = [new Date().toISOString(), monotonicMs()];
      const { code } = await trivet(['status', '-f', file], { env: { TRIVET_TEST_QUIET: '1' } });
      runs.push({ at, startMs, endMs: monotonicMs(), healthy: code === 0 });
      await delay(20_000, undefined, { signal: stop.signal }).catch(() => undefined);
    }
  })();
  return async () => {
    stop.abort();
    await running;
    const refused = runs.filter(({ startMs, endMs }) => {
      const within = clients.writes().filter(({ startedMs, endedMs }) => endedMs >= startMs && startedMs <= endMs);
      return within.length > 0 && within.every(({ ok }) => !ok);
    });
    return { runs: runs.length, whileRefused: refused.length, wrong: refused.flatMap(({ at, healthy }) => (healthy ? [at] : [])) };
  };
}
