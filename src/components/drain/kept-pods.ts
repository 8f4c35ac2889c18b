/** A watch for a kubelet that restarts under its pods: it admits them anew, and ends those that its new settings exclude. */

import type { KubeNode } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { Failure } from '../../model/failure.ts';
import type { PlanInput, Watch } from '../../model/phase.ts';
import { type Api, apiFor, nodeNamed } from './cluster-objects.ts';
import { hasCondition } from './objects.ts';
import { type Pod, podsOn } from './pods.ts';

interface NodeState {
  readonly node: KubeNode | undefined;
  /** Also the pods that wait for a node. */
  readonly pods: readonly Pod[];
}

export async function keptPods(input: PlanInput): Promise<Watch | undefined> {
  const { host } = input;
  const api = await apiFor(input).catch((error: unknown) => {
    // The new settings may repair the only control-plane node.
    if (!(error instanceof Failure && error.code === 'KUBERNETES_UNREACHABLE' && host.roles.includes('master'))) throw error;
  });
  if (api === undefined) return undefined;
  const before = await stateOf(api, host.name);
  return {
    check: { name: 'kept-pods', run: async ({ read }) => lostPods(before, await stateOf({ ...api, read }, host.name)) },
    // The kubelet checks its eviction thresholds, and reports on its node, every 10 s.
    steadySeconds: 10,
  };
}

async function stateOf(api: Api, name: string): Promise<NodeState> {
  const [node, pods] = await Promise.all([nodeNamed(api, name), podsOn(api, [name, ''])]);
  return { node, pods };
}

/** Jobs end and Deployments roll meanwhile: a pod that is gone counts only while its successor does not start. */
function lostPods(before: NodeState, now: NodeState): readonly Problem[] {
  const known = new Set(before.pods.map(({ uid }) => uid));
  const pressures = ['MemoryPressure', 'DiskPressure', 'PIDPressure'].filter(
    (one) => hasCondition(now.node, one) && !hasCondition(before.node, one),
  );
  const served = before.pods.filter(({ running, isStatic, deletedAt }) => running && !isStatic && deletedAt === undefined);
  const pods = served.flatMap((former) => {
    const same = now.pods.find(({ uid }) => uid === former.uid);
    const successors = now.pods.filter(
      ({ uid, controller }) => !known.has(uid) && controller !== undefined && controller.uid === former.controller?.uid,
    );
    const pod = same ?? successors.find(({ ready, ended, rejection }) => rejection !== undefined || (!ready && !ended));
    if (pod?.rejection !== undefined) return [problem(`its kubelet has ended the pod ${former.id} (${pod.rejection})`, true)];
    if (pod === undefined || !former.ready || pod.ready || pod.ended || pod.deletedAt !== undefined) return [];
    return [problem(`the pod ${pod.id} is not ready`, false)];
  });
  return [
    ...pods,
    ...pressures.map((type) => problem(`the node has ${type}, so its kubelet evicts pods`, true)),
    ...(hasCondition(before.node, 'Ready') && !hasCondition(now.node, 'Ready') ? [problem('the node is not Ready', false)] : []),
  ];
}

function problem(message: string, lasting: boolean): Problem {
  const remedy =
    'restore the former spec.kubernetes.kubeadm.kubeletConfiguration and run trivet up; with the same file, it changes the next node';
  return { severity: 'error', check: 'kept-pods', message, remedy, lasting };
}
