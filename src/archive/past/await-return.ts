/** Waits until the objects that worked in the past, and have been created again since, work again. */

import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { balancerAddresses, whyUnready } from '../../model/readiness.ts';
import { type ApiObject, objectName, objectsOf } from './resources.ts';

export interface Returned {
  readonly running: readonly string[];
  /** Each with its reason; then the pods that are not ready. */
  readonly unready: readonly string[];
  readonly warnings: readonly string[];
}

interface Wait {
  readonly namespace: string;
  readonly seconds: number;
  readonly signal: AbortSignal;
  /** Called when that changes. */
  readonly waitsFor: (what: string) => void;
}

export async function awaitReturn(
  client: KubernetesClient,
  past: readonly ApiObject[],
  { namespace, seconds, signal, waitsFor }: Wait,
): Promise<Returned> {
  const awaited = past.filter(({ body }) => whyUnready(body) === undefined);
  const resources = [...new Set(awaited.map(({ resource }) => resource))];
  const due = performance.now() + seconds * 1000;
  for (let reported = ''; ; await delay(1000, undefined, { signal })) {
    const present = new Map((await objectsOf(client, resources, namespace, () => undefined)).map((one) => [objectName(one), one.body]));
    const states = awaited.map((one) => {
      const [name, now] = [objectName(one), present.get(objectName(one))];
      const [before, after] = [one.body, now].map((body) => balancerAddresses(body).join(', '));
      return { name, before, after, why: now === undefined ? 'it is gone, or cannot be read' : whyUnready(now) };
    });
    const unready = states.flatMap(({ name, why }) => (why === undefined ? [] : `${name}: ${why}`));
    const [first] = unready;
    if (first === undefined || performance.now() >= due) {
      return {
        running: states.flatMap(({ name, why }) => (why === undefined ? name : [])),
        unready: first === undefined ? [] : [...new Set([...unready, ...(await unreadyPods(client, namespace))])],
        warnings: states.flatMap(({ name, before, after }) =>
          after && after !== before ? `${name} has the address ${after}, and had ${before}` : [],
        ),
      };
    }
    if (first !== reported) waitsFor(first);
    reported = first;
  }
}

async function unreadyPods(client: KubernetesClient, namespace: string): Promise<readonly string[]> {
  const pods = await client.list(`/api/v1/namespaces/${namespace}/pods`).catch(() => []);
  const reasons = pods.map((pod) => [Object(pod.metadata).name, whyUnready({ ...pod, apiVersion: 'v1', kind: 'Pod' })]);
  return reasons.flatMap(([name, why]) => (why === undefined ? [] : `pod/${name}: ${why}`)).slice(0, 20);
}
