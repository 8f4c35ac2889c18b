/** Simulates CoreDNS and kube-proxy in a fake cluster, and trivet's commands that read and change them. */

import { asObject } from '../../src/components/apply-difference.ts';
import { addonWorkloads } from '../../src/components/kubeadm-addons/addon-workloads.ts';
import { isPatched, patchedObject } from '../../src/components/kubeadm-addons/strategic-patch.ts';
import type { RunResult } from '../../src/model/connection.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { appliedManifest, type FakeCluster, readyNodes, serves } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { parameter } from './settings-answers.ts';

/** Creates the addons of kubeadm init. */
export function makeAddons({ workloads }: FakeCluster): void {
  const container = (name: string, tag: string) => ({ containers: [{ name, image: `registry.k8s.io/${name}:${tag}` }] });
  const made = {
    'deployment/coredns': { replicas: 2, template: { spec: container('coredns', 'v1.12.1') } },
    'daemonset/kube-proxy': { template: { spec: container('kube-proxy', 'v1.34.4') } },
  };
  for (const [target, spec] of Object.entries(made)) if (!workloads.has(target)) workloads.set(target, spec);
}

export function addonAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const isFact = argv.join('\n') === addonWorkloads.argv.join('\n');
    const [, , script = '', marker, target = '', argument = ''] = argv;
    if (marker === 'api-list' && /addon-record|v1\/events\?|networkpolicies|v1\/daemonsets$|trivet-network-policy/.test(target))
      return { stdout: serves(cluster) ? '==list listed\n' : '==list silent connection refused\n' };
    const isNetwork = marker === 'apply-manifest' || (marker === 'api-list' && target.endsWith('trivet-pod-network'));
    if (!isFact && !isNetwork && marker !== 'restart-pods' && (marker !== 'addons' || !script.includes('k() { kubectl '))) return undefined;
    if (!machine.files.has('/etc/kubernetes/admin.conf') || !serves(cluster)) return { code: 1, stderr: 'connection refused\n' };
    if (isNetwork) return podNetwork(cluster, machine, argv, stdin);
    if (marker === 'restart-pods') return restartPods(cluster, target === 'check');
    return isFact ? { stdout: listed(cluster) } : change(cluster, script, target, argument, stdin);
  };
}

/** The record is in `applied`, with each text that was applied. */
function podNetwork({ applied }: FakeCluster, machine: FakeMachine, [, , script = '', name, verb]: readonly string[], stdin: string) {
  const prefix = 'trivet-pod-network=';
  const record = [...applied].find((one) => one.startsWith(prefix));
  const items = record === undefined ? [] : [{ data: { objects: record.slice(prefix.length) } }];
  if (name === 'api-list') return { stdout: `${JSON.stringify({ items })}\n==list listed\n` };
  const wanted = `${prefix}${parameter(script, 'objects')}`;
  if (verb === 'check') return { code: record === wanted ? 0 : 1 };
  applied.delete(record ?? '');
  applied.add(wanted);
  if (stdin !== '') machine.put(appliedManifest, { content: stdin });
  return {};
}

function restartPods({ workloads }: FakeCluster, checks: boolean): Partial<RunResult> {
  const { metadata, ...spec } = workloads.get('daemonset/kube-proxy') ?? {};
  if (!checks) workloads.set('daemonset/kube-proxy', spec);
  return { code: checks && metadata !== undefined ? 1 : 0 };
}

/** `workloads` has the metadata of an object among the fields of its spec. */
function flat({ metadata, spec }: JsonObject): JsonObject {
  return { ...asObject(spec), ...(metadata === undefined ? {} : { metadata }) };
}

function change(cluster: FakeCluster, script: string, target: string, argument: string, stdin: string): Partial<RunResult> | undefined {
  const { workloads } = cluster;
  const spec = workloads.get(target);
  const holds = (condition: boolean) => ({ code: condition ? 0 : 1 });
  if (script.includes(' diff -f -')) return holds(cluster.applied.has(target));
  if (script.includes(' apply -f -')) {
    cluster.applied.add(target);
    return {};
  }
  if (script.includes('k create -f -')) {
    const object: { readonly kind: string; readonly spec: JsonObject } = JSON.parse(stdin);
    if (`${object.kind.toLowerCase()}/coredns` !== target) return { code: 1, stderr: 'another object\n' };
    workloads.set(target, flat(object));
    return {};
  }
  if (script.includes('k delete ')) return holds(workloads.delete(target));
  if (script.includes('--ignore-not-found')) return holds(script.includes('test -z') ? spec === undefined : spec !== undefined);
  if (script.includes('.status.observedGeneration')) return holds(available(cluster, `${target}/coredns`) >= Number(argument));
  if (spec === undefined) return { code: 1, stderr: 'NotFound\n' };
  if (script.includes('--replicas=0')) {
    workloads.set(target, { ...spec, replicas: 0 });
    return {};
  }
  if (script.includes('{.spec.replicas}/{.status.availableReplicas}')) return holds(spec.replicas === 0 || available(cluster, target) > 0);
  if (!script.includes('k patch ')) return undefined;
  const patch = flat(JSON.parse(argument));
  // The check of a patch does not see the marker of a restart.
  const { metadata: _, ...ofSpec } = patch;
  if (script.includes('--dry-run=server')) return holds(isPatched(spec, target.endsWith('/coredns') ? patch : ofSpec));
  workloads.set(target, patchedObject(spec, patch));
  return {};
}

function listed(cluster: FakeCluster): string {
  const items = [...cluster.workloads].map(([target, { metadata, ...spec }]) => {
    const [kind, name] = target.split('/');
    const count = available(cluster, target);
    const status = kind === 'deployment' ? (count === 0 ? {} : { availableReplicas: count }) : { numberAvailable: count };
    return { kind, item: { metadata: { ...asObject(metadata), name }, spec, status } };
  });
  const list = (kind: string) => items.flatMap(({ kind: same, item }) => (same === kind ? [item] : []));
  return ['Deployment', 'DaemonSet']
    .map((kind) => `${JSON.stringify({ kind: `${kind}List`, items: list(kind.toLowerCase()) })}\n`)
    .join('');
}

function available(cluster: FakeCluster, target: string): number {
  const ready = readyNodes(cluster).length;
  const replicas = cluster.workloads.get(target)?.replicas;
  if (!cluster.workloads.has(target)) return 0;
  return typeof replicas === 'number' ? Math.min(replicas, ready) : ready;
}
