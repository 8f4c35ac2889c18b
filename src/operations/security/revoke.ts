/** Decides what trivet access revoke takes back. */

import { accessName, type Binding, bindingName, holderOf, isRevoked } from '../../components/access/bindings.ts';
import { type Grant, grantLabel, grantOf, keepRevoked, readBindings, revokedIds, unbindSteps } from '../../components/access/grants.ts';
import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import { Failure } from '../../model/failure.ts';
import { parallel } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { findGrants, issuedPath } from './access.ts';
import { withoutSilent } from './secrets.ts';

/** `wanted`: a name, for all its kubeconfigs, or the id of one. In the outcome, one without its own binding has no role. */
export const decideRevoke = guarded(
  async (site, wanted: string, read): Promise<Guarded<readonly Grant[]>> => {
    const cluster = await withoutSilent(site.cluster, site.cluster.hosts, read);
    const { host, grants } = await findGrants(cluster, read);
    const [bindings, records, revoked] = await Promise.all([
      readBindings(host, read),
      read(host, apiList(`${issuedPath}?labelSelector=${grantLabel}`, host.internalAddress)),
      revokedIds(cluster, read),
    ]);
    const issued = itemsOf(records, 'the kubeconfigs').map(grantOf);
    const known = [...grants, ...holdersIn(bindings), ...issued.filter(({ id }) => isId(id) && !revoked.includes(id))];
    const found = known.filter(({ id, name }) => id === wanted || name === wanted.normalize());
    const outcome = found.filter((one) => one === found.find(({ id }) => id === one.id));
    // A backup may still have its binding.
    if (outcome.length === 0 && isId(wanted)) outcome.push({ id: wanted, name: '', role: '', until: '' });
    if (outcome.length === 0)
      throw new Failure('USAGE', `no kubeconfig has the name or id ${JSON.stringify(wanted)}`, { remedy: 'trivet access list' });
    const ids = outcome.map(({ id }) => id);
    const unbind: Phase = {
      name: 'unbind',
      summary: 'remove them from all bindings',
      usualSeconds: 1,
      hosts: () => [host],
      adopted: true,
      plan: (input) => unbindSteps(input, 'unbind', ids),
    };
    const stages = [parallel(keepRevoked(ids)), parallel(unbind)];
    const operation = { name: 'access revoke', summary: 'take personal kubeconfigs back', needs: 'quorum', stages } as const;
    const destroys = bindings
      .filter(({ metadata, subjects = [] }) => !ids.map(accessName).includes(metadata.name) && subjects.some((one) => isRevoked(one, ids)))
      .map((binding) => `their rights by ${bindingName(binding)}, which stays only if it names others`);
    return { cluster, operation, outcome, destroys, exempt: everyCheck('access must end at any time') };
  },
  { duringMaintenance: true },
);

const isId = (text: string): boolean => /^[0-9a-f]{12}$/.test(text);

function holdersIn(bindings: readonly Binding[]): readonly Grant[] {
  const holders = bindings.flatMap(({ subjects = [] }) => subjects.flatMap((one) => holderOf(one) ?? []));
  return holders.map(({ id, name }) => ({ id, name: name.replaceAll(/\p{Cc}/gu, '?'), role: '', until: '' }));
}
