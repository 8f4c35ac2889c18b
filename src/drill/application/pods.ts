/** Parses pods: whether they are ready, and whether a drain may evict them. */

import { hasCondition } from '../../components/drain/objects.ts';
import type { PodObject } from '../../model/api-objects.ts';
import type { JsonObject } from '../../model/json.ts';

/** A drain ignores daemon, mirror and finished pods. It would lose unmanaged pods and local data. */
export type DrainKind = 'daemon' | 'mirror' | 'finished' | 'unmanaged' | 'local-data' | 'evictable';

export interface Pod {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly node: string | undefined;
  /** The pod is being deleted. */
  readonly going: boolean;
  readonly ready: boolean;
  readonly image: string;
  readonly drain: DrainKind;
  /** Phase, reason and message of Kubernetes. */
  readonly trouble: string;
}

export function readPod(object: JsonObject): Pod {
  const pod = object as PodObject;
  return {
    name: pod.metadata.name,
    namespace: pod.metadata.namespace ?? '',
    uid: pod.metadata.uid,
    node: pod.spec.nodeName,
    going: pod.metadata.deletionTimestamp !== undefined,
    ready: hasCondition(pod, 'Ready'),
    image: pod.spec.containers[0]?.image ?? '',
    drain: drainKind(pod),
    trouble: troubleOf(pod),
  };
}

/** Follows the rules of kubectl drain without --force and --delete-emptydir-data. */
function drainKind({ metadata: { ownerReferences = [], annotations = {} }, spec: { volumes = [] }, status = {} }: PodObject): DrainKind {
  const controller = ownerReferences.find((owner) => owner.controller === true);
  if ('kubernetes.io/config.mirror' in annotations) return 'mirror';
  if (controller?.kind === 'DaemonSet') return 'daemon';
  if (status.phase === 'Succeeded' || status.phase === 'Failed') return 'finished';
  if (controller === undefined) return 'unmanaged';
  return volumes.some(({ emptyDir }) => emptyDir !== undefined) ? 'local-data' : 'evictable';
}

function troubleOf({ status = {} }: PodObject): string {
  const waiting = status.containerStatuses?.find(({ state }) => state?.waiting !== undefined)?.state?.waiting;
  const notSo = status.conditions?.find(({ type, status: is }) => is === 'False' && (type === 'PodScheduled' || type === 'Ready'));
  const { reason, message } = waiting ?? notSo ?? {};
  return [status.phase ?? 'Unknown', reason, message].filter((word) => word !== undefined && word !== '').join(', ');
}

/** Lists the pods that are not ready, with the reasons. */
export function troubles(pods: readonly Pod[]): string {
  const words = pods
    .filter(({ ready, going }) => !ready && !going)
    .map(({ name, node, trouble }) => `${name}${node === undefined ? ' on no node yet' : ` on ${node}`} (${trouble})`);
  return words.length === 0 ? '' : `; ${words.join('; ')}`;
}
