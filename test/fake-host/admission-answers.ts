/** Simulates dry runs of writes and the heartbeats of nodes. */

import { resourceOf } from './fake-apiserver.ts';
import { type FakeCluster, readyNodes } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';

export function admissionAnswers(cluster: FakeCluster): Answer {
  let renewals = 0;
  return ([, , , name, first = '']) => {
    if (name === 'trial-writes' || name === 'accepts-writes') return {};
    if (name !== 'api-list') return undefined;
    const [, only] = /metadata\.name%3D(.*)/.exec(first) ?? [];
    const names = [...cluster.nodes.keys()].filter((node) => only === undefined || node === only);
    const ready = new Set(readyNodes(cluster));
    const listed = (items: readonly object[]) => ({ stdout: `${JSON.stringify({ items })}\n==list listed\n` });
    if (first.includes('trivet.dev/kept-node'))
      return listed((cluster.objects.get('configmaps') ?? []).filter((one) => JSON.stringify(one).includes('trivet.dev/kept-node')));
    if (first.startsWith('/apis/flowcontrol')) return listed(cluster.objects.get(resourceOf(first)) ?? []);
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
