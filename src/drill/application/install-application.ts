/** Installs a drill's application: two replicas of hello behind a Service, in their own namespace. */

import * as z from 'zod';
import { Failure } from '../../model/failure.ts';
import { apiCalls } from './api-calls.ts';
import type { Application, ApplicationInput } from './exercise.ts';
import { rollingUpdate, scale, selfHealing } from './exercises.ts';
import { nodeDrain } from './node-drain.ts';
import { budgetObject, namespaceObject, serviceObject } from './objects.ts';
import { readPlace, whereToRun } from './places.ts';
import { readPod } from './pods.ts';
import { removeApplication, removeApplicationsLeft } from './remove-application.ts';
import { type Running, running } from './running.ts';
import { defaultLimits, retry, type WaitLimits } from './until.ts';

/** The API assigns both when the Service is created. */
const serviceSchema = z.object({
  spec: z.object({ clusterIP: z.string(), ports: z.tuple([z.object({ nodePort: z.int() })]) }),
});

/**
 * Removes the applications of earlier drills first, so no other drill may run on this cluster. Waits until the application serves. Throws
 * DRILL_EXERCISE, and leaves nothing behind, if the application cannot run or does not become ready.
 */
export async function installApplication(
  { client, id, victim, signal }: ApplicationInput,
  limits: WaitLimits = defaultLimits,
): Promise<Application> {
  const cordoned = new Set<string>();
  const remove = () => removeApplication(client, { id, cordoned, limits });
  await removeApplicationsLeft(client, signal, limits);
  const nodes = await retry('the API lists nodes', { client, limits, signal }, (api) => api.list('/api/v1/nodes'));
  const where = { ...whereToRun(nodes.map(readPlace)), victim };
  const application = running({ client, id, where, limits, first: { replicas: 2, version: 'v1' } });
  try {
    const addresses = await apply(application, signal);
    return {
      ...addresses,
      exercise: (exercise, stop) => carryOut[exercise](application, stop, cordoned),
      replicas: async (stop) => {
        const pods = (await apiCalls(client, stop).list(`/api/v1/namespaces/${application.namespace}/pods`)).map(readPod);
        const { replicas: wanted } = application.wanted();
        return { ready: Math.min(wanted, pods.filter(({ ready, going }) => ready && !going).length), wanted };
      },
      remove: async () => {
        await remove();
        cordoned.clear();
      },
    };
  } catch (error) {
    // Report the first failure. The next drill removes what is left.
    await remove().catch(() => undefined);
    throw error;
  }
}

async function apply(application: Running, signal: AbortSignal): Promise<Pick<Application, 'nodePort' | 'clusterIp'>> {
  const { id, namespace } = application;
  const path = `/api/v1/namespaces/${namespace}`;
  const service = await application.retry(`the API accepts the namespace ${namespace} and its objects`, signal, async (api) => {
    await api.apply(path, namespaceObject(id));
    await api.apply(`/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets/hello`, budgetObject(namespace));
    return api.apply(`${path}/services/hello`, serviceObject(namespace));
  });
  const pods = await application.update({}, signal);
  const { victim } = application.where;
  if (victim !== undefined && !pods.some(({ node }) => node === victim)) {
    throw new Failure('DRILL_EXERCISE', `no replica was placed on ${victim}`, {
      remedy: 'choose a node with room and without taints: --victim HOST',
    });
  }
  const { clusterIP, ports } = serviceSchema.parse(service).spec;
  return { nodePort: ports[0].nodePort, clusterIp: clusterIP };
}

const carryOut = { scale, 'rolling-update': rollingUpdate, 'self-healing': selfHealing, 'node-drain': nodeDrain };
