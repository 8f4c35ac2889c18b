/** trivet fence: the pods and volumes of a node that is off become free, until its next boot. */

import { type Api, apiFor, list, nodeNamed, requestAction, write } from '../../components/drain/cluster-objects.ts';
import { hasCondition } from '../../components/drain/objects.ts';
import { endsWithFence, fencedLabel, fencePatch, forcedDeletion, podsPath } from '../../components/node-fencing/fence-node.ts';
import { unfenceSteps } from '../../components/node-fencing/node-fencing.ts';
import type { KubeNode, PodObject } from '../../model/api-objects.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';

const unfence: Phase = {
  name: 'unfence',
  summary: 'let fenced nodes return after their next boot',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ host }) => unfenceSteps(host),
};

export function fence(target: Host): Operation {
  const { name } = target;
  const free: Phase = {
    name: 'fence',
    summary: 'free the pods and volumes of the node',
    usualSeconds: 2,
    hosts: masters,
    adopted: true,
    plan: async (input) => {
      const { host } = input;
      if (host !== (await apiFor({ ...input, host: target })).master) return [];
      const hint = `kubectl describe node ${name} shows its state; then run the same command again`;
      const step = (id: string, title: string, lacks: typeof tainted) => ({
        ...{ id: `fence/${id}`, host: host.name, title },
        action: requestAction(host, (api, acts) => lacks(api, name, acts), 30, hint),
      });
      return [step('node', `mark ${name} as out of service`, tainted), step('pods', `delete the pods of ${name}`, freed)];
    },
  };
  return { name: 'fence', summary: 'free the pods of a node that is off', needs: 'quorum', stages: [parallel(unfence), parallel(free)] };
}

function isFenced(node: KubeNode | undefined): boolean {
  const boot = node?.metadata.labels?.[fencedLabel];
  return boot !== undefined && boot === (node?.status?.nodeInfo?.bootID ?? '') && !hasCondition(node, 'Ready');
}

async function tainted(api: Api, name: string, acts: boolean): Promise<string | undefined> {
  const node = await nodeNamed(api, name);
  // The operator may have thought for long.
  if (node === undefined || hasCondition(node, 'Ready')) return `${name} has returned, or is gone`;
  if (isFenced(node)) return undefined;
  return acts ? write(api, 'PATCH', `/api/v1/nodes/${name}`, fencePatch(node)) : 'it is not marked yet';
}

async function freed(api: Api, name: string, acts: boolean): Promise<string | undefined> {
  const pods = (await list<PodObject>(api, podsPath(name))).filter(endsWithFence);
  // After the list: a node that has returned meanwhile runs these pods.
  if (acts && !isFenced(await nodeNamed(api, name))) return `${name} has returned, or is gone`;
  const refusals = [];
  for (const { path, body } of acts ? pods.map(forcedDeletion) : []) refusals.push(await write(api, 'DELETE', path, body));
  return acts ? refusals.find(Boolean) : pods[0]?.metadata.name;
}
