/** Follows owners, namespaces and definitions to all data that Kubernetes deletes together with an object. */

import { Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import type { AddonInput } from '../named-addon.ts';
import { groupOf, isDefinition, type KubeObject } from '../objects.ts';
import { askKubectl, liveObjects } from './live-objects.ts';

/** Returns namespaces, claims, volumes and definitions, and the owners between them and the object. Any one of several owners counts. */
export type DeletedWith = (live: KubeObject) => readonly KubeObject[];

/** Climbs from the data to their owners: that takes a request for each generation, whereas dependents can be of any kind. Throws KUBERNETES. */
export async function readDeletedWith(input: AddonInput): Promise<DeletedWith> {
  const known = new Set<unknown>();
  const [byOwner, byNamespace, byKind] = [index(), index(), index()];
  for (let found = await dataHolders(input); found.length > 0; ) {
    for (const { metadata } of found) known.add(metadata.uid);
    const unknown = new Map<unknown, KubeObject>();
    for (const object of found) {
      byNamespace.add(object.metadata.namespace, object);
      byKind.add(object.kind, object);
      for (const owner of ownersOf(object)) {
        byOwner.add(owner.metadata.uid, object);
        // The claim of a pod is ephemeral.
        if (owner.kind !== 'Pod' && !known.has(owner.metadata.uid)) unknown.set(owner.metadata.uid, owner);
      }
    }
    found = (await liveObjects(input, [...unknown.values()])).filter(({ metadata }) => unknown.has(metadata.uid));
  }
  const contents = (object: KubeObject): readonly KubeObject[] => {
    if (!isDefinition(object)) return object.kind === 'Namespace' ? byNamespace.get(object.metadata.name) : [];
    const { group, names } = fieldsOf(object.spec);
    return byKind.get(fieldsOf(names).kind).filter((one) => groupOf(one) === group);
  };
  return (live) => {
    const reached = new Set([live]);
    for (const one of reached) for (const object of byOwner.get(one.metadata.uid).concat(contents(one))) reached.add(object);
    return [...reached].filter(({ metadata }) => metadata.uid !== live.metadata.uid);
  };
}

function index(): { readonly add: (key: unknown, object: KubeObject) => void; readonly get: (key: unknown) => readonly KubeObject[] } {
  const lists = new Map<unknown, KubeObject[]>();
  return { add: (key, object) => void (lists.get(key)?.push(object) ?? lists.set(key, [object])), get: (key) => lists.get(key) ?? [] };
}

function ownersOf({ metadata: { ownerReferences, namespace } }: KubeObject): readonly KubeObject[] {
  return recordsOf(ownerReferences).map(({ apiVersion, kind, name, uid }) => ({
    apiVersion: String(apiVersion),
    kind: String(kind),
    metadata: { name: String(name), namespace, uid },
  }));
}

/** Only these fields: whole definitions may have a hundred megabytes. */
async function dataHolders(input: AddonInput): Promise<readonly KubeObject[]> {
  const fields = 'apiVersion kind metadata.namespace metadata.name metadata.uid spec.group spec.names.kind metadata.ownerReferences';
  const template = `{range .items[*]}${fields.replaceAll(/\S+/g, '{.$&}').replaceAll(' ', '{"\\t"}')}{"\\n"}{end}`;
  const kinds = 'namespaces,persistentvolumeclaims,persistentvolumes,customresourcedefinitions';
  const { code, stdout, stderr } = await askKubectl(input, ['get', kinds, '--all-namespaces', '-o', `jsonpath=${template}`]);
  if (code !== 0) throw new Failure('KUBERNETES', `namespaces and volumes cannot be listed: ${stderr.trim()}`, { remedy: 'trivet status' });
  return (stdout.match(/[^\n]+/g) ?? []).map((line) => {
    const [apiVersion = '', kind = '', namespace, name = '', uid, group, defined, owners] = line.split('\t');
    const metadata = { name, namespace, uid, ownerReferences: owners && JSON.parse(owners) };
    return { apiVersion, kind, metadata, spec: group && { group, names: { kind: defined } } };
  });
}
