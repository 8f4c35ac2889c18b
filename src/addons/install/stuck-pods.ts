/** Finds the pods of an add-on that do not start. Kubernetes does not replace them, even when their template has been corrected. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import { readyCondition } from '../../model/readiness.ts';
import type { AddonInput } from '../named-addon.ts';
import { isSame, type KubeObject } from '../objects.ts';
import { getObjects } from './live-objects.ts';

export interface Stuck {
  /** Each is deleted once its StatefulSet has another template. */
  readonly pods: readonly { readonly pod: KubeObject; readonly set: KubeObject }[];
  /** Jobs and pods, whose specs are immutable: they are created again. */
  readonly objects: readonly KubeObject[];
}

export async function findStuck(input: AddonInput, live: readonly KubeObject[], wanted: readonly KubeObject[]): Promise<Stuck> {
  const sets = live.filter(({ kind, apiVersion }) => kind === 'StatefulSet' && apiVersion === 'apps/v1');
  const jobs = live.filter(({ kind, status }) => kind === 'Job' && fieldsOf(status).active && !fieldsOf(status).succeeded);
  const places = new Set([...sets, ...jobs].map(({ metadata }) => metadata.namespace ?? ''));
  const all = (await Promise.all([...places].map((place) => getObjects(input, ['pods', '-n', place])))).flat();
  const podsOf = (owner: KubeObject): readonly KubeObject[] =>
    all.filter(({ metadata }) => recordsOf(metadata.ownerReferences).some(({ uid }) => uid === owner.metadata.uid));
  const pods = sets.flatMap((set) => {
    const { type, rollingUpdate } = fieldsOf(fieldsOf(wanted.find((one) => isSame(one, set))?.spec).updateStrategy);
    const isUpdated = ({ metadata }: KubeObject): boolean =>
      Number(metadata.name.split('-').at(-1)) >= Number(fieldsOf(rollingUpdate).partition ?? 0);
    return podsOf(set)
      .filter((pod) => isUpdated(pod) && (type === 'OnDelete' ? hasNeverRun(pod) : failsToStart(pod)))
      .map((pod) => ({ pod, set }));
  });
  const idle = jobs.filter((job) => podsOf(job).length > 0 && podsOf(job).every(hasNeverRun));
  return { pods, objects: [...idle, ...live.filter((one) => one.kind === 'Pod' && one.apiVersion === 'v1' && hasNeverRun(one))] };
}

function hasNeverRun({ status }: KubeObject): boolean {
  const { phase, initContainerStatuses, containerStatuses } = fieldsOf(status);
  const containers = [...recordsOf(initContainerStatuses), ...recordsOf(containerStatuses)];
  return phase === 'Pending' && containers.every(({ state, restartCount }) => fieldsOf(state).waiting && !restartCount);
}

/** Not one that was ready with the processes that it has now: it may only lack its node or its peers. */
function failsToStart(pod: KubeObject): boolean {
  const { phase, containerStatuses } = fieldsOf(pod.status);
  const { status, lastTransitionTime: since } = readyCondition(pod) ?? {};
  const isNew = ({ state }: Readonly<Record<string, unknown>>): boolean =>
    String(fieldsOf(fieldsOf(state).running).startedAt ?? since) >= String(since);
  return phase === 'Pending' || (status !== 'True' && recordsOf(containerStatuses).some(isNew));
}
