/** Scaling, a rolling update and self-healing: each runs once and waits for its result. */

import { Failure } from '../../model/failure.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import { containerPort } from './objects.ts';
import type { Pod } from './pods.ts';
import type { Running } from './running.ts';
import { type Attempt, secondsSince, until } from './until.ts';

const most = 6;

/** Returns a summary. Throws DRILL_EXERCISE with what did not happen. */
export async function scale(application: Running, signal: AbortSignal): Promise<string> {
  const { replicas } = application.wanted();
  const outMs = monotonicMs();
  await application.update({ replicas: most }, signal);
  const out = secondsSince(outMs);
  const inMs = monotonicMs();
  await application.update({ replicas }, signal);
  return `scaled from ${replicas} to ${most} replicas in ${out}, and back to ${replicas} in ${secondsSince(inMs)}`;
}

export async function rollingUpdate(application: Running, signal: AbortSignal): Promise<string> {
  const old = application.wanted().version;
  const version = old === 'v1' ? 'v2' : 'v1';
  const startedMs = monotonicMs();
  const pods = await application.update({ version }, signal);
  const took = secondsSince(startedMs);
  for (const pod of pods) await answers(application, pod, version, signal);
  return `updated ${pods.length} replicas from ${old} to ${version}, one at a time, in ${took}; each of them answers ${version}`;
}

export async function selfHealing(application: Running, signal: AbortSignal): Promise<string> {
  const { namespace } = application;
  const [victim] = (await application.waitReady('all replicas are ready before one is deleted', signal)).toSorted((a, b) =>
    a.name.localeCompare(b.name),
  );
  if (victim === undefined) throw new Failure('DRILL_EXERCISE', 'the application has no replica to delete');
  const startedMs = monotonicMs();
  await application.retry(`the API deletes the pod ${victim.name}`, signal, (api) =>
    // Without a grace period, as in a crash. 409 would mean that another pod has the same name, which a Deployment never does.
    api.delete(`/api/v1/namespaces/${namespace}/pods/${victim.name}`, {
      body: { gracePeriodSeconds: 0, preconditions: { uid: victim.uid } },
    }),
  );
  await application.waitReady(`another replica replaces ${victim.name}`, signal, (live) =>
    live.some(({ uid }) => uid === victim.uid) ? `${victim.name} is still there` : undefined,
  );
  return `deleted the pod ${victim.name} on ${victim.node ?? 'no node'} by force; all ${application.wanted().replicas} replicas were ready again after ${secondsSince(startedMs)}`;
}

/** Requests the pod directly, through the API server's proxy. */
async function answers({ client, namespace, limits }: Running, pod: Pod, version: string, signal: AbortSignal): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods/http:${pod.name}:${containerPort}/proxy/`;
  const remedy = `kubectl get --raw ${path}; the apiservers must reach pods on ${pod.node ?? 'its node'}`;
  await until(`the pod ${pod.name} answers ${version}`, { client, limits, signal, remedy }, async (api): Promise<Attempt<true>> => {
    const text = (await api.get(path))?.text;
    if (typeof text === 'string' && text.startsWith(`hello ${version} `)) return { kind: 'done', value: true };
    return { kind: 'pending', actual: typeof text === 'string' ? `it answers “${text.trim().slice(0, 80)}”` : 'it does not exist' };
  });
}
