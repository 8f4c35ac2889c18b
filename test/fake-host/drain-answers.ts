/** Simulates drain.sh, and the lists that a drain reads. Every node has one pod, besides the objects that a test adds. */

import { gzipSync } from 'node:zlib';
import type { KubeNode } from '../../src/components/drain/objects.ts';
import type { PodObject } from '../../src/components/drain/pods.ts';
import { noteKey } from '../../src/components/drain/workloads.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, readyNodes, serves } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';
import { parameter } from './settings-answers.ts';

const unschedulable = 'node.kubernetes.io/unschedulable:NoSchedule';

export function drainAnswers(cluster: FakeCluster): Answer {
  return ([, , script = '', name, first = '', ...words], machine) => {
    if (words.some((word) => word.startsWith('namespaces,persistentvolumeclaims'))) return {};
    if (name !== 'cluster-objects' && name !== 'drain') return undefined;
    const answers = machine.files.has('/etc/kubernetes/admin.conf') && serves(cluster);
    if (name === 'drain') return answers ? drain(cluster, script, first, words) : { code: 1, stderr: 'connection refused\n' };
    return { stdout: answers ? listAnswer(first, objectsOf(cluster, first)) : '' };
  };
}

/** What the fact cluster-objects prints. `all`: the objects of the path's resource. */
export function listAnswer(path: string, all: readonly object[]): string {
  const [, field, value] = /fieldSelector=(.*)%3D(.*)/.exec(path) ?? [];
  const fieldOf = ({ metadata, spec }: Partial<PodObject & KubeNode>) =>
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
    spec: { nodeName, containers: [{}], ...spec },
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
  return [...names.filter((name) => !cluster.drained.has(name)).map((name) => fakePod(`app-${name}`, name)), ...added];
}

function nodeOf(cluster: FakeCluster, name: string, ready: ReadonlySet<string> = new Set(readyNodes(cluster))): KubeNode {
  const { labels = {}, annotations, taints = [] } = cluster.nodes.get(name) ?? {};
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
      ...{ capacity, allocatable: capacity, nodeInfo: { kubeletVersion: cluster.kubelets.get(name) ?? 'v1.34.4' } },
      conditions: [{ type: 'Ready', status: ready.has(name) ? 'True' : 'Unknown' }],
    },
  };
}

function drain(cluster: FakeCluster, script: string, verb: string, [version]: readonly string[]): Partial<RunResult> {
  const name = parameter(script, 'node');
  const leaves = parameter(script, 'mark') === 'leaving';
  const { spec, status } = nodeOf(cluster, name);
  const isMaintenance = parameter(script, 'mark') === 'maintenance';
  const isBack = (isMaintenance || status?.nodeInfo?.kubeletVersion === version) && readyNodes(cluster).includes(name);
  if (verb.startsWith('note')) {
    const { annotations = {} } = cluster.nodes.get(name) ?? {};
    if (verb === 'note' && version) annotations[noteKey] = version;
    else if (verb === 'note') delete annotations[noteKey];
    return { code: (annotations[noteKey] ?? '') === version ? 0 : 1 };
  }
  if (verb === 'cordon' && spec?.unschedulable !== true) {
    cluster.drained.delete(name);
    if (leaves) cluster.nodes.get(name)?.taints.push(unschedulable);
    else cluster.cordoned.set(name, true);
  }
  if (verb === 'evict') {
    if (cluster.badSettings.has(`drain ${name}`))
      return { code: 1, stdout: '1 left; shop/app: The disruption budget app needs 1 healthy pods\n' };
    cluster.drained.add(name);
    if (!leaves) cluster.restarts.push(`${name} drained`);
  }
  if (leaves && verb.startsWith('uncordon')) {
    const { taints = [] } = cluster.nodes.get(name) ?? {};
    if (verb === 'uncordon' && taints.includes(unschedulable)) taints.splice(taints.indexOf(unschedulable), 1);
    return { code: taints.includes(unschedulable) ? 1 : 0 };
  }
  if (verb === 'uncordon' && isBack && cluster.cordoned.get(name) === true) {
    cluster.cordoned.delete(name);
    cluster.drained.delete(name);
  }
  if (verb === 'returned') return { code: isBack ? 0 : 1 };
  if (verb.startsWith('cordon')) return { code: nodeOf(cluster, name).spec?.unschedulable ? 0 : 1 };
  if (verb.startsWith('evict')) return { code: cluster.drained.has(name) ? 0 : 1 };
  return { code: isBack && cluster.cordoned.get(name) !== true ? 0 : 1 };
}
