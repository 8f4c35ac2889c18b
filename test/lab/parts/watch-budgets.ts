/** Watches all pods of a lab's cluster for violated disruption budgets, also while its apiservers come and go. */

import { setTimeout as delay } from 'node:timers/promises';
import { type LabCluster, openLabCluster } from '../../../src/lab/fill/lab-cluster.ts';
import { fieldsOf, listOf, parseJson } from '../../../src/model/json.ts';
import { budgetLedger } from '../../parts/budget-ledger.ts';
import { until } from '../on-lab.ts';

export interface WatchedBudgets {
  readonly violations: readonly string[];
  /** Healthy pods under a budget that have ended. */
  readonly disrupted: readonly string[];
  /** How often the apiserver no longer had the next event, so that states were compared instead. */
  readonly gaps: number;
}

/** Returns the function that stops it, after it has seen all events so far. `dead`: nodes whose pods are lost involuntarily. */
export async function watchBudgets(lab: string, dead: readonly string[] = []): Promise<() => Promise<WatchedBudgets>> {
  let cluster: LabCluster | undefined = await openLabCluster(lab);
  const get = async ({ kubectl }: LabCluster, path: string) =>
    fieldsOf(parseJson(await kubectl(['--request-timeout=20s', 'get', '--raw', path])));
  const ledger = budgetLedger(listOf((await get(cluster, '/apis/policy/v1/poddisruptionbudgets')).items), dead);
  let version: unknown;
  let gaps = 0;
  const list = async (from: LabCluster) => {
    const { metadata, items } = await get(from, '/api/v1/pods');
    ledger.list(listOf(items));
    version = fieldsOf(metadata).resourceVersion;
  };
  const onLine = (line: string) => {
    const { type, object } = fieldsOf(parseJson(line));
    if (typeof type !== 'string') return;
    if (type === 'ERROR' && fieldsOf(object).code !== 410) return;
    if (type === 'ERROR') gaps += 1;
    else if (type !== 'BOOKMARK') ledger.see(type, object);
    version = fieldsOf(fieldsOf(object).metadata).resourceVersion;
  };
  const follow = async (seconds: number, signal?: AbortSignal) => {
    const from = cluster ?? (await openLabCluster(lab));
    cluster = undefined;
    if (version === undefined) await list(from);
    const path = `/api/v1/pods?watch=1&allowWatchBookmarks=1&timeoutSeconds=${seconds}&resourceVersion=${version}`;
    await from.kubectl([`--request-timeout=${seconds + 5}s`, 'get', '--raw', path], { onLine, ...(signal && { signal }) });
    cluster = from;
    return version !== undefined;
  };
  await list(cluster);
  const stop = new AbortController();
  const following = (async () => {
    while (!stop.signal.aborted) await follow(15, stop.signal).catch(() => delay(stop.signal.aborted ? 0 : 2000));
  })();
  return async () => {
    stop.abort();
    await following;
    await until('the watch on pods has caught up', 15, () => follow(1));
    return { violations: ledger.violations, disrupted: ledger.disrupted, gaps };
  };
}
