/** Simulates dry runs of writes, the heartbeats of nodes, and the record of a node that joins again. */

import { type FakeCluster, readyNodes } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';

export function admissionAnswers(cluster: FakeCluster): Answer {
  let renewals = 0;
  return ([, , script = '', name, ...args], _, stdin) => {
    if (name === 'trial-writes' || name === 'accepts-writes') return {};
    const [first = ''] = args;
    if (name === 'kept-labels') return keptLabels(cluster, first, /^node=(.*)$/m.exec(script)?.[1] ?? '', stdin);
    if (name === 'list-limit') {
      if (first === 'set') cluster.objects.set('flowschemas', []);
      if (first === 'unset') cluster.objects.delete('flowschemas');
      return { code: cluster.objects.has('flowschemas') === first.endsWith('unset') ? 1 : 0 };
    }
    if (name !== 'api-list') return undefined;
    const [, only] = /metadata\.name%3D(.*)/.exec(first) ?? [];
    const names = [...cluster.nodes.keys()].filter((node) => only === undefined || node === only);
    const ready = new Set(readyNodes(cluster));
    const listed = (items: readonly object[]) => ({ stdout: `${JSON.stringify({ items })}\n==list listed\n` });
    if (first.includes('trivet.dev/kept-node'))
      return listed(records(cluster).map(({ metadata }) => ({ metadata: { name: `trivet-node-${metadata.name}` } })));
    if (first.startsWith('/api/v1/persistentvolume')) return listed([]);
    if (first.includes('mutatingadmissionpolicybindings'))
      return listed([...cluster.applied].filter((text) => text.includes('MutatingAdmissionPolicyBinding')).map(() => ({})));
    if (first.includes('kube-node-lease')) {
      renewals += 1;
      return listed(names.map((node) => ({ metadata: { name: node }, spec: { renewTime: new Date(ready.has(node) ? renewals : 0) } })));
    }
    if (!first.startsWith('/api/v1/nodes')) return undefined;
    const status = (node: string) => ({ conditions: [{ type: 'Ready', status: ready.has(node) ? 'True' : 'Unknown' }] });
    return listed(names.map((node) => ({ metadata: { name: node }, status: status(node) })));
  };
}

function records({ applied }: FakeCluster) {
  return [...applied].filter((text) => text.startsWith('{"apiVersion":"v1","kind":"Node"')).map((text) => JSON.parse(text));
}

function keptLabels(cluster: FakeCluster, verb: string, name: string, stdin: string) {
  const record = records(cluster).find(({ metadata }) => metadata.name === name);
  if (verb === 'keep') cluster.applied.add(JSON.parse(stdin).data.node);
  if (verb === 'restore') {
    const { labels, annotations } = record.metadata;
    const taints = record.spec.taints.map(
      ({ key, value, effect }: Record<string, string>) => `${key}${value ? `=${value}` : ''}:${effect}`,
    );
    const machine = cluster.machines.get(name);
    const identity = {
      address: machine?.host.internalAddress ?? '',
      machineId: machine?.files.get('/etc/machine-id')?.content.trim() ?? '',
    };
    cluster.nodes.set(name, { podCidr: `10.244.${cluster.nodes.size}.0/24`, labels, annotations, taints, ...identity });
    cluster.applied.delete(JSON.stringify(record));
  }
  return { code: verb.startsWith('is-') && (record === undefined) === (verb === 'is-keep') ? 1 : 0 };
}
