/** Phases: hosts that leave the cluster lose their pods and volumes, and at the end their nodes. */

import type { Volume } from '../../model/api-objects.ts';
import { type LeavingHost, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { rolling, type Stage } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { list } from '../drain/cluster-objects.ts';
import { cordonPhase, type DrainRules, drainPhase, nodePhase, workloadsPhase } from '../drain/drain-phases.ts';
import { detached } from '../drain/node-goals.ts';
import { uncordonPhase } from '../drain/node-turns.ts';
import { claimOf, hasCondition } from '../drain/objects.ts';
import { podsOn } from '../drain/pods.ts';
import { replicasFirst } from '../drain/replicas/short-data.ts';
import { beforeDrain } from '../hooks/hooks.ts';
import { removalRecord } from '../host/removal-record.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';
import { answeringCluster } from './living-cluster.ts';

const rules: DrainRules = {
  hosts: ({ leaving = [] }) => leaving.filter(isDrained).map(({ host }) => host),
  leaves: true,
  concerns: (node) => hasCondition(node, 'Ready'),
  seconds: ({ leaving = [] }, host) => leaving.find((one) => one.host === host)?.drainSeconds ?? 0,
  remedy: ({ name }) =>
    `correct what keeps these pods (kubectl get pdb -A) and run the same command again, or stop them without an eviction: --drain-timeout 0. To keep the node: kubectl uncordon ${name}`,
};

export const leavingHooks: Phase = beforeDrain(rules.hosts, async ({ host, read }) => (await read(host, kubernetesState)).completed);

/** All of them before the first drain, so that no pod moves twice. */
export const cordon: Phase = cordonPhase('cordon', rules);

/** The first node has waited before its cordon. CloudNativePG has only its budget here: it gets new replicas after the removal. */
export const drain: Phase = {
  ...drainPhase('drain', rules),
  awaits: async (input) => (rules.hosts(input.cluster)[0] === input.host ? undefined : replicasFirst(input, 'clusters.postgresql.cnpg.io')),
};

export const awaitWorkloads: Phase = workloadsPhase(rules, false);

/** For hosts whose removal was interrupted, and that the cluster file still lists. */
export function keepNodes(names: readonly string[]): Stage {
  const staying: DrainRules = { ...rules, hosts: ({ hosts }) => hosts.filter(({ name }) => names.includes(name)), concerns: () => false };
  return rolling([uncordonPhase(staying), workloadsPhase(staying, false)], []);
}

/** Only a running kubelet reports that a volume is unmounted. Without that report, the next pod waits six minutes for it. */
export const detachVolumes: Phase = nodePhase(
  { name: 'detach-volumes', summary: 'wait until the volumes of the evicted pods are detached', usualSeconds: 1 },
  rules,
  async ({ cluster, host, api, node, request }) => {
    const attached = node.status?.volumesAttached ?? [];
    if (attached.length === 0 || !rules.concerns(node)) return [];
    const [pods, volumes] = await Promise.all([podsOn(api, [host.name]), list<Volume>(api, '/api/v1/persistentvolumes')]);
    const claims = new Set(pods.flatMap((pod) => (pod.ended ? [] : pod.claims)));
    const used = volumes
      .filter((one) => claims.has(claimOf(one)))
      .map(({ spec: { csi } }) => `kubernetes.io/csi/${csi?.driver}^${csi?.volumeHandle}`);
    const moved = attached.map(({ name }) => name).filter((name) => !used.includes(name));
    const hint = `kubectl get volumeattachments shows why. Then run the same command again; --drain-timeout 0 does not wait`;
    const title = `wait until the volumes of ${host.name} are detached`;
    return moved.length === 0 ? [] : [request({ id: '', title, goal: detached(moved), seconds: rules.seconds(cluster, host), hint })];
  },
);

/** The steps run on one control-plane node that stays, at its own apiserver. Finding it takes 4 s while a member of etcd is down. */
export const deleteNodes: Phase = {
  name: 'delete-nodes',
  summary: 'delete the nodes from Kubernetes',
  usualSeconds: 2,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host: master, read }) => {
    const among = (cluster.leaving ?? []).filter(isNode);
    if (among.length === 0 || (await answeringCluster(cluster, read)).master !== master) return [];
    return among.map(({ host: { name, roles }, state }) => {
      const record = state === 'unreachable' && roles.includes('master') ? removalRecord(name) : '';
      return deleteNodeStep(master, name, { isDead: state !== 'serving', record });
    });
  },
};

/** `record`: as for delete-node.sh. */
export function deleteNodeStep(
  master: Host,
  name: string,
  { isDead, record }: { readonly isDead: boolean; readonly record: string },
): Step {
  const program = shellProgram('components/nodes/delete-node.sh', { node: name, server: `https://${master.internalAddress}:6443`, record });
  return {
    id: `delete-nodes/${name}`,
    host: master.name,
    title: `delete the node ${name}`,
    action: verbCommand(program, isDead ? 'delete-dead' : 'delete', { timeoutSeconds: 300, hint: `kubectl delete node ${name}` }),
  };
}

function isNode({ host }: LeavingHost): boolean {
  return host.roles.some((role) => role === 'master' || role === 'worker');
}

function isDrained(leaving: LeavingHost): boolean {
  return isNode(leaving) && leaving.state === 'serving' && leaving.drainSeconds > 0;
}
