/** What the nodes that are down mean for the workloads, and whether to wait, to fence or to remove. */

import { type Api, list } from '../components/drain/cluster-objects.ts';
import { claimOf, hasCondition, isConfined } from '../components/drain/objects.ts';
import { isEvicted, type Pod, podsIn, podsOn } from '../components/drain/pods.ts';
import { hasStandby } from '../components/drain/replicas/instances.ts';
import { spareClaims } from '../components/drain/replicas/spare-claims.ts';
import { fencedLabel } from '../components/node-fencing/fence-node.ts';
import type { KubeNode, Volume } from '../model/api-objects.ts';
import type { Problem } from '../model/check.ts';
import { listed } from '../model/text.ts';

export const workloadsCheck = 'workloads';

/** `names`: of the nodes that are down or fenced. */
export async function downNodeProblems(api: Api, names: readonly string[]): Promise<readonly Problem[]> {
  if (names.length === 0) return [];
  const [known, volumes, present] = await Promise.all([
    list<KubeNode>(api, '/api/v1/nodes'),
    list<Volume>(api, '/api/v1/persistentvolumes'),
    podsOn(api, names),
  ]);
  const each = known
    .flatMap((node) => (names.includes(node.metadata.name) ? [node] : []))
    .map(async (node) => {
      const { name: host, labels = {} } = node.metadata;
      const problem = (message: string, remedy: string): Problem => ({ severity: 'error', check: workloadsCheck, host, message, remedy });
      if (hasCondition(node, 'Ready')) return fenceProblems(node).map(([message, remedy]) => problem(message, remedy));
      const local = volumes.filter((volume) => claimOf(volume) !== '' && isConfined(volume, new Set([host]), known));
      const claims = new Set(local.map(claimOf));
      const namespaces = new Set(local.map(({ spec }) => spec.claimRef?.namespace ?? ''));
      const [spare, ...neighbours] = await Promise.all([
        spareClaims(api, new Set([host]), known, local),
        ...[...namespaces].map((namespace) => podsIn(api, namespace)),
      ]);
      // A pod that was deleted there waits for its volume without a node.
      const waiting = neighbours.flat().filter((pod) => pod.node === '' && pod.claims.some((claim) => claims.has(claim)));
      const pods = [...present.filter((pod) => pod.node === host && isEvicted(pod, true)), ...waiting];
      const fates = Map.groupBy(pods, (pod) => fateOf(pod, claims, spare, neighbours.flat()));
      const found = Object.entries(advice(host)).flatMap(([fate, [words, remedy]]) => {
        const workloads = [...new Set(fates.get(fate)?.map(({ workload }) => workload))].sort();
        return workloads.length === 0 ? [] : problem(`${words}: ${listed(workloads, 10)}`, remedy);
      });
      const fenced = problem(
        'fenced: its pods and volumes are free',
        'if it is still off, switch it on: it returns by itself after its boot',
      );
      return labels[fencedLabel] === undefined ? found : [...found, fenced];
    });
  return (await Promise.all(each)).flat();
}

function fenceProblems({ metadata: { name, labels = {} }, status }: KubeNode): readonly (readonly [string, string])[] {
  if (labels[fencedLabel] === undefined) return [];
  return labels[fencedLabel] === status?.nodeInfo?.bootID
    ? [['fenced, but it counts as Ready, and has not booted since', `if it runs, it may still use its volumes: trivet reboot ${name}`]]
    : [['it has booted, and is still fenced', 'wait 10 s; on a control-plane node: systemctl status trivet-unfence.timer']];
}

function fateOf(pod: Pod, local: ReadonlySet<string>, spare: ReadonlySet<string>, neighbours: readonly Pod[]): string {
  const { claims, controller, lasts, deletedAt } = pod;
  const own = claims.filter((claim) => local.has(claim));
  if (own.length > 0) return own.every((claim) => spare.has(claim)) ? 'replica' : hasStandby(pod, neighbours) ? 'primary' : 'onlyCopy';
  if (controller?.kind === 'StatefulSet' || (controller !== undefined && claims.length > 0)) return 'held';
  if (deletedAt !== undefined) return 'over';
  return controller === undefined || !lasts ? 'unowned' : 'moving';
}

/** The worst first. */
function advice(host: string): Readonly<Record<string, readonly [string, string]>> {
  return {
    onlyCopy: [
      'their data exist only on this node',
      `wait, and bring ${host} back: fencing does not help them, and removing it gives the data up`,
    ],
    held: ['they start elsewhere only once this node is known to be off', `if it is off: trivet fence ${host}; if it is back soon, wait`],
    primary: [
      'they have lost their primary, and their operator promotes a replica on another node',
      `wait a minute or two; until then, do not remove ${host}: it may have the last rows`,
    ],
    replica: [
      'they have lost a replica, and serve from other nodes',
      `wait for ${host}; if it is gone for good, trivet replace ${host} or trivet remove ${host} makes a new one`,
    ],
    unowned: ['their work is interrupted', `bring ${host} back: Kubernetes deletes their pods after about six minutes`],
    moving: ['they move to other nodes by themselves, if one can run them', 'wait'],
  };
}
