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
  const known = new Map<unknown, KubeObject>();
  for (let found = await dataHolders(input); found.length > 0; ) {
    for (const object of found) known.set(object.metadata.uid, object);
    // The claim of a pod is ephemeral.
    const owners = found.flatMap(ownersOf).filter(({ kind, metadata }) => kind !== 'Pod' && !known.has(metadata.uid));
    const distinct = new Map(owners.map((owner) => [owner.metadata.uid, owner]));
    found = (await liveObjects(input, [...distinct.values()])).filter(({ metadata }) => distinct.has(metadata.uid));
  }
  const links = [...known.values()].flatMap((object) => needs(object).map((key) => ({ key, object })));
  const dependents = Map.groupBy(links, ({ key }) => key);
  return (live) => {
    const reached = new Map([[live.metadata.uid, live]]);
    for (const one of reached.values())
      for (const { object } of provides(one).flatMap((key) => dependents.get(key) ?? [])) reached.set(object.metadata.uid, object);
    return [...reached.values()].slice(1);
  };
}

function needs(object: KubeObject): readonly unknown[] {
  const owners = ownersOf(object).map(({ metadata }) => metadata.uid);
  return [...owners, `namespace ${object.metadata.namespace ?? ''}`, `kind ${groupOf(object)}/${object.kind}`];
}

function provides(object: KubeObject): readonly unknown[] {
  const { uid, name } = object.metadata;
  const { group, names } = fieldsOf(object.spec);
  if (isDefinition(object)) return [uid, `kind ${group}/${fieldsOf(names).kind}`];
  return object.kind === 'Namespace' ? [uid, `namespace ${name}`] : [uid];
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
    const metadata = { name, namespace, uid, ownerReferences: JSON.parse(owners || '[]') };
    return { apiVersion, kind, metadata, spec: { group, names: { kind: defined } } };
  });
}
