/** What a fence is in Kubernetes, whether a person or an agent sets it. */

import type { KubeNode, PodObject } from '../../model/api-objects.ts';
import type { JsonObject } from '../../model/json.ts';

/** Its value is the id of the boot that has ended. unfence.sh removes it, and the taint, after the next one. */
export const fencedLabel = 'trivet.dev/fenced';

/** Kubernetes then detaches the volumes without the kubelet. */
const taint = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };

/** A merge patch, which the API refuses if the node has changed since it was read. */
export function fencePatch({ metadata, spec, status }: KubeNode): JsonObject {
  const others = (spec?.taints ?? []).filter(({ key }) => key !== taint.key);
  return {
    metadata: { resourceVersion: metadata.resourceVersion ?? '', labels: { [fencedLabel]: status?.nodeInfo?.bootID ?? '' } },
    spec: { taints: [...others.map((one) => Object(one)), taint] },
  };
}

export function podsPath(node: string): string {
  return `/api/v1/pods?fieldSelector=spec.nodeName%3D${node}`;
}

/** The pods that the taint ends. Kubernetes would take 20 s more to delete them. */
export function endsWithFence({ metadata, spec: { tolerations = [] } }: PodObject): boolean {
  const isTolerated = tolerations.some(
    ({ key, operator, value, effect }) =>
      (effect ?? taint.effect) === taint.effect && (key ?? taint.key) === taint.key && (operator === 'Exists' || value === taint.value),
  );
  return !isTolerated && metadata.deletionGracePeriodSeconds !== 0;
}

export function forcedDeletion({ metadata: { namespace, name, uid } }: PodObject): { readonly path: string; readonly body: JsonObject } {
  return { path: `/api/v1/namespaces/${namespace}/pods/${name}`, body: { gracePeriodSeconds: 0, preconditions: { uid } } };
}
