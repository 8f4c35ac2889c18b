/** Controls the running application: changes it and waits for the result. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { ApiCalls } from './api-calls.ts';
import { deploymentObject, namespaceOf, type Wanted } from './objects.ts';
import { imageOf, type Where } from './places.ts';
import { type Pod, readPod, troubles } from './pods.ts';
import { type Attempt, retry, until, type WaitLimits } from './until.ts';

export interface Running {
  readonly client: KubernetesClient;
  readonly id: string;
  readonly namespace: string;
  readonly where: Where;
  readonly limits: WaitLimits;
  /** The desired state. */
  readonly wanted: () => Wanted;
  /** Updates the Deployment, and waits until exactly the desired replicas are ready and no others are left. */
  readonly update: (change: Partial<Wanted>, signal: AbortSignal) => Promise<readonly Pod[]>;
  /** Waits until all desired replicas are ready and `also` returns undefined; otherwise it returns what is missing. */
  readonly waitReady: (what: string, signal: AbortSignal, also?: (live: readonly Pod[]) => string | undefined) => Promise<readonly Pod[]>;
  /** Retries a call until it succeeds. */
  readonly retry: <T>(what: string, signal: AbortSignal, call: (api: ApiCalls) => Promise<T>) => Promise<T>;
}

export interface RunningInput extends Pick<Running, 'client' | 'id' | 'where' | 'limits'> {
  readonly first: Wanted;
}

export function running({ client, id, where, limits, first }: RunningInput): Running {
  const namespace = namespaceOf(id);
  const remedy = `kubectl -n ${namespace} describe pods; kubectl get nodes`;
  let wanted = first;

  const waitReady: Running['waitReady'] = (what, signal, also) =>
    until(what, { client, limits, signal, remedy }, async (api): Promise<Attempt<readonly Pod[]>> => {
      const pods = (await api.list(`/api/v1/namespaces/${namespace}/pods`)).map(readPod);
      const live = pods.filter(({ going }) => !going);
      const serving = live.filter((pod) => pod.ready && pod.image === imageOf(wanted.version));
      const missing = also?.(live);
      if (live.length === wanted.replicas && serving.length === wanted.replicas && missing === undefined)
        return { kind: 'done', value: live };
      const copies = `${serving.length} of ${wanted.replicas} replicas of ${wanted.version} are ready, ${live.length} exist${troubles(pods)}`;
      return { kind: 'pending', actual: missing === undefined ? copies : `${missing}; ${copies}` };
    });

  return {
    client,
    id,
    namespace,
    where,
    limits,
    wanted: () => wanted,
    async update(change, signal) {
      wanted = { ...wanted, ...change };
      const words = `${wanted.replicas} replicas of ${wanted.version} are ready`;
      const path = `/apis/apps/v1/namespaces/${namespace}/deployments/hello`;
      await retry(`the API accepts the Deployment until ${words}`, { client, limits, signal }, (api) =>
        api.apply(path, deploymentObject(namespace, where, wanted)),
      );
      return waitReady(words, signal);
    },
    waitReady,
    retry: (what, signal, call) => retry(what, { client, limits, signal }, call),
  };
}
