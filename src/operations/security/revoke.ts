/** Decides what trivet access revoke takes back. */

import { accessName, bindingName, holderOf, isRevoked } from '../../components/access/bindings.ts';
import { grantLabel, grantOf, keepRevoked, readBindings, revokedIds, unbindSteps } from '../../components/access/grants.ts';
import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import type { Grant } from '../../model/access.ts';
import type { Binding } from '../../model/api-objects.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { parallel, type Stage } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { findGrants, issuedPath } from './access.ts';
import { withoutSilent } from './secrets.ts';

/** `wanted`: a name, for all its kubeconfigs, or the id of one. In the outcome, one without its own binding has no role. */
export const decideRevoke = guarded(
  async (site, wanted: string, read): Promise<Guarded<readonly Grant[]>> => {
    const cluster = await withoutSilent(site.cluster, site.cluster.hosts, read);
    const { known, revocation } = await issuedAccess(cluster, read);
    const outcome = known.filter(({ id, name }) => id === wanted || name === wanted.normalize());
    // A backup may still have its binding.
    if (outcome.length === 0 && isId(wanted)) outcome.push({ id: wanted, name: '', role: '', until: '' });
    if (outcome.length === 0)
      throw new Failure('USAGE', `no kubeconfig has the name or id ${JSON.stringify(wanted)}`, { remedy: 'trivet access list' });
    const { stages, destroys } = revocation(outcome.map(({ id }) => id));
    const operation = { name: 'access revoke', summary: 'take personal kubeconfigs back', needs: 'quorum', stages } as const;
    return { cluster, operation, outcome, destroys, exempt: everyCheck('access must end at any time') };
  },
  { duringMaintenance: true },
);

export interface IssuedAccess {
  /** Each kubeconfig that may have rights, once. */
  readonly known: readonly Grant[];
  readonly revocation: (ids: readonly string[]) => { readonly stages: readonly Stage[]; readonly destroys: readonly string[] };
}

/** Throws KUBERNETES_UNREACHABLE. */
export async function issuedAccess(cluster: Cluster, read: ReadFact): Promise<IssuedAccess> {
  const { host, grants } = await findGrants(cluster, read);
  const [bindings, records, revoked] = await Promise.all([
    readBindings(host, read),
    read(host, apiList(`${issuedPath}?labelSelector=${grantLabel}`, host.internalAddress)),
    revokedIds(cluster, read),
  ]);
  const issued = itemsOf(records, 'the kubeconfigs').map(grantOf);
  const all = [...grants, ...holdersIn(bindings), ...issued.filter(({ id }) => isId(id) && !revoked.includes(id))];
  const revocation: IssuedAccess['revocation'] = (ids) => {
    const unbind: Phase = {
      name: 'unbind',
      summary: 'remove them from all bindings',
      usualSeconds: 1,
      hosts: () => [host],
      adopted: true,
      plan: (input) => unbindSteps(input, 'unbind', ids),
    };
    const destroys = bindings
      .filter(({ metadata, subjects = [] }) => !ids.map(accessName).includes(metadata.name) && subjects.some((one) => isRevoked(one, ids)))
      .map((binding) => `their rights by ${bindingName(binding)}, which stays only if it names others`);
    return { stages: [parallel(keepRevoked(ids)), parallel(unbind)], destroys };
  };
  return { known: [...Map.groupBy(all, ({ id }) => id).values()].flatMap((same) => same.slice(0, 1)), revocation };
}

const isId = (text: string): boolean => /^[0-9a-f]{12}$/.test(text);

function holdersIn(bindings: readonly Binding[]): readonly Grant[] {
  const holders = bindings.flatMap(({ subjects = [] }) => subjects.flatMap((one) => holderOf(one) ?? []));
  return holders.map(({ id, name }) => ({ id, name: name.replaceAll(/\p{Cc}/gu, '?'), role: '', until: '' }));
}
