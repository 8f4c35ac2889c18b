/** Data that are short of replicas. No node leaves the service meanwhile: it may have the last ones. */

import type { Named, PodObject } from '../../../model/api-objects.ts';
import type { Problem } from '../../../model/check.ts';
import type { ClusterSpec } from '../../../model/cluster-spec.ts';
import type { PlanInput, Watch } from '../../../model/phase.ts';
import { type Api, apiFor, list, listPicked } from '../cluster-objects.ts';
import { hasCondition } from '../objects.ts';
import { nameOf, type Store, storesOf } from './stores.ts';

const check = 'replicas';

/** Those whose API the cluster has. */
export async function installedStores(api: Api, { replicatedData }: ClusterSpec): Promise<readonly Store[]> {
  const served = await listPicked(api, '/apis/apiregistration.k8s.io/v1/apiservices', ({ metadata }: Named) => metadata.name);
  return storesOf(replicatedData).filter(({ apiVersion }) => served.includes(apiVersion.split('/').reverse().join('.')));
}

/** Errors for what is short, and for an operator that is down. Warnings for entries of the cluster file that match nothing. `except`: a nameOf(). */
export async function shortData(api: Api, cluster: ClusterSpec, except?: string): Promise<readonly Problem[]> {
  const stores = await installedStores(api, cluster);
  const unknown = (cluster.replicatedData ?? []).filter((one) => !stores.some((store) => nameOf(store) === nameOf(one)));
  const warnings = unknown.map(({ apiVersion }): Problem => {
    const message = `spec.replicatedData names ${apiVersion}, which the cluster does not have`;
    return { severity: 'warning', check, message, remedy: 'kubectl api-resources shows the names' };
  });
  return [...(await Promise.all(stores.map((store) => (nameOf(store) === except ? [] : problemsOf(api, store))))).flat(), ...warnings];
}

async function problemsOf(api: Api, store: Store): Promise<readonly Problem[]> {
  const { apiVersion, resource, operator, short } = store;
  const objects = await listPicked(api, `/apis/${apiVersion}/${resource}`, (object: Named) => ({
    ...object.metadata,
    why: short(Object(object)),
  }));
  const problem = (message: string, remedy: string): Problem => ({ severity: 'error', check, message, remedy });
  const pods =
    operator && objects.length > 0 ? await list<PodObject>(api, `/api/v1/pods?labelSelector=${encodeURIComponent(operator)}`) : [];
  // Without any pod, it was scaled to 0 or removed.
  if (operator && objects.length > 0 && !pods.some((pod) => hasCondition(pod, 'Ready'))) {
    const message = `the operator of ${nameOf(store)} is down, so nothing repairs them, and their status may be outdated`;
    return [problem(message, `kubectl get pods,deployments -A -l ${operator} shows it`)];
  }
  return objects.flatMap(({ namespace, name, why }) => {
    const look = `kubectl ${namespace ? `-n ${namespace} ` : ''}describe ${nameOf(store)} ${name} shows more`;
    return why === undefined
      ? []
      : problem(`${nameOf(store)} ${namespace ? `${namespace}/` : ''}${name} is short of replicas (${why})`, look);
  });
}

/** undefined: the run waits for no workload. */
export function replicasReturn({ cluster, host, workloadSeconds: seconds }: PlanInput, except?: string): Watch | undefined {
  const run: Watch['check']['run'] = async ({ read }) =>
    (await shortData(await apiFor({ cluster, host, read }), cluster, except)).map((problem) => ({
      ...problem,
      remedy: `${problem.remedy}. Then run the same command again; to go on with fewer replicas, add --workload-timeout 0`,
    }));
  return seconds === 0 ? undefined : { check: { name: check, run }, steadySeconds: 0, seconds };
}

/** Before the host is changed. */
export function replicasFirst(input: PlanInput, except?: string): Watch | undefined {
  const watch = replicasReturn(input, except);
  return watch && { ...watch, precedes: true };
}
