/** Simulates an apiserver that lists and stores objects, and evicts pods. Every node has one pod, besides the objects that a test adds. */

import { gzipSync } from 'node:zlib';
import type { KubeNode, PodObject } from '../../src/model/api-objects.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, readyNodes, serves } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';

const unschedulable = 'node.kubernetes.io/unschedulable:NoSchedule';

export function fakeApiserver(cluster: FakeCluster): Answer {
  return ([, , , name, first = '', ...words], machine, stdin) => {
    if (words.some((word) => word.startsWith('namespaces,persistentvolumeclaims'))) return {};
    if (name === 'fencing-key') return { stdout: 'f'.repeat(64) };
    if (
      ['fencing-runs', 'last-words', 'start-container', 'host-resolves', 'own-rights', 'repairs', 'has-limits', 'key-progress'].includes(
        name ?? '',
      )
    )
      return {};
    if (name !== 'cluster-objects' && name !== 'api-write') return undefined;
    const answers = machine.files.has('/etc/kubernetes/admin.conf') && serves(cluster);
    if (name === 'api-write')
      return answers ? write(cluster, words[0] ?? '', words[1] ?? '', JSON.parse(stdin)) : { code: 7, stderr: 'connection refused\n' };
    return { stdout: answers ? listAnswer(first, objectsOf(cluster, first)) : '' };
  };
}

/** What the fact cluster-objects prints. `all`: the objects of the path's resource. */
export function listAnswer(path: string, all: readonly object[]): string {
  const [, field, value] = /fieldSelector=(.*)%3D(.*)/.exec(path) ?? [];
  const fieldOf = ({ metadata, spec }: { metadata?: { name: string }; spec?: { nodeName?: string; unschedulable?: boolean } }) =>
    field === 'metadata.name' ? metadata?.name : field === 'spec.unschedulable' ? `${spec?.unschedulable}` : (spec?.nodeName ?? '');
  const [, namespace] = /namespaces\/([^/]+)\/pods/.exec(path) ?? [];
  const items = all.filter(
    (item: Partial<PodObject>) =>
      (field === undefined || fieldOf(item) === value) && (namespace === undefined || item.metadata?.namespace === namespace),
  );
  return [JSON.stringify({ items }), '==list listed'].map((line) => `${gzipSync(`${line}\n`).toString('base64')}\n`).join('');
}

export function resourceOf(path: string): string {
  return path.replace(/\?.*/, '').replace(/.*\//, '');
}

/** A ready pod of a ReplicaSet in the namespace shop. Its name up to the first dash is its label `app`. */
export function fakePod(
  name: string,
  nodeName: string,
  { metadata, spec, status }: { [Key in keyof PodObject]?: Partial<PodObject[Key]> } = {},
): PodObject {
  const app = name.replace(/-.*/, '');
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: app, uid: app, controller: true }];
  return {
    metadata: { name, namespace: 'shop', uid: `uid-${name}`, labels: { app }, ownerReferences, ...metadata },
    spec: { nodeName, containers: [{ name: app }], ...spec },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }], ...status },
  };
}

function objectsOf(cluster: FakeCluster, path: string): readonly object[] {
  const resource = resourceOf(path);
  const [, only] = /ame%3D(.*)/.exec(path) ?? [];
  const names = only === undefined ? [...cluster.nodes.keys()] : cluster.nodes.has(only) ? [only] : [];
  if (resource === 'nodes') {
    const ready = new Set(readyNodes(cluster));
    return names.map((name) => nodeOf(cluster, name, ready));
  }
  const added = cluster.objects.get(resource) ?? [];
  if (resource !== 'pods') return added;
  const released = (pod: Partial<PodObject>) => ({ ...pod, metadata: { ...pod.metadata, deletionGracePeriodSeconds: 0 } });
  const own = added.map((pod: Partial<PodObject>) => (cluster.drained.has(pod.spec?.nodeName ?? '') ? released(pod) : pod));
  return [...names.filter((name) => !cluster.drained.has(name)).map((name) => fakePod(`app-${name}`, name)), ...own];
}

function nodeOf(cluster: FakeCluster, name: string, ready: ReadonlySet<string> = new Set(readyNodes(cluster))): KubeNode {
  const { labels = {}, annotations, taints = [] } = cluster.nodes.get(name) ?? {};
  const bootID = cluster.machines.get(name)?.files.get('/proc/sys/kernel/random/boot_id')?.content ?? 'boot';
  const capacity = { cpu: '2', memory: '4Gi', pods: '110' };
  return {
    metadata: {
      name,
      labels,
      annotations: {
        ...annotations,
        ...(cluster.cordoned.get(name) === true && { 'trivet.dev/upgrade': 'cordoned' }),
        ...(taints.includes(unschedulable) && { 'trivet.dev/leaving': 'cordoned' }),
      },
    },
    spec: { unschedulable: cluster.cordoned.has(name) || taints.includes(unschedulable) },
    status: {
      ...{ capacity, allocatable: capacity, nodeInfo: { bootID, kubeletVersion: cluster.kubelets.get(name) ?? 'v1.34.4' } as never },
      conditions: [{ type: 'Ready', status: ready.has(name) ? 'True' : 'Unknown' }],
    },
  };
}

interface Body {
  readonly metadata: { readonly name?: string; readonly annotations?: Readonly<Record<string, string | null>> };
  readonly spec?: { readonly unschedulable?: boolean | null };
  readonly data?: object;
}

function write(cluster: FakeCluster, method: string, path: string, body: Body): Partial<RunResult> {
  const refusal = path.endsWith('/eviction') ? evict(cluster, body.metadata.name) : undefined;
  if (path === '/api/v1/nodes') createNode(cluster, body);
  else if (/\/nodes\/[^/]+$/.test(path)) patchNode(cluster, resourceOf(path), body);
  else if (!/\/(eviction|status)$/.test(path)) store(cluster, method, path, body);
  return { stdout: refusal ? `${JSON.stringify({ message: refusal })}\n429` : '{}\n200' };
}

/** A patch replaces only data. */
function store({ objects }: FakeCluster, method: string, path: string, body: Body): void {
  const [resource = '', name] = method === 'POST' ? [resourceOf(path)] : path.split('/').slice(-2);
  const changed = (objects.get(resource) ?? []).flatMap((one: Partial<Body>) => {
    if (name === undefined || one.metadata?.name !== name) return [one];
    return method === 'DELETE' ? [] : [{ ...one, data: { ...one.data, ...body.data } }];
  });
  objects.set(resource, method === 'POST' ? [...changed, body] : changed);
}

function createNode(cluster: FakeCluster, node: object): void {
  const { metadata, spec } = node as KubeNode;
  const machine = cluster.machines.get(metadata.name);
  cluster.nodes.set(metadata.name, {
    podCidr: `10.244.${cluster.nodes.size}.0/24`,
    labels: { ...metadata.labels },
    annotations: { ...metadata.annotations },
    taints: (spec?.taints ?? []).map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`),
    address: machine?.host.internalAddress ?? '',
    machineId: machine?.files.get('/etc/machine-id')?.content.trim() ?? '',
  });
}

/** One eviction ends all pods of a node. */
function evict(cluster: FakeCluster, pod: string | undefined): string | undefined {
  const added: Partial<PodObject> | undefined = cluster.objects.get('pods')?.find((one: Partial<PodObject>) => one.metadata?.name === pod);
  const name = added?.spec?.nodeName ?? pod?.replace('app-', '') ?? '';
  if (cluster.badSettings.has(`drain ${name}`)) return 'The disruption budget app needs 1 healthy pods';
  if (!cluster.drained.has(name) && !cluster.nodes.get(name)?.taints.includes(unschedulable)) cluster.restarts.push(`${name} drained`);
  cluster.drained.add(name);
  return undefined;
}

function patchNode(cluster: FakeCluster, name: string, { metadata, spec }: Body): undefined {
  const { annotations = {}, taints = [] } = cluster.nodes.get(name) ?? {};
  const { 'trivet.dev/leaving': leaving, 'trivet.dev/upgrade': _, ...others } = metadata.annotations ?? {};
  for (const [key, value] of Object.entries(others)) {
    if (value === null) delete annotations[key];
    else annotations[key] = value;
  }
  if (spec?.unschedulable === undefined || (spec.unschedulable && nodeOf(cluster, name).spec?.unschedulable)) return;
  if (leaving === undefined) cluster.cordoned[spec.unschedulable ? 'set' : 'delete'](name, true);
  else if (spec.unschedulable) taints.push(unschedulable);
  else taints.splice(taints.indexOf(unschedulable), 1);
  if (spec.unschedulable || leaving === undefined) cluster.drained.delete(name);
}
