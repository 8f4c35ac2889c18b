/** A node's turn: it is cordoned, drained and changed, and accepts pods again once it is ready. */

import type { KubeNode } from '../../model/api-objects.ts';
import type { Check } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { type RollingStage, rolling } from '../../model/operation.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { afterUncordon, beforeDrain } from '../hooks/hooks.ts';
import { apiFor, list, nodeNamed } from './cluster-objects.ts';
import { cordonMark, cordonPhase, type DrainRules, drainPhase, nodePhase, workloadsPhase } from './drain-phases.ts';
import { uncordoned } from './node-goals.ts';
import { hasCondition } from './objects.ts';
import { noteOn } from './workloads.ts';

export interface NodeTurns {
  /** Names the nodes. Afterwards their kubelets must have the cluster's version. */
  readonly change: Phase;
  /** Whether the node is still to be changed. */
  readonly concerns: (node: KubeNode) => boolean;
  /** For the evictions on a node; 0: pods stay. */
  readonly drainSeconds: number;
  readonly gate: readonly Check[];
  /** Absent: one after another. */
  readonly atOnce?: (cluster: Cluster) => number;
}

export function nodeTurns({ change, concerns, drainSeconds, gate, atOnce }: NodeTurns): RollingStage {
  const rules: DrainRules = {
    hosts: change.hosts,
    leaves: false,
    concerns,
    seconds: (cluster, host) => (hasRefuge(cluster, host) ? drainSeconds : 0),
    remedy: ({ name }) =>
      `${name} stays cordoned. Correct what keeps these pods (kubectl get pdb -A), and run trivet upgrade again; with --drain-timeout 0, pods stay while the kubelets restart`,
  };
  const isDue = async (input: PlanInput): Promise<boolean> => {
    const node = await nodeNamed(await apiFor(input), input.host.name);
    return node !== undefined && concerns(node);
  };
  const leave = [beforeDrain(rules.hosts, isDue), cordonPhase('cordon-nodes', rules), drainPhase('drain-nodes', rules)];
  const stage = rolling([...leave, change, uncordonPhase(rules), afterUncordon(rules.hosts, isDue), workloadsPhase(rules, false)], gate);
  const unfinished: RollingStage['unfinished'] = async (cluster, read) => {
    const [host] = change.hosts(cluster);
    const all = host === undefined ? [] : await list<KubeNode>(await apiFor({ cluster, host, read }), '/api/v1/nodes');
    // Also one whose workloads have not returned.
    return all.filter((node) => isMarked(node) || (!concerns(node) && noteOn(node) !== undefined)).map(({ metadata }) => metadata.name);
  };
  return { ...stage, unfinished, ...(atOnce === undefined ? {} : { atOnce }) };
}

/** Whether pods of this node could run on another one. If not, evicting them would only interrupt them. */
export function hasRefuge(cluster: Cluster, host: Host): boolean {
  if (!host.roles.includes('worker')) return masters(cluster).length > 1;
  const isOpen = ({ roles, taints }: Host) => roles.includes('worker') && taints.every(({ effect }) => effect === 'PreferNoSchedule');
  return cluster.hosts.some((other) => other !== host && isOpen(other));
}

export function uncordonPhase(rules: DrainRules): Phase {
  const about = { name: 'uncordon-nodes', summary: 'wait until the nodes are ready, and let them accept pods again', usualSeconds: 5 };
  return nodePhase(about, rules, async ({ cluster, host: { name }, node, request }) => {
    if (!rules.concerns(node) && !isMarked(node, rules.leaves) && hasCondition(node, 'Ready')) return [];
    return [
      request({
        id: '',
        title: `let ${name} accept pods again`,
        goal: uncordoned(rules.leaves ? undefined : cluster.kubernetes.version),
        acts: true,
        seconds: 240,
        hint: `kubectl describe node ${name} shows what it lacks; on that host: journalctl -u kubelet -n 50`,
      }),
    ];
  });
}

function isMarked({ metadata }: KubeNode, leaves = false): boolean {
  return metadata.annotations?.[cordonMark(leaves)] !== undefined;
}
