/** Chooses the nodes for a drill's application, and checks that they have its image. */

import { hasCondition } from '../../components/drain/objects.ts';
import type { KubeNode } from '../../model/api-objects.ts';
import { Failure } from '../../model/failure.ts';
import type { JsonObject } from '../../model/json.ts';

export const masterLabel = 'node-role.kubernetes.io/control-plane';
export const versions = ['v1', 'v2'] as const;
export type Version = (typeof versions)[number];

export function imageOf(version: Version): string {
  return `trivet.dev/hello:${version}`;
}

export interface Place {
  readonly name: string;
  readonly master: boolean;
  readonly ready: boolean;
  /** False if the node is cordoned, or has a taint other than that of control-plane nodes. */
  readonly schedulable: boolean;
  /** undefined if the kubelet lists only the largest. */
  readonly images: readonly string[] | undefined;
}

/** workers: two or more workers. worker-then-masters: one worker, and control-plane nodes while it is drained. */
export interface Where {
  readonly kind: 'workers' | 'worker-then-masters' | 'masters';
  readonly places: readonly Place[];
  /** As in ApplicationInput. */
  readonly victim?: string | undefined;
}

/** kubelet's nodeStatusMaxImages. It lists the largest images, and hello is small. */
const maxListedImages = 50;

export function readPlace(node: JsonObject): Place {
  const { metadata, spec = {}, status = {} } = node as KubeNode;
  const { images = [] } = status;
  const taints = (spec.taints ?? []).filter(({ key, effect }) => effect !== 'PreferNoSchedule' && key !== masterLabel);
  return {
    name: metadata.name,
    master: masterLabel in (metadata.labels ?? {}),
    ready: hasCondition({ status }, 'Ready'),
    schedulable: !spec.unschedulable && taints.length === 0,
    images: images.length >= maxListedImages ? undefined : images.flatMap(({ names }) => names ?? []),
  };
}

/** Throws DRILL_EXERCISE if no node can run the application, or if a chosen node lacks the image. */
export function whereToRun(all: readonly Place[]): Where {
  const usable = all.filter(({ ready, schedulable }) => ready && schedulable);
  const workers = usable.filter(({ master }) => !master);
  const where: Where =
    workers.length > 1
      ? { kind: 'workers', places: workers }
      : { kind: workers.length === 1 ? 'worker-then-masters' : 'masters', places: usable };
  if (where.places.length === 0) {
    throw new Failure('DRILL_EXERCISE', 'no node can run the application of the drill: none is Ready, schedulable and without taints', {
      findings: all.map((place) => `${place.name}: ${place.ready ? 'Ready, but cordoned or tainted' : 'not Ready'}`),
      remedy: 'kubectl get nodes; kubectl uncordon NODE',
    });
  }
  refuseWithoutImages(where.places);
  return where;
}

function refuseWithoutImages(places: readonly Place[]): void {
  const findings = places.flatMap(({ name, images }) => {
    const missing = versions.map(imageOf).filter((image) => images !== undefined && !images.includes(image));
    return missing.length === 0 ? [] : [`${name} lacks ${missing.join(' and ')}`];
  });
  if (findings.length === 0) return;
  throw new Failure('DRILL_EXERCISE', 'the image of the application is missing on some nodes', {
    findings,
    remedy:
      'every bundle of trivet contains it: set bundle: in the cluster file and run trivet up, which skips adopted nodes; or on each node: ctr -n k8s.io images import BUNDLE/images/hello.tar',
  });
}
