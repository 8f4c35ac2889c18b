/** Admission webhooks that a drain would interrupt: while one with failurePolicy Fail is down, the API refuses what it covers. */

import type { EndpointSlice, Metadata, Webhooks } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { type Api, list } from './cluster-objects.ts';
import { selects } from './objects.ts';
import type { Pod } from './pods.ts';

type Hook = NonNullable<Webhooks['webhooks']>[number];

export interface Webhook extends Hook {
  /** kubectl's name of its configuration. */
  readonly configuration: string;
  /** UIDs of the ready pods behind its Service. */
  readonly serving: readonly string[];
}

/** The webhooks that must answer. */
async function failingHooks(api: Api): Promise<readonly Omit<Webhook, 'serving'>[]> {
  const kinds = ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'].map(async (kind) => {
    const all = await list<Webhooks>(api, `/apis/admissionregistration.k8s.io/v1/${kind}`);
    return all.flatMap(({ metadata, webhooks = [] }) => webhooks.map((hook) => ({ ...hook, configuration: `${kind}/${metadata.name}` })));
  });
  return (await Promise.all(kinds)).flat().filter(({ failurePolicy }) => failurePolicy !== 'Ignore');
}

/** Whether a webhook must answer for some pods to be created. */
export async function admitsPods(api: Api): Promise<boolean> {
  return (await failingHooks(api)).some((hook) => intercepts(hook, 'pods', 'CREATE'));
}

/** The webhooks that run in the cluster and must answer. */
export async function requiredWebhooks(api: Api): Promise<readonly Webhook[]> {
  const found = (await failingHooks(api)).map(async (hook) => {
    const { service } = hook.clientConfig;
    if (service === undefined) return [];
    const path = `/apis/discovery.k8s.io/v1/namespaces/${service.namespace}/endpointslices?labelSelector=kubernetes.io/service-name%3D${service.name}`;
    const endpoints = (await list<EndpointSlice>(api, path)).flatMap((slice) => slice.endpoints ?? []);
    return [
      { ...hook, serving: endpoints.flatMap(({ conditions, targetRef }) => (conditions?.ready === false ? [] : [targetRef?.uid ?? ''])) },
    ];
  });
  return (await Promise.all(found)).flat();
}

/** The webhooks that have no ready pod but `evicted` ones. */
export function interrupted(webhooks: readonly Webhook[], evicted: readonly Pod[]): readonly Webhook[] {
  const uids = new Set(evicted.map(({ uid }) => uid));
  return webhooks.filter(({ serving }) => serving.length > 0 && serving.every((uid) => uids.has(uid)));
}

/** For an interrupted webhook, and its pods. `stranded`: why none of them can start elsewhere; undefined: one can. */
export function webhookProblems(
  hook: Webhook,
  pod: Pod,
  stranded: string | undefined,
  namespaces: readonly Metadata[],
): readonly Problem[] {
  const covers = (namespace: string) => selects(hook.namespaceSelector ?? {}, namespaces.find(({ name }) => name === namespace)?.labels);
  // Conditions in CEL may exempt the request.
  const certain = (hook.matchConditions ?? []).length === 0;
  const found = (blocks: boolean, message: string, remedy: string): readonly Problem[] => [
    {
      severity: blocks && certain ? 'error' : 'warning',
      check: 'drain-webhooks',
      host: pod.node,
      message: `the webhook ${hook.name} has failurePolicy Fail, and is down once its pod ${pod.id} is evicted: ${message}`,
      remedy: `${remedy}; or set failurePolicy: Ignore for now: kubectl edit ${hook.configuration}`,
    },
  ];
  const elsewhere = `run another of its pods on another node (kubectl -n ${pod.namespace} get deployments)`;
  if (covers(pod.namespace) && selects(hook.objectSelector ?? {}, pod.labels) && intercepts(hook, 'pods', 'CREATE', 'DELETE')) {
    return found(true, 'it would then block the replacement of that pod, for ever', elsewhere);
  }
  if (stranded === undefined) return [];
  const system =
    covers('kube-system') && ['pods', 'secrets', 'configmaps'].some((one) => intercepts(hook, one, 'CREATE', 'UPDATE', 'DELETE'));
  const needed = selects(hook.objectSelector ?? {}) && (system || intercepts(hook, 'nodes', 'CREATE', 'UPDATE', 'DELETE'));
  return found(needed, `the pod cannot move, as ${stranded}`, elsewhere);
}

function intercepts({ rules = [] }: Hook, resource: string, ...verbs: readonly string[]): boolean {
  return rules.some(
    ({ apiGroups = [], operations = [], resources = [] }) =>
      apiGroups.some((group) => group === '' || group === '*') &&
      operations.some((operation) => operation === '*' || verbs.includes(operation)) &&
      resources.some((one) => [resource, '*', '*/*'].includes(one)),
  );
}
