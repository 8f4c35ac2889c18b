/** Removes a drill's application in any state. Uncordons nodes first, as cordons do the most harm. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { fieldsOf, type JsonObject, textOf } from '../../model/json.ts';
import { apiIsDown, obstaclesOf } from '../run/namespace.ts';
import type { ApiCalls } from './api-calls.ts';
import { drillOf, uncordon } from './cordon.ts';
import { applicationLabel, namespaceOf } from './objects.ts';
import { retry, until, type WaitLimits } from './until.ts';

/** Cannot be interrupted. Throws DRILL_EXERCISE with what is left, and how to remove it by hand. */
export async function removeApplication(
  client: KubernetesClient,
  { id, cordoned, limits }: { readonly id: string; readonly cordoned: ReadonlySet<string>; readonly limits: WaitLimits },
): Promise<void> {
  const errors: unknown[] = [];
  const done = (work: Promise<void>) => work.catch((error: unknown) => void errors.push(error));
  await Promise.all([...cordoned].map((node) => done(uncordonNode(client, node, id, limits))));
  await done(removeNamespace(client, namespaceOf(id), limits));
  if (errors.length === 0) return;
  throw new Failure('DRILL_EXERCISE', 'the application of the drill could not be removed completely', {
    cause: errors[0],
    findings: errors.map(messageOf),
    remedy: [...[...cordoned].map((node) => `kubectl uncordon ${node}`), `kubectl delete namespace ${namespaceOf(id)}`].join('; '),
  });
}

/** Removes the applications of drills that were killed. No other drill may run on this cluster. */
export async function removeApplicationsLeft(client: KubernetesClient, signal: AbortSignal, limits: WaitLimits): Promise<void> {
  const list = (path: string) => retry('the API lists leftovers of earlier drills', { client, limits, signal }, (api) => api.list(path));
  for (const node of await list('/api/v1/nodes')) {
    const id = drillOf(node);
    const name = nameOf(node);
    if (id !== undefined && name !== undefined) await uncordonNode(client, name, id, limits);
  }
  for (const namespace of await list(`/api/v1/namespaces?labelSelector=${encodeURIComponent(applicationLabel)}`)) {
    const name = nameOf(namespace);
    if (name?.startsWith(namespaceOf(''))) await removeNamespace(client, name, limits);
  }
}

function nameOf({ metadata }: JsonObject): string | undefined {
  return textOf(fieldsOf(metadata).name);
}

function uncordonNode(client: KubernetesClient, node: string, id: string, limits: WaitLimits): Promise<void> {
  return retried(client, limits, `${node} is uncordoned`, `kubectl uncordon ${node}`, async (api) => {
    await uncordon(api, node, id);
    return undefined;
  });
}

function removeNamespace(client: KubernetesClient, namespace: string, limits: WaitLimits): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}`;
  return retried(client, limits, `the namespace ${namespace} is deleted`, `kubectl describe namespace ${namespace}`, async (api) => {
    const object = await api.get(path);
    if (object === undefined) return undefined;
    if (fieldsOf(object.metadata).deletionTimestamp === undefined) await api.delete(path);
    // A terminating namespace gets no new pods. Without a grace period, pods on a dead node are deleted too.
    const pods = await api.list(`${path}/pods`);
    if (pods.length === 0 && obstaclesOf(object).includes(apiIsDown)) return undefined;
    for (const pod of pods) {
      const name = nameOf(pod);
      if (name !== undefined) await api.delete(`${path}/pods/${name}`, { body: { gracePeriodSeconds: 0 } });
    }
    return (await api.get(path)) === undefined ? undefined : 'it is still being deleted';
  });
}

/** Retries until `work` returns undefined; otherwise it returns what is left to do. */
function retried(
  client: KubernetesClient,
  limits: WaitLimits,
  what: string,
  remedy: string,
  work: (api: ApiCalls) => Promise<string | undefined>,
): Promise<void> {
  const { signal } = new AbortController();
  return until(what, { client, limits, signal, remedy }, async (api) => {
    const missing = await work(api);
    return missing === undefined ? { kind: 'done', value: undefined } : { kind: 'pending', actual: missing };
  });
}
