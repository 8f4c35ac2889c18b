/** A pod that is evicted while a webhook for pods is down gets no successor. */

import type { Problem } from '../../model/check.ts';
import { refusedWrites, writesAtOnce } from '../admission/trial-writes.ts';
import { successorOf } from '../admission/writes.ts';
import type { Api } from './cluster-objects.ts';
import type { Pod } from './pods.ts';
import { admitsPods } from './webhooks.ts';

/** Tries a pod for each controller, with its namespace and labels, by which webhooks select. In a large cluster, every namespace comes first. */
export async function successorProblems(api: Api, evicted: readonly Pod[]): Promise<readonly Problem[]> {
  const controlled = evicted.filter(({ controller }) => controller !== undefined);
  if (controlled.length === 0 || !(await admitsPods(api))) return [];
  const oneOf = (key: (pod: Pod) => unknown): readonly Pod[] =>
    [...Map.groupBy(controlled, key).values()].flatMap((same) => same.slice(0, 1));
  const samples = new Set([...oneOf(({ namespace }) => namespace), ...oneOf(({ controller }) => controller?.uid)]);
  return refusedWrites(api.master, [...samples].slice(0, writesAtOnce).map(successorOf), new Set(), api.read);
}
