/** The workloads that an eviction interrupts although no budget objects: single replicas, and Jobs. */

import type { Job } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import { listed } from '../../model/text.ts';
import { type Api, list } from './cluster-objects.ts';
import type { Pod } from './pods.ts';
import { serves } from './workloads.ts';

const isOfJob = ({ workload }: Pod): boolean => workload.startsWith('Job ');

/** An eviction counts as a failure. Returns the pods whose Job has no attempt left for that. */
export async function lastAttempts(api: Api, evicted: readonly Pod[]): Promise<readonly Pod[]> {
  const each = [...Map.groupBy(evicted.filter(isOfJob), ({ workload }) => workload)].map(async ([name, pods]) => {
    const jobs = await list<Job>(api, `/apis/batch/v1/namespaces/${pods[0]?.namespace}/jobs`);
    const { spec, status = {} } = jobs.find(({ metadata }) => name.endsWith(`/${metadata.name}`)) ?? {};
    const rule = spec?.podFailurePolicy?.rules.find(({ onPodConditions }) =>
      onPodConditions?.some(({ type }) => type === 'DisruptionTarget'),
    );
    const isSpent =
      pods.some(({ failures }) => failures >= (spec?.backoffLimitPerIndex ?? Number.POSITIVE_INFINITY)) ||
      (status.failed ?? 0) + pods.length > (spec?.backoffLimit ?? 6);
    // One that has not started may never end.
    return rule?.action !== 'Ignore' && (isSpent || rule?.action.startsWith('Fail')) ? pods.filter(({ running }) => running) : [];
  });
  return (await Promise.all(each)).flat();
}

/** For the question. `all`: the pods of the cluster. */
export async function interruptions(api: Api, evicted: readonly Pod[], all: () => Promise<readonly Pod[]>): Promise<readonly Problem[]> {
  const serving = evicted.filter((pod) => serves(pod) && pod.controller !== undefined);
  const replicas = Map.groupBy(serving.length === 0 ? [] : (await all()).filter(serves), ({ workload }) => workload);
  const awaited = new Set(await lastAttempts(api, evicted));
  const warning = (pods: readonly Pod[], what: string, remedy: string): readonly Problem[] => {
    const message = `${what}: ${listed([...new Set(pods.map(({ workload }) => workload))], 20)}`;
    return pods.length === 0 ? [] : [{ severity: 'warning', check: 'drain-workloads', message, remedy }];
  };
  return [
    ...warning(
      serving.filter(({ workload }) => replicas.get(workload)?.length === 1),
      'down until the only replica has started again',
      'to avoid that, add a replica',
    ),
    ...warning([...awaited], 'would fail for good, so the drain waits for the end', 'for more time: --drain-timeout'),
    ...warning(
      evicted.filter((pod) => isOfJob(pod) && !awaited.has(pod)),
      'interrupted, and started again',
      'to avoid that, wait for the end',
    ),
  ];
}
