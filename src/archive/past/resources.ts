/** Finds the kinds of an apiserver, and lists their objects. */

import * as z from 'zod';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { Failure, messageOf } from '../../model/failure.ts';

const resourceSchema = z.object({
  name: z.string(),
  kind: z.string(),
  namespaced: z.boolean(),
  verbs: z.array(z.string()),
  shortNames: z.array(z.string()).default([]),
});
const version = z.object({ groupVersion: z.string() });
const groupsSchema = z.object({ groups: z.array(z.object({ versions: z.array(version), preferredVersion: version })) });

export type Resource = z.infer<typeof resourceSchema> & { readonly apiVersion: string; readonly group: string };

const texts = z.record(z.string(), z.string()).optional();
const bodySchema = z.looseObject({
  metadata: z.looseObject({
    name: z.string(),
    namespace: z.string().optional(),
    uid: z.string().default(''),
    labels: texts,
    annotations: texts,
    ownerReferences: z
      .array(z.looseObject({ uid: z.string(), kind: z.string(), name: z.string(), controller: z.boolean().optional() }))
      .optional(),
    managedFields: z.array(z.looseObject({ manager: z.string().optional(), time: z.string().optional() })).optional(),
  }),
});

export interface ApiObject {
  readonly resource: Resource;
  readonly body: z.infer<typeof bodySchema>;
}

/** Those that are stored, each in its preferred version; Kubernetes' own come first. */
export async function resourcesOf(client: KubernetesClient): Promise<readonly Resource[]> {
  const { groups } = groupsSchema.parse(await client.get('/apis'));
  const versions = new Set([
    'v1',
    ...groups.flatMap((group) => [group.preferredVersion, ...group.versions].map((one) => one.groupVersion)),
  ]);
  const found = new Map<string, Resource>();
  for (const apiVersion of versions) {
    const group = apiVersion.replace(/\/?[^/]*$/, '');
    for (const one of z.array(resourceSchema).parse((await client.get(rootOf(apiVersion)))?.resources ?? [])) {
      const id = `${one.name}.${group}`;
      if (one.verbs.includes('watch') && !found.has(id)) found.set(id, { ...one, apiVersion, group });
    }
  }
  return [...found.values()];
}

/** Splits KIND/NAME. Throws USAGE. */
export function kindAndName(text: string): { readonly kind: string; readonly name: string } {
  const [, kind, name] = /^([\w.-]+)\/([^/%]+)$/.exec(text) ?? [];
  if (kind !== undefined && name !== undefined) return { kind, name };
  throw new Failure('USAGE', `${JSON.stringify(text)} is not KIND/NAME`, { remedy: 'write it as for kubectl: deployment/web' });
}

/** `word`: as for kubectl. */
export function findResource(resources: readonly Resource[], word: string): Resource | undefined {
  return resources.find(({ name, kind, shortNames, group }) =>
    [name, kind.toLowerCase(), ...shortNames].some((one) => [one, `${one}.${group}`].includes(word.toLowerCase())),
  );
}

export function unknownKind(word: string): Failure {
  return new Failure('USAGE', `the cluster had no kind ${word}`, { remedy: 'trivet past -- kubectl api-resources' });
}

export function apiPath({ apiVersion, name: plural, namespaced }: Resource, namespace: string | undefined, name?: string): string {
  const parts = [
    ...(namespaced && namespace !== undefined ? ['namespaces', namespace] : []),
    plural,
    ...(name === undefined ? [] : [name]),
  ];
  return `${rootOf(apiVersion)}/${parts.map(encodeURIComponent).join('/')}`;
}

function rootOf(apiVersion: string): string {
  return `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}`;
}

/** deployment.apps/web */
export function objectName({ resource: { kind, group }, body }: ApiObject): string {
  return `${kind.toLowerCase()}${group && `.${group}`}/${body.metadata.name}`;
}

export function apiObject(resource: Resource, item: object): ApiObject {
  return { resource, body: bodySchema.parse({ ...item, apiVersion: resource.apiVersion, kind: resource.kind }) };
}

/** Without Events and Leases. A namespace includes its own object. `unreadable`: called for a kind that cannot be listed. */
export async function objectsOf(
  client: KubernetesClient,
  resources: readonly Resource[],
  namespace: string | undefined,
  unreadable: (resource: Resource, why: string) => void,
): Promise<readonly ApiObject[]> {
  const lists = resources.map(async (resource) => {
    const id = `${resource.name}.${resource.group}`;
    if (['events.', 'events.events.k8s.io', 'leases.coordination.k8s.io'].includes(id)) return [];
    if (namespace !== undefined && !resource.namespaced && id !== 'namespaces.') return [];
    const items = await client
      .list(apiPath(resource, namespace), { timeoutSeconds: 300 })
      .catch((error: unknown) => unreadable(resource, messageOf(error)));
    return (items ?? []).map((item) => apiObject(resource, item));
  });
  return (await Promise.all(lists))
    .flat()
    .filter(({ body: { metadata } }) => namespace === undefined || (metadata.namespace ?? metadata.name) === namespace);
}
