/** Decides what `trivet past restore` creates, and judges the result. It replaces nothing, so it needs no lock. */

import { awaitReturn } from '../../archive/past/await-return.ts';
import { bringBack } from '../../archive/past/bring-back.ts';
import { planReturn, type ReturnPlan } from '../../archive/past/plan-return.ts';
import { type ApiObject, findResource, kindAndName, objectsOf, type Resource, unknownKind } from '../../archive/past/resources.ts';
import { revokedIds } from '../../components/access/grants.ts';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import type { Decision, Site } from '../decision.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { withoutRevoked } from '../security/revoked-in-past.ts';

interface PastRequest {
  readonly client: KubernetesClient;
  readonly namespace: string;
  /** KIND/NAME; undefined: the whole namespace. */
  readonly wanted: string | undefined;
  readonly past: { readonly resources: readonly Resource[]; readonly objects: readonly ApiObject[] };
  /** Why kinds are missing from it. */
  readonly unread: readonly string[];
  /** Claims may have new volumes in place of their data. */
  readonly emptyVolumes?: boolean;
}

interface PastOutcome extends PastRequest {
  readonly plan: ReturnPlan;
  readonly present: readonly ApiObject[];
}

export const decidePastRestore = guarded(
  async ({ cluster, emit }, request: PastRequest, read): Promise<Guarded<PastOutcome>> => {
    const { namespace, wanted, past, unread } = request;
    const only = wanted === undefined ? undefined : kindAndName(wanted);
    const resource = only && findResource(past.resources, only.kind);
    if (only && resource === undefined) throw unknownKind(only.kind);
    const named = past.objects.find((one) => one.resource === resource && one.body.metadata.name === only?.name);
    const own = past.objects.find((one) => !one.resource.namespaced);
    if (own === undefined || own.body.metadata.deletionTimestamp || (only && named === undefined)) {
      const what = only && own ? `${wanted} in ${namespace}` : `the namespace ${namespace}`;
      throw new Failure('ARCHIVE', `at that time, ${what} did not exist, or was being deleted`, {
        findings: unread,
        remedy: `check the name, or find an earlier time: trivet past log ${quote(wanted ? [wanted, '-n', namespace] : [`namespace/${namespace}`])}`,
      });
    }
    const present = await presentObjects(request, emit);
    const whole = named === undefined || named === own;
    const plan = withoutRevoked(planReturn(past.objects, present, whole ? undefined : named), await revokedIds(cluster, read));
    if (plan.withoutData.length > 0 && !request.emptyVolumes) {
      throw new Failure('KUBERNETES', `${namespace} would not have its former data; nothing was changed`, {
        findings: plan.withoutData,
        remedy: 'if the data still exist, do as shown, and run the same command again. To go on without them, add --empty-volumes',
      });
    }
    const outcome = { ...request, plan, present, unread: whole ? unread : [] };
    for (const message of outcome.unread) emit({ kind: 'warning', message });
    return { cluster, operation: undefined, lockOn: [], outcome, exempt: everyCheck('it changes no host') };
  },
  { anyTopology: true, duringMaintenance: true },
);

/** Throws KUBERNETES unless all is back, and works as it did. `seconds`: 0 does not wait for that. */
export async function restorePast(
  { emit, signal }: Site,
  { outcome: { client, namespace, plan, present, unread } }: Decision<PastOutcome>,
  seconds: number,
): Promise<{ readonly created: readonly string[]; readonly running: readonly string[] }> {
  const failure = (message: string, findings: readonly string[], remedy: string) =>
    new Failure('KUBERNETES', message, { findings, remedy });
  const { created, warnings, failures } = await bringBack(client, plan, present, signal);
  for (const message of warnings) emit({ kind: 'warning', message });
  if (failures.length > 0 || (created.length > 0 && unread.length > 0)) {
    const remedy = 'fix that, and run the same command again; or bring back single objects by KIND/NAME';
    throw failure(
      `${namespace} is incomplete: ${created.length} of ${plan.create.length} objects are back`,
      [...failures, ...unread],
      remedy,
    );
  }
  const waitsFor = (what: string) => emit({ kind: 'progress', task: 'workloads', message: `waiting at most ${seconds} s for ${what}` });
  const { running, unready, warnings: moved } = await awaitReturn(client, plan.awaited, { namespace, seconds, signal, waitsFor });
  for (const message of moved) emit({ kind: 'warning', message });
  if (unready.length === 0 || seconds === 0) return { created, running };
  const remedy = `kubectl -n ${namespace} get events shows more. The same command waits again; with --workload-timeout 0 it does not`;
  throw failure(`the objects of ${namespace} are back, but after ${seconds} s not all work as they did`, unready, remedy);
}

/** Of the kinds that the namespace had, and all volumes. Throws KUBERNETES while the namespace is being deleted. */
async function presentObjects(
  { client, namespace, past: { resources, objects: past } }: PastRequest,
  emit: Emit,
): Promise<readonly ApiObject[]> {
  const unreadable = ({ name, group }: Resource, why: string): void => {
    if (!why.includes('status 404')) throw new Failure('KUBERNETES', why, { remedy: 'trivet status' });
    emit({ kind: 'warning', message: `the cluster no longer has the kind ${name}.${group}: install its definition first` });
  };
  const objects = await objectsOf(client, [...new Set(past.map(({ resource }) => resource))], namespace, unreadable);
  if (objects.some(({ resource, body }) => !resource.namespaced && body.metadata.deletionTimestamp)) {
    throw new Failure('KUBERNETES', `the namespace ${namespace} is still being deleted; nothing was changed`, {
      remedy: `wait for that, then run this again: kubectl wait --for=delete namespace/${namespace} --timeout=10m`,
    });
  }
  return [
    ...objects,
    ...(await objectsOf(
      client,
      resources.filter(({ name }) => name === 'persistentvolumes'),
      undefined,
      unreadable,
    )),
  ];
}
