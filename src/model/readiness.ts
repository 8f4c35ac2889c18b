/** Why an object of Kubernetes does not work yet. */

import { fieldsOf, recordsOf } from './json.ts';

const explained = ({ reason, message }: Readonly<Record<string, unknown>>): string =>
  [reason, message]
    .filter(Boolean)
    .join(': ')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .slice(0, 300);

/** From the status of a pod that is not ready. */
export function podTrouble(given: unknown): string {
  const status = fieldsOf(given);
  const containers = [...recordsOf(status.initContainerStatuses), ...recordsOf(status.containerStatuses)];
  const reasons = [
    status,
    ...containers.map(({ state }) => fieldsOf(fieldsOf(state).waiting)),
    ...recordsOf(status.conditions).filter((condition) => condition.status === 'False'),
  ];
  return reasons.map(explained).find(Boolean) ?? 'it is starting';
}

/** The condition Ready, or else Available. */
export function readyCondition(object: unknown): Readonly<Record<string, unknown>> | undefined {
  const conditions = recordsOf(fieldsOf(fieldsOf(object).status).conditions);
  return conditions.find(({ type }) => type === 'Ready') ?? conditions.find(({ type }) => type === 'Available');
}

/** The pods of a Deployment, StatefulSet or DaemonSet. */
export function podCounts(workload: unknown): { readonly available: number; readonly wanted: number } {
  const [spec, status] = [fieldsOf(fieldsOf(workload).spec), fieldsOf(fieldsOf(workload).status)];
  return {
    available: Number(status.availableReplicas ?? status.numberAvailable ?? 0),
    wanted: Number(spec.replicas ?? status.desiredNumberScheduled ?? 0),
  };
}

/** Of a Service of the type LoadBalancer. */
export function balancerAddresses(service: unknown): readonly string[] {
  return recordsOf(fieldsOf(fieldsOf(fieldsOf(service).status).loadBalancer).ingress).map(({ ip, hostname }) => String(ip ?? hostname));
}

/** undefined: its status shows that it works. That never holds for kinds without one. */
export function whyUnready(object: Readonly<Record<string, unknown>>): string | undefined {
  const [status, condition] = [fieldsOf(object.status), readyCondition(object)];
  const type = `${object.apiVersion} ${object.kind}`;
  if (type.startsWith('apps/v1 ') && status.observedGeneration !== undefined) {
    const { available, wanted } = podCounts(object);
    const refusal = recordsOf(status.conditions).find((one) => one.type === 'ReplicaFailure');
    return available >= wanted ? undefined : `${available} of ${wanted} pods are ready${refusal ? ` (${explained(refusal)})` : ''}`;
  }
  if (type === 'v1 Service') return balancerAddresses(object).length > 0 ? undefined : 'it has no address of a load balancer';
  if (condition?.status === 'True') return undefined;
  if (type === 'v1 Pod') return status.phase === 'Succeeded' ? undefined : podTrouble(status);
  return condition === undefined ? 'its controller has not reported on it' : explained(condition) || 'it is not ready';
}
