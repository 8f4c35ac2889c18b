/** Local volumes of CloudNativePG that hold only a replica. Its operator makes no new one while their claims exist. */

import type { KubeNode, Named, Volume } from '../../../model/api-objects.ts';
import { keepsDisk, masters, nodes, reachableHosts } from '../../../model/cluster.ts';
import type { Phase } from '../../../model/phase.ts';
import { listed } from '../../../model/text.ts';
import { apiList, itemsOf } from '../../kubeadm/api-list.ts';
import { type Api, list, requestAction, write } from '../cluster-objects.ts';
import { nodePhase } from '../drain-phases.ts';
import { claimOf, hasCondition, isConfined } from '../objects.ts';
import { type Pod, podsIn } from '../pods.ts';
import { isPrimary } from './instances.ts';
import { replicasReturn } from './short-data.ts';

const mark = 'trivet.dev/given-up';
const claimsWith = (label: string) => `/api/v1/persistentvolumeclaims?labelSelector=${label}`;
const idOf = ({ metadata }: Named) => `${metadata.namespace}/${metadata.name}`;
const pathOf = (id: string, kind: string) => `/api/v1/namespaces/${id.replace('/', `/${kind}/`)}`;
const isOf = ({ metadata }: Named, { ready, labels }: Pod) => ready && labels['cnpg.io/cluster'] === metadata.labels?.['cnpg.io/cluster'];

/** NAMESPACE/NAME of the claims that only these nodes can use, while another instance serves. A dead primary may have the last rows. */
export async function spareClaims(
  api: Api,
  names: ReadonlySet<string>,
  known: readonly KubeNode[],
  volumes: readonly Volume[],
): Promise<ReadonlySet<string>> {
  const confined = new Set(volumes.filter((volume) => isConfined(volume, names, known)).map(claimOf));
  const claims = confined.size === 0 ? [] : await list<Named>(api, claimsWith('cnpg.io/cluster'));
  const isAlive = known.every((node) => !names.has(node.metadata.name) || hasCondition(node, 'Ready'));
  const each = claims.map(async (claim) => {
    const pods =
      confined.has(idOf(claim)) && claim.metadata.labels?.['cnpg.io/cluster'] ? await podsIn(api, claim.metadata.namespace ?? '') : [];
    return pods.some((pod) => isOf(claim, pod) && !names.has(pod.node) && (isAlive || isPrimary(pod))) ? [idOf(claim)] : [];
  });
  return new Set((await Promise.all(each)).flat());
}

/** After the point of no return, while the nodes still tell which volumes are theirs. */
export const giveUpReplicas: Phase = nodePhase(
  { name: 'give-up-replicas', summary: 'mark the claims of the replicas that leave with their nodes', usualSeconds: 1 },
  {
    leaves: true,
    hosts: (cluster) => nodes({ ...cluster, hosts: (cluster.leaving ?? []).flatMap((one) => (keepsDisk(cluster, one) ? [] : one.host)) }),
  },
  async ({ api, cluster, host, request }) => {
    const [known, volumes] = await Promise.all([list<KubeNode>(api, '/api/v1/nodes'), list<Volume>(api, '/api/v1/persistentvolumes')]);
    const own = volumes.filter((volume) => isConfined(volume, new Set([host.name]), known));
    // As in the plan: an instance on another node that leaves is no reason to give this one up.
    const leaving = new Set(cluster.leaving?.map((one) => one.host.name));
    return [...(await spareClaims(api, leaving, known, own))].map((id) =>
      request({
        id: `/${id}`,
        title: `give up the replica in the claim ${id}`,
        goal: async (asked) =>
          asked.acts
            ? write(asked.api, 'PATCH', pathOf(id, 'persistentvolumeclaims'), { metadata: { labels: { [mark]: 'true' } } })
            : 'it is not marked yet',
        acts: true,
        seconds: 60,
        hint: 'run the same command again',
      }),
    );
  },
);

/** After the joins: before them, the new replica would share its node with another one. */
export const renewReplicas: Phase = {
  name: 'renew-replicas',
  summary: 'let the operator make new replicas for those that have left with their nodes',
  usualSeconds: 1,
  hosts: (cluster) => reachableHosts(cluster, masters(cluster)).slice(0, 1),
  adopted: true,
  plan: async ({ host, read }) => {
    const found = await read(host, apiList<Named>(claimsWith(mark)));
    // This may be the plan of the run that repairs the endpoint.
    const claims = found.kind === 'silent' ? [] : itemsOf(found, 'the claims').filter(isMarked);
    const hint = 'kubectl get clusters.postgresql.cnpg.io -A shows the primary; then run the same command again';
    const title = `delete the claims of replicas that have left: ${listed(claims.map(idOf), 10)}`;
    return claims.length === 0
      ? []
      : [{ id: 'renew-replicas/claims', host: host.name, title, action: requestAction(host, deleted, 120, hint) }];
  },
  watch: async (input) => replicasReturn(input),
};

const isMarked = ({ metadata }: Named) => metadata.labels?.[mark] !== undefined;

async function deleted(api: Api, acts: boolean): Promise<string | undefined> {
  const claims = (await list<Named>(api, claimsWith(mark))).filter(isMarked);
  for (const claim of acts ? claims : []) {
    const pods = await podsIn(api, claim.metadata.namespace ?? '');
    const users = pods.filter((pod) => pod.claims.includes(idOf(claim)));
    if (!pods.some((pod) => isOf(claim, pod) && isPrimary(pod) && !users.includes(pod)))
      return `${idOf(claim)}: no other instance is the primary`;
    await write(api, 'DELETE', pathOf(idOf(claim), 'persistentvolumeclaims'), { preconditions: { uid: claim.metadata.uid } });
    for (const { id, uid } of users) await write(api, 'DELETE', pathOf(id, 'pods'), { preconditions: { uid } });
  }
  return claims[0] && `${idOf(claims[0])} still exists`;
}
