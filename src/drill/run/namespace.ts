/**
 * Creates a drill's namespace, which contains all objects and service accounts of its clients. Hosts and probes never get admin
 * credentials.
 */

import * as z from 'zod';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { JsonObject } from '../../model/json.ts';
import { Secret } from '../../model/secret.ts';
import { counterName } from '../probes/counter-probe.ts';

/** Bearer tokens of two service accounts. They become invalid when the drill ends, as the accounts are deleted, and expire. */
export interface ClientTokens {
  /** For clients on the operator's computer, which it never leaves. May write in the namespace. */
  readonly outside: Secret;
  /** For clients on hosts. May only watch one ConfigMap. */
  readonly onHosts: Secret;
}

type Api = Pick<KubernetesClient, 'list' | 'create' | 'delete' | 'update'>;

export interface NamespaceInput {
  readonly name: string;
  /** The drill's id. */
  readonly run: string;
  /** Maximum lifetime of the tokens. */
  readonly seconds: number;
  readonly signal: AbortSignal;
}

/** Label of all namespaces of drills, by which the next drill finds leftovers. */
const label = 'trivet.dev/drill';

/** Deletes leftovers of killed drills, creates the namespace, and returns the clients' tokens. */
export async function makeNamespace(client: Api, { name, run, seconds, signal }: NamespaceInput): Promise<ClientTokens> {
  await removeLeftovers(client, signal);
  // Baseline, so that pods created by clients cannot access their node.
  const labels = { [label]: 'true', 'pod-security.kubernetes.io/enforce': 'baseline' };
  await client.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } }, { signal });
  const tokenOf = async (account: string, rules: readonly JsonObject[]) => {
    for (const [path, object] of identity(name, account, rules)) await client.create(path, object, { signal });
    const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: lifetime(seconds) } };
    const path = `/api/v1/namespaces/${name}/serviceaccounts/${account}/token`;
    return new Secret(tokenSchema.parse(await client.create(path, request, { signal })).status.token);
  };
  const [outside, onHosts] = await Promise.all([tokenOf('outside', outsideRules), tokenOf('on-hosts', hostRules(run))]);
  return { outside, onHosts };
}

/** Deletes the namespaces of all clients. The caller must hold the cluster's lock. */
export async function removeLeftovers(client: Api, signal: AbortSignal): Promise<void> {
  for (const left of await client.list(`/api/v1/namespaces?labelSelector=${encodeURIComponent(label)}`, { signal })) {
    const { name, deletionTimestamp } = namespaceSchema.parse(left).metadata;
    if (deletionTimestamp === undefined) await removeNamespace(client, name, signal);
    else if (obstaclesOf(left).join() === apiIsDown) {
      // Drills store nothing in such an API. If this fails, the next drill does it.
      const finalizers = namespaceSchema.parse(left).spec?.finalizers?.filter((one) => one !== 'kubernetes') ?? [];
      await client.update(`/api/v1/namespaces/${name}/finalize`, { ...left, spec: { finalizers } }, { signal }).catch(() => undefined);
    }
  }
}

/** While an aggregated API is down, Kubernetes empties a deleted namespace, but keeps it and searches it again every minute. */
export const apiIsDown = 'NamespaceDeletionDiscoveryFailure';

/** The conditions that keep a deleted namespace. */
export function obstaclesOf(namespace: JsonObject): readonly string[] {
  return namespaceSchema.parse(namespace).status?.conditions?.flatMap(({ type, status }) => (status === 'True' ? [type] : [])) ?? [];
}

/** Kubernetes deletes the objects later; the accounts are deleted at once to invalidate their tokens. */
export async function removeNamespace(client: Api, name: string, signal?: AbortSignal): Promise<void> {
  const options = { timeoutSeconds: 20, ...(signal !== undefined && { signal }) };
  await client.delete(`/api/v1/namespaces/${name}`, options);
  await client.delete(`/api/v1/namespaces/${name}/serviceaccounts`, options);
}

/** The API accepts at least 10 minutes. */
function lifetime(seconds: number): number {
  return Math.max(600, Math.ceil(seconds));
}

/** /livez and /readyz need no rule, as Kubernetes grants them to all clients (system:public-info-viewer). */
const outsideRules: readonly JsonObject[] = [
  { apiGroups: [''], resources: ['configmaps'], verbs: ['create', 'patch', 'watch'] },
  { apiGroups: [''], resources: ['pods'], verbs: ['create', 'get', 'patch', 'delete'] },
  { apiGroups: [''], resources: ['events'], verbs: ['list'] },
];

function hostRules(run: string): readonly JsonObject[] {
  return [{ apiGroups: [''], resources: ['configmaps'], resourceNames: [counterName(run)], verbs: ['watch'] }];
}

function identity(namespace: string, account: string, rules: readonly JsonObject[]): readonly (readonly [string, JsonObject])[] {
  const metadata = { name: account, namespace };
  const rbac = { group: 'rbac.authorization.k8s.io', path: `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}` };
  const apiVersion = `${rbac.group}/v1`;
  const roleRef = { apiGroup: rbac.group, kind: 'Role', name: account };
  const subjects = [{ kind: 'ServiceAccount', name: account, namespace }];
  return [
    [
      `/api/v1/namespaces/${namespace}/serviceaccounts`,
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata, automountServiceAccountToken: false },
    ],
    [`${rbac.path}/roles`, { apiVersion, kind: 'Role', metadata, rules }],
    [`${rbac.path}/rolebindings`, { apiVersion, kind: 'RoleBinding', metadata, roleRef, subjects }],
  ];
}

const namespaceSchema = z.object({
  metadata: z.object({ name: z.string(), deletionTimestamp: z.string().optional() }),
  spec: z.object({ finalizers: z.array(z.string()).optional() }).optional(),
  status: z.object({ conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional() }).optional(),
});
const tokenSchema = z.object({ status: z.object({ token: z.string().min(1) }) });
