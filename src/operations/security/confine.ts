/** For trivet access add: keeps a role that can create pods inside its namespace. */

import { namedAddons } from '../../addons/named-addons.ts';
import { bindingName } from '../../components/access/bindings.ts';
import { confinementOf } from '../../components/access/confinement.ts';
import { readBindings } from '../../components/access/grants.ts';
import type { ListedAccess } from '../../model/access.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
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
  refuseOwnNamespace(cluster, { role, namespace });
  const { host } = await findGrants(cluster, read);
  const [confinement, bindings] = await Promise.all([confinementOf(host, namespace, read), readBindings(host, read)]);
  if (confinement.kind === 'exempt') throw unconfined(role, namespace, 'Pod Security does not apply to it');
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

/** Throws USAGE. Needs no host. */
export function refuseOwnNamespace(
  { addons }: ClusterSpec,
  { role, namespace }: Pick<ListedAccess, 'namespace'> & { readonly role: string },
): void {
  const isAddons = namedAddons.some((addon) => addon.namespace === namespace && addons?.some((one) => one.name === addon.name));
  if (role !== 'view' && (namespace === 'kube-system' || isAddons))
    throw unconfined(role, String(namespace), "it has the cluster's own components");
}

function unconfined(role: string, namespace: string, why: string): Failure {
  return new Failure('USAGE', `the role ${role} cannot be confined to the namespace ${namespace}: ${why}`, {
    remedy: 'choose another namespace, or the role view; to hand over the whole cluster: the role admin without a namespace',
  });
}
