/** Finds the address of the cluster DNS and a name to resolve, for the probe `dns`. */

import type { KubernetesClient } from '../../kubernetes/client.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf } from '../../model/json.ts';
import type { ProbePlan } from '../probes/probe-plan.ts';
import { defaultLimits, retry, type WaitLimits } from './until.ts';

/** `domain`: the cluster domain, such as cluster.local. Throws DRILL_EXERCISE if there is no Service kube-dns. */
export async function clusterDns(
  client: KubernetesClient,
  { domain, signal, limits = defaultLimits }: { readonly domain: string; readonly signal: AbortSignal; readonly limits?: WaitLimits },
): Promise<NonNullable<ProbePlan['dns']>> {
  const remedy = 'kubectl -n kube-system get service kube-dns';
  const service = await retry('the API returns the address of the cluster DNS', { client, limits, signal, remedy }, (api) =>
    api.get('/api/v1/namespaces/kube-system/services/kube-dns'),
  );
  const server = fieldsOf(service?.spec).clusterIP;
  if (typeof server !== 'string') {
    throw new Failure('DRILL_EXERCISE', 'the cluster has no DNS: there is no Service kube-system/kube-dns with an address', {
      remedy,
    });
  }
  return { server, name: `kubernetes.default.svc.${domain}` };
}
