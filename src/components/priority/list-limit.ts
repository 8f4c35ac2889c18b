/** Phase: an apiserver works on about one list of service accounts for each core. More would only make all other requests wait. */

import { masters, reachableHosts } from '../../model/cluster.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { type Api, objectNamed, requestAction, write } from '../drain/cluster-objects.ts';
import { hostCapacity } from '../host/capacity.ts';
import { completedMaster } from '../kubeadm/joining.ts';

const name = 'trivet-lists';
const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';

export const listLimit: Phase = {
  name: 'list-limit',
  summary: "queue service accounts' lists, so that a flood leaves time for others",
  usualSeconds: 1,
  hosts: (cluster) => (cluster.controlPlaneFirst === undefined && masters(cluster).some(({ adopted }) => adopted) ? [] : masters(cluster)),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const master = await completedMaster(cluster, read);
    if (host !== (master ?? reachableHosts(cluster, masters(cluster))[0])) return [];
    const wanted = cluster.controlPlaneFirst !== false;
    // Here, the lists join the command of other facts. Without an answer, the step tries again.
    if (master !== undefined && (await lacks({ master, read }, false, wanted).catch(String)) === undefined) return [];
    const hint = 'kubectl get flowschemas,prioritylevelconfigurations shows whether the API answers';
    return [
      {
        id: `list-limit/${wanted ? 'set' : 'unset'}`,
        host: host.name,
        title: `${wanted ? 'create' : 'delete'} the flow schema and the priority level ${name}`,
        action: { ...requestAction(host, (api, acts) => lacks(api, acts, wanted), 20, hint), optional: true },
      },
    ];
  },
};

/** Objects that exist stay as they are: the user may have tuned them. */
async function lacks(api: Api, acts: boolean, wanted: boolean): Promise<string | undefined> {
  const kinds = ['PriorityLevelConfiguration', 'FlowSchema'];
  const pathOf = (kind: string) => `/apis/${apiVersion}/${kind.toLowerCase()}s`;
  const found = await Promise.all(kinds.map((kind) => objectNamed(api, pathOf(kind), name)));
  for (const kind of kinds.filter((_, index) => (found[index] !== undefined) !== wanted)) {
    if (!acts) return `the ${kind} ${name} ${wanted ? 'is missing' : 'exists'}`;
    const spec = kind === 'FlowSchema' ? schema : level((await api.read(api.master, hostCapacity)).processors);
    const refusal = await (wanted
      ? write(api, 'POST', pathOf(kind), { apiVersion, kind, metadata: { name }, spec })
      : write(api, 'DELETE', `${pathOf(kind)}/${name}`, {}));
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** A share is about 2.4 requests at a time. */
function level(processors: number): JsonObject {
  const limitResponse = { type: 'Queue', queuing: { queues: 64, handSize: 4, queueLengthLimit: 100 } };
  const limited = { nominalConcurrencyShares: Math.ceil(processors / 2), lendablePercent: 0, borrowingLimitPercent: 0, limitResponse };
  return { type: 'Limited', limited };
}

/** An aggregated API or a conversion webhook that hangs would occupy the shares. */
const apiGroups = ['', 'apps', 'batch', 'discovery.k8s.io', 'events.k8s.io', 'networking.k8s.io', 'rbac.authorization.k8s.io'];
const schema: JsonObject = {
  matchingPrecedence: 8999,
  priorityLevelConfiguration: { name },
  distinguisherMethod: { type: 'ByUser' },
  rules: [
    {
      subjects: [{ kind: 'Group', group: { name: 'system:serviceaccounts' } }],
      resourceRules: [{ verbs: ['list'], resources: ['*'], namespaces: ['*'], clusterScope: true, apiGroups }],
    },
  ],
};
