/** Phase and check: revoked certificates have no binding, and the others that may create pods are confined. */

import type { Grant } from '../../model/access.ts';
import type { Check, Problem } from '../../model/check.ts';
import { masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { apiList } from '../kubeadm/api-list.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { enforceLabel } from '../kubeadm/security/refused-pods.ts';
import { rbacApi } from './bindings.ts';
import { type Confinement, confinementOf } from './confinement.ts';
import { grantLabel, grantOf, isValid, revokedIds, unbindSteps } from './grants.ts';

/** Leaves a namespace as it is if its label or its pods ask for privileges. */
export const personalAccess: Phase = {
  name: 'personal-access',
  summary: 'unbind revoked kubeconfigs, and confine the others to their namespaces',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if ((await completedMaster(cluster, read)) !== host) return [];
    const [ids, all] = await Promise.all([revokedIds(cluster, read), editors(host, read)]);
    return [
      // This run may be the one that repairs the apiserver.
      ...((await unlessUnreadable(unbindSteps(input, 'personal-access', ids))) ?? []),
      ...all.flatMap(({ confinement }) => (confinement.kind === 'open' && isHarmless(confinement) ? confinement.step : [])),
    ];
  },
};

/** Names what the phase leaves open. */
export const unconfinedAccess: Check = {
  name: 'personal-access',
  run: async ({ cluster, hosts, read }) => {
    const host = await unlessUnreadable(completedMaster({ ...cluster, hosts }, read));
    const [all = [], everywhere = []] = host
      ? await Promise.all([unlessUnreadable(editors(host, read)), unlessUnreadable(clusterEditors(host, read))])
      : [];
    const confinable = all.flatMap(({ namespace, grants, confinement }): readonly Problem[] => {
      if (confinement.kind !== 'exempt' && (confinement.kind !== 'open' || isHarmless(confinement))) return [];
      const revoke = grants.map(({ id }) => `trivet access revoke ${id}`).join('; ');
      const pods = confinement.kind === 'open' && confinement.refused ? `, as these need: ${confinement.refused}` : '';
      const confine = confinement.kind === 'open' ? `; or: kubectl label namespace ${namespace} --overwrite ${enforceLabel}=baseline` : '';
      const message = `${grants.map(({ name }) => name).join(', ')} can take over the nodes: the namespace ${namespace} admits privileged pods${pods}`;
      return [{ severity: 'warning', check: 'personal-access', message, remedy: `${revoke}${confine}` }];
    });
    return [...confinable, ...everywhere];
  },
};

/** Kubeconfigs from trivet 0.3 may have `edit` in all namespaces. */
async function clusterEditors(host: Host, read: ReadFact): Promise<readonly Problem[]> {
  const grants = await validGrants(host, read, 'clusterrolebindings');
  return grants
    .filter(({ role }) => role === 'edit')
    .map(({ name, id }) => ({
      severity: 'warning',
      check: 'personal-access',
      message: `${name} can take over the nodes: the role edit applies to kube-system too`,
      remedy: `trivet access revoke ${id}; then, for each namespace: trivet access add ${name} --role edit -n NAMESPACE`,
    }));
}

/** None if the apiserver does not answer. */
export async function validGrants(host: Host, read: ReadFact, resource: string): Promise<readonly Grant[]> {
  const list = await read(host, apiList(`${rbacApi}/${resource}?labelSelector=${grantLabel}`, host.internalAddress));
  return (list.kind === 'listed' ? list.items : []).map(grantOf).filter(isValid);
}

function isHarmless({ label, refused }: Extract<Confinement, { kind: 'open' }>): boolean {
  return label === undefined && refused === undefined;
}

interface Editors {
  readonly namespace: string;
  readonly grants: readonly Grant[];
  readonly confinement: Confinement;
}

async function editors(host: Host, read: ReadFact): Promise<readonly Editors[]> {
  const grants = (await validGrants(host, read, 'rolebindings')).filter((grant) => grant.namespace && grant.role !== 'view');
  const found = Array.from(
    Map.groupBy(grants, ({ namespace = '' }) => namespace),
    async ([namespace, own]) => {
      const confinement = await unlessUnreadable(confinementOf(host, namespace, read));
      return confinement === undefined ? [] : [{ namespace, grants: own, confinement }];
    },
  );
  return (await Promise.all(found)).flat();
}
