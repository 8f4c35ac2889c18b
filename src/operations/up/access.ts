/** Adds to the decision of `up` what spec.access asks for: kubeconfigs to write, and those to revoke. */

import { isValid } from '../../components/access/grants.ts';
import { keptSpecs } from '../../components/cluster-file/former-file.ts';
import type { Grant, ListedAccess } from '../../model/access.ts';
import { type Change, joinEffects } from '../../model/change.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Site } from '../decision.ts';
import type { Guarded } from '../guard/guard.ts';
import { exists } from '../preflight/run-preflight.ts';
import { accessWish } from '../security/access.ts';
import { decideConfining } from '../security/confine.ts';
import { issuedAccess } from '../security/revoke.ts';
import type { UpOutcome } from './outcome.ts';

/** The command writes the kubeconfigs of the outcome after the run. */
export async function withAccess({ emit }: Site, proposal: Guarded<UpOutcome>, read: ReadFact): Promise<Guarded<UpOutcome>> {
  const { cluster, operation, outcome, destroys = [], edits = [] } = proposal;
  const { access = [], absent } = cluster;
  const names = new Set([...access.map(({ name }) => name), ...(absent?.access ?? [])]);
  if (operation === undefined || (names.size === 0 && !(await keptSpecs(cluster, read)).some((kept) => kept.access))) return proposal;
  const warn = (message: string) => emit({ kind: 'warning', message });
  const issued = (await exists(cluster, read))
    ? await issuedAccess(cluster, read).catch((error: unknown) => {
        // This run may be the one that repairs the API.
        if (!(error instanceof Failure) || !error.code.startsWith('KUBERNETES')) throw error;
        warn(`${error.message}; run trivet up once more to apply spec.access`);
        return 'unknown' as const;
      })
    : undefined;
  if (issued === 'unknown') return { ...proposal, edits: [...edits, { verb: 'change', object: 'spec.access, which cannot be compared' }] };
  const known = issued?.known ?? [];
  const missing = access.filter(
    (one, index) => !known.some((grant) => fits(one, grant) && isValid(grant)) && access.findIndex((other) => fits(one, other)) === index,
  );
  const surplus = known.filter((grant) => names.has(grant.name) && !access.some((one) => fits(one, grant)));
  for (const grant of known.filter((one) => !names.has(one.name) && one.role !== '' && isValid(one)))
    warn(`${rightsText(grant)}; that is not in spec.access, and stays. To revoke it, list the name with state: absent`);
  const wishes = missing.map((one) => accessWish(one.name, one.role, one.namespace, one.for));
  const confining = await Promise.all(wishes.map((wish) => issued && decideConfining(cluster, wish, read)));
  for (const line of confining.flatMap((one) => one?.concerns ?? [])) warn(line);
  for (const one of missing)
    if (one.role === 'admin' && one.namespace === undefined)
      warn(`${one.name} can take over the cluster, and make credentials that no revoke ends`);
  const changes: readonly Change[] = [
    ...missing.map((one) => ({ verb: 'create', object: `a kubeconfig for ${one.for}: ${rightsText(one)}` }) as const),
    ...surplus.map((grant) => ({ verb: 'remove', object: `the kubeconfig ${grant.id}: ${rightsText(grant)}` }) as const),
  ];
  const revocation = surplus.length === 0 ? undefined : issued?.revocation(surplus.map(({ id }) => id));
  return {
    ...proposal,
    operation: { ...operation, stages: [...operation.stages, ...(revocation?.stages ?? [])] },
    effects: joinEffects(proposal.effects, { changes }),
    destroys: [...destroys, ...(revocation?.destroys ?? [])],
    outcome: { ...outcome, access: wishes },
  };
}

type Rights = Pick<ListedAccess & Grant, 'name' | 'role' | 'namespace'>;

function fits(one: Rights, other: Rights): boolean {
  return one.name === other.name && one.role === other.role && one.namespace === other.namespace;
}

function rightsText({ name, role, namespace }: Rights): string {
  return role === '' ? `${name}, without a role of trivet's` : `${name} has the role ${role} in ${namespace ?? 'the whole cluster'}`;
}
