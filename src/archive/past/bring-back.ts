/** Creates the objects of a plan in the running cluster. It replaces none. */

import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { chunks } from '../../model/chunks.ts';
import { messageOf } from '../../model/failure.ts';
import type { JsonObject } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { type Return, type ReturnPlan, stageOf } from './plan-return.ts';
import { type ApiObject, apiObject, apiPath, objectName } from './resources.ts';

export interface Brought {
  readonly created: readonly string[];
  readonly warnings: readonly string[];
  readonly failures: readonly string[];
}

/** `present`: for the owners that still exist. */
export async function bringBack(
  client: KubernetesClient,
  { create }: ReturnPlan,
  present: readonly ApiObject[],
  signal: AbortSignal,
): Promise<Brought> {
  const [warnings, failures]: [string[], string[]] = [[], []];
  const made = new Map<Return, ApiObject>();
  const each = async (items: readonly Return[], problems: string[], work: (one: Return) => Promise<void>): Promise<void> => {
    for (const some of chunks(items, 16)) {
      await Promise.all(
        some.map((one) => work(one).catch((error: unknown) => problems.push(`${objectName(one.past)}: ${messageOf(error)}`))),
      );
    }
  };
  for (const stage of Map.groupBy(create, ({ past }) => stageOf(past)).values()) {
    await each(stage, failures, async (one) => {
      const answer = await createOne(client, one, (text) => warnings.push(`${objectName(one.past)} ${text}`));
      if (answer !== undefined) made.set(one, apiObject(one.past.resource, answer));
    });
    // A StatefulSet would make an empty claim in the place of one that has failed.
    if (failures.length > 0 || signal.aborted) break;
  }
  const uids = new Map(
    [...present, ...made.values()].map(({ resource, body }) => [`${resource.kind}/${body.metadata.name}`, body.metadata.uid]),
  );
  await each([...made.keys()], warnings, async ({ past: { resource, body }, isPinned }) => {
    const { name, namespace, managedFields, ownerReferences = [] } = body.metadata;
    if (isPinned) await unpin(client, apiPath(resource, namespace, name));
    // With the uid of a deleted owner, the garbage collector would delete the object at once.
    const owners = ownerReferences.map((owner) => ({ ...owner, uid: uids.get(`${owner.kind}/${owner.name}`) })).filter(({ uid }) => uid);
    // With their former managers, Helm and kubectl apply find no conflicts.
    await client.patch(
      apiPath(resource, namespace, name),
      Object({ metadata: { managedFields, ...(owners.length > 0 && { ownerReferences: owners }) } }),
    );
  });
  signal.throwIfAborted();
  return { created: [...made.values()].map(objectName), warnings, failures };
}

/** A Service keeps the address that it has got. If it has none, it may now get any. */
async function unpin(client: KubernetesClient, path: string): Promise<void> {
  for (let tries = 0; tries < 20 && balancerAddresses(await client.get(path)).length === 0; tries++) await delay(500);
  await client.patch(path, { spec: { loadBalancerIP: null } });
}

/** undefined: someone else has created it meanwhile. */
async function createOne(
  client: KubernetesClient,
  { past, body, releases }: Return,
  warn: (text: string) => void,
): Promise<JsonObject | undefined> {
  const { name, namespace, labels, annotations } = body.metadata;
  if (releases !== undefined) {
    const { name: volume, resourceVersion } = releases.body.metadata;
    const change = { metadata: { resourceVersion: String(resourceVersion) }, spec: { claimRef: { uid: null, resourceVersion: null } } };
    await client.patch(apiPath(releases.resource, undefined, volume), change);
  }
  const spec = Object(body.spec);
  for (;;) {
    const answer = await client.request({ method: 'POST', path: apiPath(past.resource, namespace), body });
    if (answer.status < 300) return answer.body;
    if (answer.body.reason === 'AlreadyExists') {
      // Kubernetes creates it with the namespace, without its pull secrets.
      const isDefault = objectName(past) === 'serviceaccount/default';
      if (isDefault) return client.patch(apiPath(past.resource, namespace, name), Object({ ...body, metadata: { labels, annotations } }));
      return void warn('was created by someone else meanwhile, and stays as it is');
    }
    const message = String(answer.body.message ?? answer.status);
    const [, field, index] = /spec\.(clusterIPs|healthCheckNodePort|ports\[(\d+)\]\.nodePort).*already allocated/.exec(message) ?? [];
    const [holder, key] = index === undefined ? [spec, field ?? ''] : [spec.ports[index], 'nodePort'];
    if (holder[key] === undefined) throw new Error(message);
    warn(`gets another ${key === 'clusterIPs' ? 'address' : 'node port'}: ${holder[key]} is taken`);
    delete holder[key];
    if (key === 'clusterIPs') delete spec.clusterIP;
  }
}
