/** For trivet access add: keeps a role that can create pods inside its namespace. */

import { namedAddons } from '../../addons/named-addons.ts';
import { bindingName } from '../../components/access/bindings.ts';
import { confinementOf } from '../../components/access/confinement.ts';
import { readBindings } from '../../components/access/grants.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { listed } from '../../model/text.ts';
import { type AccessWish, findGrants } from './access.ts';

export interface Confining {
  /** undefined: nothing has to change. */
  readonly operation: Operation | undefined;
  /** What the operator must agree to, a sentence each. */
  readonly concerns: readonly string[];
}

/** Changes nothing. Throws USAGE for a namespace that cannot be confined. */
export async function decideConfining(cluster: Cluster, { name, role, namespace }: AccessWish, read: ReadFact): Promise<Confining> {
  if (role === 'view' || namespace === undefined) return { operation: undefined, concerns: [] };
  const { host } = await findGrants(cluster, read);
  const [confinement, bindings] = await Promise.all([confinementOf(host, namespace, read), readBindings(host, read)]);
  const isAddons = namedAddons.some((addon) => addon.namespace === namespace && cluster.addons?.some((one) => one.name === addon.name));
  if (confinement.kind === 'exempt' || namespace === 'kube-system' || isAddons) {
    const why = confinement.kind === 'exempt' ? 'Pod Security does not apply to it' : "it has the cluster's own components";
    throw new Failure('USAGE', `the role ${role} cannot be confined to the namespace ${namespace}: ${why}`, {
      remedy: 'choose another namespace, or --role view; to hand over the whole cluster: --role admin without -n',
    });
  }
  const wider = bindings.filter(
    ({ metadata, subjects = [] }) =>
      metadata.namespace !== namespace && subjects.some((one) => one.kind === 'ServiceAccount' && one.namespace === namespace),
  );
  const accounts =
    wider.length === 0
      ? []
      : [`${name} can act as the service accounts of ${namespace}, which have rights elsewhere by ${listed(wider.map(bindingName), 5)}.`];
  if (confinement.kind !== 'open') return { operation: undefined, concerns: accounts };
  const { step, label, refused } = confinement;
  const phase: Phase = {
    name: 'personal-access',
    summary: step.title,
    usualSeconds: 1,
    hosts: () => [host],
    adopted: true,
    plan: async () => [step],
  };
  return {
    operation: { name: 'access add', summary: step.title, needs: 'quorum', stages: [parallel(phase)] },
    concerns: [
      ...(label === undefined && refused === undefined
        ? []
        : [`So that ${name} cannot take over a node, the namespace ${namespace} will no longer admit privileged pods.`]),
      ...(refused === undefined
        ? []
        : [
            `These pods keep running, and ${name} can enter them, but nothing can create them again: ${refused}. To keep them, move them to another namespace first.`,
          ]),
      ...accounts,
    ],
  };
}
