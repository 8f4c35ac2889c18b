/** Check: no pod waits for a volume whose only node has left the cluster. */

import { apiFor, list } from '../components/drain/cluster-objects.ts';
import { claimOf, selectsNode } from '../components/drain/objects.ts';
import { podsIn } from '../components/drain/pods.ts';
import type { KubeNode, Volume } from '../model/api-objects.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { unlessUnreadable } from '../model/failure.ts';

const check = 'stranded-pods';

/** For the end of a restore, which may bring back what a removal has given up. */
export const strandedPods: Check = { name: check, run: stranded };

/** For doctor: the user may have given the volume up. */
export const strandedForLong: Check = {
  name: check,
  run: async (input) => ((await unlessUnreadable(stranded(input))) ?? []).map((problem) => ({ ...problem, severity: 'warning' })),
};

async function stranded({ cluster, hosts: [host], read }: CheckInput): Promise<readonly Problem[]> {
  if (host === undefined) return [];
  const api = await apiFor({ cluster, host, read });
  const [nodes, volumes] = await Promise.all([list<KubeNode>(api, '/api/v1/nodes'), list<Volume>(api, '/api/v1/persistentvolumes')]);
  const found = volumes.map(async (volume): Promise<readonly Problem[]> => {
    const { claimRef, nodeAffinity } = volume.spec;
    if (!claimRef?.namespace || !nodeAffinity || nodes.some((node) => selectsNode(nodeAffinity.required, node))) return [];
    const pod = (await podsIn(api, claimRef.namespace)).find(({ claims, ended }) => !ended && claims.includes(claimOf(volume)));
    if (pod === undefined) return [];
    const message = `the pod ${pod.id} cannot run: its volume ${volume.metadata.name} is on a node that has left the cluster`;
    const remedy = `join that host again with its disk; or start without those data: kubectl -n ${claimRef.namespace} delete pvc/${claimRef.name} pod/${pod.name}`;
    return [{ severity: 'error', check, message, remedy }];
  });
  return (await Promise.all(found)).flat();
}
