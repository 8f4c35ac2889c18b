/** Lists what is not trivet's in the cluster of a lab and on its hosts, and compares two such lists. */

import { createHash } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { hostScript } from '../../local/host-script.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, parseJson, recordsOf, textOf } from '../../model/json.ts';
import { recordText, storedValue } from '../../model/stored-format.ts';
import { labDirectories } from '../lab-directories.ts';
import type { LabCluster } from './lab-cluster.ts';

/** Objects with this label are in the inventory. */
export const compareLabel = 'lab.trivet.dev/compare';

const kinds = [
  ...['namespaces', 'nodes', 'pods', 'services', 'secrets', 'configmaps', 'persistentvolumes', 'persistentvolumeclaims', 'storageclasses'],
  ...['deployments', 'statefulsets', 'daemonsets', 'poddisruptionbudgets', 'validatingwebhookconfigurations', 'apiservices'],
  'customresourcedefinitions',
];

const itemSchema = z.object({
  /** Of an object, such as Pod; or replicas, label, taint, file, line, volume or emptyDir. */
  kind: z.string(),
  name: z.string(),
  /** The node that it is on, or belongs to. */
  host: z.string().optional(),
  /** What must stay the same. Contents are digests. */
  state: z.record(z.string(), z.string()),
  /** The state need only stay the same while the cluster has this many nodes. */
  nodes: z.number().optional(),
});
const inventorySchema = z.object({ hosts: z.array(z.string()), items: z.array(itemSchema) });

export type Item = z.infer<typeof itemSchema>;
/** `hosts`: those that were on. */
export type Inventory = z.infer<typeof inventorySchema>;

export interface Difference extends Omit<Item, 'state' | 'nodes'> {
  /** unknown: it is on a host that is off. */
  readonly change: 'gone' | 'changed' | 'unknown';
  /** For changed: each field with its values before and after. */
  readonly details?: readonly string[];
}

const onDisk = ['file', 'line', 'volume', 'emptyDir'];

export async function readInventory({ hosts, run, kubectl }: LabCluster): Promise<Inventory> {
  const get = async (...args: readonly string[]) => recordsOf(fieldsOf(parseJson(await kubectl(['get', ...args, '-o', 'json']))).items);
  const script = hostScript('lab/fill/host-files.sh');
  const [objects, nodes, addons, ...files] = await Promise.all([
    get(kinds.join(), '-A', '-l', compareLabel).then(async (found) => {
      const custom = found.flatMap(({ kind, metadata }) => (kind === 'CustomResourceDefinition' ? [fieldsOf(metadata).name] : []));
      return [...found, ...(custom.length === 0 ? [] : await get(custom.join(), '-A'))];
    }),
    get('nodes'),
    get('deployments', '-n', 'kube-system'),
    ...hosts.map(async (host) => fileItems(host.name, await run(host, ['sh', '-c', script, 'host-files', 'read', host.role]))),
  ]);
  const replicas = addons.map((addon) => replicasItem(addon, nodes.length));
  return {
    hosts: hosts.map(({ name }) => name),
    items: [...objects.map(objectItem), ...replicas, ...nodes.flatMap(nodeItems), ...files.flat()],
  };
}

/** Returns what `after` lacks or has changed. What was added is no difference. */
export function differences(before: Inventory, after: Inventory): readonly Difference[] {
  const keyOf = ({ kind, name, host }: Item) => `${kind} ${name} ${host}`;
  const now = new Map(after.items.map((item) => [keyOf(item), item]));
  return before.items.flatMap((item): readonly Difference[] => {
    const { state: was, nodes, ...which } = item;
    const { state: is, nodes: nodesNow } = now.get(keyOf(item)) ?? {};
    if (is === undefined)
      return [{ ...which, change: onDisk.includes(item.kind) && !after.hosts.includes(item.host ?? '') ? 'unknown' : 'gone' }];
    if (nodes !== undefined && nodes !== nodesNow) return [];
    const fields = Object.keys({ ...was, ...is }).filter((field) => was[field] !== is[field]);
    const details = fields.map((field) => `${field}: ${was[field] ?? 'none'} → ${is[field] ?? 'none'}`);
    return details.length === 0 ? [] : [{ ...which, change: 'changed', details }];
  });
}

export function describeDifference({ kind, name, host, change, details = [] }: Difference): string {
  const what = { gone: 'is gone', changed: `has changed (${details.join('; ')})`, unknown: 'cannot be read: the host is off' }[change];
  return `${kind} ${name}${host === undefined ? '' : ` on ${host}`} ${what}`;
}

type KubernetesObject = Readonly<Record<string, unknown>>;

export function objectItem({ apiVersion, kind, metadata, status, ...content }: KubernetesObject): Item {
  const { name, namespace, uid, labels, annotations, finalizers, deletionTimestamp, generation } = fieldsOf(metadata);
  const spec = fieldsOf(content.spec);
  // Controllers taint a Node that is not Ready. nodeItems() has the other taints.
  const fields = { ...content, ...(kind === 'Node' && { spec: spec.providerID }), labels, finalizers, deletionTimestamp };
  // A newer Kubernetes adds defaults to a spec that nobody has changed; only a change counts up the generation.
  const counted = generation !== undefined && kind !== 'Node' ? { spec: undefined } : {};
  const digests = Object.entries(kind === 'Node' ? fields : { ...fields, annotations, ...counted }).flatMap(([field, value]) =>
    value === undefined ? [] : [[field, createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12)]],
  );
  return {
    kind: String(kind),
    name: namespace === undefined ? String(name) : `${namespace}/${name}`,
    ...(kind === 'Pod' && { host: textOf(spec.nodeName) }),
    state: { uid: String(uid), ...('spec' in counted && { generation: String(generation) }), ...Object.fromEntries(digests) },
  };
}

/** The replicas of DNS follow the nodes, unless by-hand.sh has scaled them, which it cannot do to an only one. */
export function replicasItem({ metadata, spec }: KubernetesObject, nodes: number): Item {
  const { name, annotations } = fieldsOf(metadata);
  const follows = name === 'coredns' && !('example.com/scaled' in fieldsOf(annotations));
  return { kind: 'replicas', name: `kube-system/${name}`, state: { replicas: String(fieldsOf(spec).replicas) }, ...(follows && { nodes }) };
}

/** The labels and taints that neither Kubernetes nor trivet sets. */
export function nodeItems({ metadata, spec }: KubernetesObject): readonly Item[] {
  const { name: host, labels } = fieldsOf(metadata);
  const items = [
    ...Object.entries(fieldsOf(labels)).map(([name, value]) => ({ kind: 'label', name, value })),
    ...recordsOf(fieldsOf(spec).taints).map(({ key, effect, value }) => ({ kind: 'taint', name: `${key}:${effect}`, value })),
  ];
  return items
    .filter(({ name }) => !/(^|\.)(kubernetes\.io|trivet\.dev)\//.test(name))
    .map(({ value, ...item }) => ({ ...item, host: String(host), state: { value: String(value ?? '') } }));
}

function fileItems(host: string, lines: string): readonly Item[] {
  return lines
    .split('\n')
    .map((line) => line.split('\t'))
    .flatMap(([kind = '', name, content = '']) => (name === undefined ? [] : [{ kind, name, host, state: { content } }]));
}

const inventoryPath = (lab: string) => join(labDirectories(lab).directory, 'inventory.json');

export async function saveInventory(lab: string, inventory: Inventory): Promise<void> {
  await writeFile(`${inventoryPath(lab)}.${process.pid}`, recordText(inventory));
  await rename(`${inventoryPath(lab)}.${process.pid}`, inventoryPath(lab));
}

/** Throws LAB if the lab was never filled. */
export async function savedInventory(lab: string): Promise<Inventory> {
  const { data } = inventorySchema.safeParse(storedValue(inventoryPath(lab), await readFile(inventoryPath(lab), 'utf8').catch(() => '')));
  if (data !== undefined) return data;
  throw new Failure('LAB', `lab ${lab} has not been filled, so there is nothing to compare with`, {
    remedy: `trivet lab fill --name ${lab}`,
  });
}
