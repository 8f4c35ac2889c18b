/** The instances of CloudNativePG, by the labels that its operator keeps. */

import type { Api } from '../cluster-objects.ts';
import { type Pod, podsIn } from '../pods.ts';

export const isInstance = ({ labels }: Pod): boolean => labels['cnpg.io/instanceRole'] !== undefined;
export const isPrimary = ({ labels }: Pod): boolean => labels['cnpg.io/instanceRole'] === 'primary';

const siblingsOf = (pod: Pod, all: readonly Pod[]): readonly Pod[] =>
  all.filter(
    (one) => isInstance(one) && one.namespace === pod.namespace && one.labels['cnpg.io/cluster'] === pod.labels['cnpg.io/cluster'],
  );

/** All pods in the namespaces of those that are instances. */
export async function neighboursOf(api: Api, pods: readonly Pod[]): Promise<readonly Pod[]> {
  const namespaces = new Set(pods.filter(isInstance).map(({ namespace }) => namespace));
  return (await Promise.all([...namespaces].map((namespace) => podsIn(api, namespace)))).flat();
}

/** Whether another instance of the pod's database is ready on another node. */
export function hasStandby(pod: Pod, neighbours: readonly Pod[]): boolean {
  return siblingsOf(pod, neighbours).some(({ ready, node }) => ready && node !== pod.node);
}

/** Why no pod should leave now: only the operator lets clients reach the new primary, and it may be the next to be evicted. */
export async function switchover(api: Api, pods: readonly Pod[]): Promise<string | undefined> {
  const all = await neighboursOf(api, pods);
  const changing = pods.find((pod) => hasStandby(pod, all) && !siblingsOf(pod, all).some(isPrimary));
  return changing && `the ${changing.workload} is getting a new primary`;
}
