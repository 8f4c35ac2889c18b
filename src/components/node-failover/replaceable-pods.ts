/** Phase: with `nodeFailover: fast`, only the pods that a ReplicaSet recreates leave a dead node early. */

import pLimit from 'p-limit';
import type { PodObject } from '../../model/api-objects.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { plural } from '../../model/text.ts';
import { type Api, listPicked, requestAction, write } from '../drain/cluster-objects.ts';
import { apiList, itemsOf } from '../kubeadm/api-list.ts';
import { mutatingPolicies, tolerationSeconds } from '../kubeadm/failover-settings.ts';
import { founder } from '../kubeadm/first-master.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { applyStep, deleteStep } from '../kubeadm-addons/addon-steps.ts';

const name = 'trivet-node-failover';
const kinds = ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'] as const;
const taints = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];
const owners = ['ReplicaSet', 'ReplicationController'];
const mark = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
const { replaceable, kept } = tolerationSeconds;

/** The policy also records that the older pods have their times: it is created after them. */
export const replaceablePods: Phase = {
  name: 'replaceable-pods',
  summary: 'with nodeFailover: fast, let only the pods of Deployments leave a dead node early',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.nodeFailover === undefined ? [] : masters(cluster)),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const master = await completedMaster(cluster, read);
    if (host !== (master ?? (await founder(cluster, read)))) return [];
    const api = mutatingPolicies(cluster.kubernetes.version);
    const path = `/apis/${api}/mutatingadmissionpolicybindings?fieldSelector=metadata.name%3D${name}`;
    const found = master && api && (await read(master, apiList(path, master.internalAddress)));
    const exists = !!found && found.kind !== 'refused' && itemsOf(found, 'the admission policies').length > 0;
    if (cluster.nodeFailover !== 'fast')
      return exists
        ? kinds.map((kind) => deleteStep(host, `replaceable-pods/${kind}`, `delete the ${kind} ${name}`, `${kind}/${name}`))
        : [];
    if (exists) return [];
    const pods = master === undefined ? [] : await listPicked({ master, read }, '/api/v1/pods', retimed);
    const title = `create the admission policy ${name}`;
    return [
      ...retimeSteps(host, pods.flat()),
      ...(api === undefined ? [] : [optional(applyStep(host, 'replaceable-pods/policy', title, policy(api)))]),
    ];
  },
};

/** Without the policy, all pods stay for the longer time. */
function optional(step: Step): Step {
  return step.action.kind === 'command' ? { ...step, action: { ...step.action, optional: true } } : step;
}

interface Retimed {
  readonly namespace: string;
  readonly name: string;
  readonly seconds: number;
  readonly patch: readonly JsonObject[];
}

/**
 * What the pod needs, if it has the time of the other kind.
 * @internal
 */
export function retimed({ metadata, spec: { tolerations = [] }, status }: PodObject): readonly Retimed[] {
  const isOwned = metadata.ownerReferences?.some(({ kind, controller }) => controller && owners.includes(kind));
  const [wrong, seconds] = isOwned && metadata.annotations?.[mark] !== 'false' ? [kept, replaceable] : [replaceable, kept];
  const changes = tolerations.flatMap(({ key = '', tolerationSeconds: has }, index) =>
    taints.includes(key) && has === wrong ? [{ op: 'replace', path: `/spec/tolerations/${index}/tolerationSeconds`, value: seconds }] : [],
  );
  if (changes.length === 0 || status?.phase === 'Succeeded' || status?.phase === 'Failed') return [];
  return [{ namespace: metadata.namespace ?? '', name: metadata.name, seconds, patch: changes }];
}

/** Fewer than the sessions that sshd allows on a connection. */
const atOnce = pLimit(4);

function retimeSteps(host: Host, all: readonly Retimed[]): readonly Step[] {
  return [...Map.groupBy(all, ({ seconds }) => seconds)].map(([seconds, pods]) => {
    const lacks = async (api: Api, acts: boolean) => {
      const left = (await listPicked(api, '/api/v1/pods', retimed)).flat().filter((pod) => pod.seconds === seconds);
      if (!acts) return left[0]?.name;
      const refusals = await atOnce.map(left, (pod) =>
        write(api, 'PATCH', `/api/v1/namespaces/${pod.namespace}/pods/${pod.name}`, pod.patch),
      );
      return refusals.find(Boolean);
    };
    const names = pods.slice(0, 3).map((pod) => `${pod.namespace}/${pod.name}`);
    const hint = 'let the policy that refuses it accept this change of the pod, or delete the pod; then run trivet up again';
    return {
      id: `replaceable-pods/pods-${seconds}`,
      host: host.name,
      title: `let ${plural(pods.length, 'pod')} stay on a dead node for ${seconds} s: ${names.join(', ')}${pods.length > 3 ? ', …' : ''}`,
      // A pod that ends meanwhile refuses its patch. So there is time for another pass, which has only what is left.
      action: requestAction(host, lacks, 20 + Math.ceil(pods.length / 5), hint),
    };
  });
}

/** A toleration with the default time counts as the apiserver's. Those that users give their pods stay. */
function policy(apiVersion: string): readonly JsonObject[] {
  const isMarked = (pod: string) => `(${pod}.metadata.?annotations["${mark}"].orValue("") == "false")`;
  const pick = (marked: number, other: number) => `(${isMarked('object')} ? ${marked} : ${other})`;
  const expression = `object.spec.?tolerations.orValue([]).transformList(index, one,
  one.?key.orValue("") in ${JSON.stringify(taints)} && one.?tolerationSeconds.orValue(0) == ${pick(replaceable, kept)},
  JSONPatch{op: "replace", path: "/spec/tolerations/" + string(index) + "/tolerationSeconds", value: ${pick(kept, replaceable)}})`;
  const isOwned = `object.metadata.?ownerReferences.orValue([]).exists(one, one.?controller.orValue(false) && one.kind in ${JSON.stringify(owners)})`;
  const spec = {
    matchConstraints: { resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['pods'] }] },
    matchConditions: [
      { name: 'recreated', expression: isOwned },
      {
        name: 'new-or-marked',
        expression: `oldObject == null ? !${isMarked('object')} : ${isMarked('object')} != ${isMarked('oldObject')}`,
      },
    ],
    failurePolicy: 'Ignore',
    reinvocationPolicy: 'Never',
    mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
  };
  return [
    { apiVersion, kind: kinds[0], metadata: { name }, spec },
    { apiVersion, kind: kinds[1], metadata: { name }, spec: { policyName: name } },
  ];
}
