/** The nodes that an operation waits for. In a large cluster some node is always NotReady, and must not fail what does not concern it. */

import { chunks } from '../../model/chunks.ts';
import { nodes, reachableHosts } from '../../model/cluster.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { type ClusterNode, nodesReady } from './cluster-nodes.ts';

/** So many of the longest names fit into a command line. */
const namesPerStep = 250;

/**
 * Waits for the nodes whose kubelet or runtime this run has restarted. `joins`: also for those that have never been Ready, which this run or
 * an interrupted one has joined. Other nodes that are not Ready become warnings.
 */
export function readySteps({ cluster, host, restarted }: PlanInput, known: readonly ClusterNode[], joins: boolean): readonly Step[] {
  const byName = new Map(known.map((node) => [node.name, node]));
  const names = reachableHosts(cluster, nodes(cluster)).map(({ name }) => name);
  const isAwaited = (name: string) => restarted?.has(name) === true || (joins && (byName.get(name)?.neverReady ?? !byName.has(name)));
  const leavesOut = names
    .filter((name) => !isAwaited(name) && byName.get(name)?.ready !== true)
    .map((name) => ({ host: name, warning: `${name} is not Ready, and this run does not wait for it: kubectl describe node ${name}` }));
  const parts = chunks(names.filter(isAwaited), namesPerStep);
  return (parts.length === 0 ? [[]] : parts).map((some, index) => ({
    id: index === 0 ? 'finish/ready' : `finish/ready-${index + 1}`,
    host: host.name,
    title:
      some.length === 0
        ? 'no node has to become Ready'
        : `wait until ${some.length === 1 ? `${some[0]} is` : `${some.length} nodes are`} Ready`,
    action: {
      kind: 'wait',
      argv: some.length === 0 ? ['true'] : nodesReady(some),
      everySeconds: 0.5 * parts.length,
      deadlineSeconds: 600,
      hint: 'kubectl describe node NAME shows what a node lacks; journalctl -u kubelet on that host shows why',
    },
    ...(index === 0 && leavesOut.length > 0 ? { leavesOut } : {}),
  }));
}
