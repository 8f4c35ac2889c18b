/** The cluster's pods, and the rules that say which of them a drain evicts. The checks before a drain use the same rules. */

import type { PodObject } from '../../model/api-objects.ts';
import { podTrouble } from '../../model/readiness.ts';
import { type Api, listPicked } from './cluster-objects.ts';
import { hasCondition, milli } from './objects.ts';

export type Pod = ReturnType<typeof podOf>;

/**
 * As kubectl drain: static pods and those of DaemonSets stay. So do pods that have ended, with their logs. `leaves`: the node leaves for
 * good. Otherwise a pod without a controller stays too, because nothing would start it again.
 */
export function isEvicted({ isStatic, controller, ended }: Pod, leaves: boolean): boolean {
  if (isStatic || ended) return false;
  return controller === undefined ? leaves : controller.kind !== 'DaemonSet' || controller.apiVersion !== 'apps/v1';
}

/** `names`: of nodes; the empty name stands for pods that have no node yet. Beyond a few nodes, one list of all pods is cheaper. */
export async function podsOn(api: Api, names: readonly string[], all = () => allPods(api)): Promise<readonly Pod[]> {
  const wanted = new Set(names);
  if (wanted.size > 3) return (await all()).filter(({ node }) => wanted.has(node));
  return (
    await Promise.all([...wanted].map((name) => listPicked(api, `/api/v1/pods?fieldSelector=spec.nodeName%3D${name}`, podOf)))
  ).flat();
}

export function allPods(api: Api): Promise<readonly Pod[]> {
  return listPicked(api, '/api/v1/pods', podOf);
}

export function podsIn(api: Api, namespace: string): Promise<readonly Pod[]> {
  return listPicked(api, `/api/v1/namespaces/${namespace}/pods`, podOf);
}

/** The sum of the requests of the pods that hold resources, in thousandths. Each pod requests one of `pods`. */
export function requested(pods: readonly Pod[], resource: string): number {
  return pods.reduce((sum, { ended, requests }) => sum + (ended ? 0 : (requests[resource] ?? 0)), 0);
}

function podOf({ metadata, spec, status = {} }: PodObject) {
  const { name, namespace = '', uid, labels = {}, deletionTimestamp, finalizers = [] } = metadata;
  const { volumes = [], affinity } = spec;
  const controller = metadata.ownerReferences?.find((owner) => owner.controller);
  const { kind: type = 'Pod', name: owner = name, apiVersion = '' } = controller ?? {};
  const kind = apiVersion.includes('.') ? `${type}.${apiVersion.replace(/\/.*/, '')}` : type;
  const revision = `-${labels['pod-template-hash']}`;
  return {
    id: `${namespace}/${name}`,
    name,
    namespace,
    uid,
    labels,
    finalizers,
    node: spec.nodeName ?? '',
    controller,
    /** `KIND NAMESPACE/NAME`, the same before and after a rollout. */
    workload: owner.endsWith(revision) ? `Deployment ${namespace}/${owner.slice(0, -revision.length)}` : `${kind} ${namespace}/${owner}`,
    /** It is no task, which ends by itself. */
    lasts: (spec.restartPolicy ?? 'Always') === 'Always',
    /** Of its index, in a Job that counts them for each. */
    failures: Number(metadata.annotations?.['batch.kubernetes.io/job-index-failure-count'] ?? 0),
    startedAt: status.containerStatuses?.[0]?.state?.running?.startedAt ?? '',
    trouble: deletionTimestamp === undefined ? podTrouble(status) : 'it is terminating',
    isStatic: metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined,
    createdAt: Date.parse(metadata.creationTimestamp ?? ''),
    /** The end of its grace period; undefined: it is not being deleted. */
    deletedAt: deletionTimestamp === undefined ? undefined : Date.parse(deletionTimestamp),
    /** Only finalizers keep it. */
    released: metadata.deletionGracePeriodSeconds === 0,
    graceSeconds: spec.terminationGracePeriodSeconds ?? 30,
    running: status.phase === 'Running',
    ended: status.phase === 'Succeeded' || status.phase === 'Failed',
    ready: hasCondition({ status }, 'Ready'),
    unschedulable: status.conditions?.some(({ reason }) => reason === 'Unschedulable') === true,
    /** Why the kubelet has rejected or evicted it. A pod whose own program failed has no reason. */
    rejection: status.phase === 'Failed' && status.reason !== undefined ? `${status.reason}: ${status.message ?? ''}`.trim() : undefined,
    emptyDirs: volumes.flatMap((volume) => (volume.emptyDir ? volume.name : volume.ephemeral ? `${volume.name} (an ephemeral claim)` : [])),
    claims: volumes.flatMap(({ persistentVolumeClaim: claim }) => (claim === undefined ? [] : [`${namespace}/${claim.claimName}`])),
    requests: requestsOf(spec),
    /** Its service account, if it has a token of that for the API. */
    account: volumes.some(({ projected }) => projected?.sources?.some(({ serviceAccountToken: token }) => token && !token.audience))
      ? (spec.serviceAccountName ?? 'default')
      : undefined,
    hostNetwork: spec.hostNetwork === true,
    priority: spec.priority ?? 0,
    hostPorts: spec.containers.flatMap(({ ports = [] }) =>
      ports.flatMap(({ hostPort, protocol }) => (hostPort ? [`${hostPort}/${protocol}`] : [])),
    ),
    tolerations: spec.tolerations ?? [],
    nodeSelector: spec.nodeSelector ?? {},
    nodeAffinity: affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution,
    repulsions: affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
  };
}

/** As PodRequests in k8s.io/component-helpers: an init container runs beside the sidecars before it, and the others beside all sidecars. */
function requestsOf({ containers, initContainers = [], resources, overhead }: PodObject['spec']): Readonly<Record<string, number>> {
  const names = [{ resources }, ...containers, ...initContainers].flatMap((one) => Object.keys(one.resources?.requests ?? {}));
  const totals = [...new Set(names)].map((resource) => {
    const of = (container: Pick<PodObject['spec'], 'resources'>) => milli(container.resources?.requests?.[resource]);
    let sidecars = 0;
    let peak = 0;
    for (const container of initContainers) {
      peak = Math.max(peak, sidecars + of(container));
      if (container.restartPolicy === 'Always') sidecars += of(container);
    }
    const running = containers.reduce((sum, container) => sum + of(container), sidecars);
    return [resource, (milli(resources?.requests?.[resource]) || Math.max(peak, running)) + milli(overhead?.[resource])] as const;
  });
  return { ...Object.fromEntries(totals), pods: 1000 };
}
