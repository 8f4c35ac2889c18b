/** A cluster with the built-in pod network gets the add-on network-policy although its file does not list it. */

import { bundledImages } from '../../addons/install/image-problems.ts';
import type { InstallPlan } from '../../addons/install/plan-change.ts';
import { emptyPlan, planInstall } from '../../addons/install/plan-install.ts';
import { type AddonInput, addonProblem } from '../../addons/named-addon.ts';
import { isTurnedOff, networkPolicy, withoutPolicies } from '../../addons/network-policy/network-policy.ts';
import { nodeProblems } from '../../addons/node-problems.ts';
import type { AddonRecord } from '../../addons/records.ts';
import { hasOtherEnforcer, userPolicies } from '../../health/security/network-policies.ts';
import type { Addon } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import { type Cluster, isAdopted } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Emit } from '../../model/event.ts';

const { name } = networkPolicy;

/** The entries of the file that `up` applies. */
export function listedAddons({ addons = [], network }: ClusterSpec): readonly Addon[] {
  return addons.flatMap((addon) => {
    if (isTurnedOff(addon)) return [];
    return addon.name === name ? { ...addon, serviceSubnet: network.serviceSubnet } : addon;
  });
}

export function hasDefaultPolicies(cluster: Cluster): boolean {
  const isListed = cluster.addons?.some((addon) => addon.name === name) || cluster.absent?.addons.includes(name);
  return cluster.network.podNetwork.kind === 'builtin' && !isAdopted(cluster) && !isListed;
}

/**
 * Installs nothing where that would put dormant policies into effect: then the file decides. What stands in its way is only a warning, as the
 * file has not asked for it; but a new cluster is not created on a host that could never enforce policies.
 */
export async function planDefaultPolicies(
  input: AddonInput & { readonly emit: Emit },
  records: readonly AddonRecord[],
  revertEdits?: boolean,
): Promise<InstallPlan> {
  const { cluster, master, read } = input;
  const former = records.find((record) => record.name === name);
  const warning = (message: string): Problem => addonProblem('warning', name, message, '');
  if (former !== undefined && cluster.addons?.some(isTurnedOff))
    return emptyPlan(warning(`it enforces NetworkPolicies until you remove it: trivet addon remove ${name}`));
  if (!hasDefaultPolicies(cluster) || (former !== undefined && former.kind !== 'named')) return emptyPlan();
  const outcome = former === undefined ? 'NetworkPolicies will have no effect' : 'it stays as it is';
  if (former === undefined) {
    const bundled = bundledImages(cluster.openBundle);
    const lacking = Object.values(networkPolicy.images).flatMap(({ reference }) => (bundled.has(reference) ? [] : reference));
    const asked = { cluster, hosts: master === undefined ? [] : [master], read };
    const [isEnforced, dormant] = await Promise.all([hasOtherEnforcer(asked), userPolicies(asked)]);
    if (isEnforced) return emptyPlan();
    if (cluster.openBundle !== undefined && lacking.length > 0)
      return emptyPlan(warning(`${outcome}, as the bundle lacks ${lacking.join(' and ')}: trivet bundle create -f FILE adds that`));
    // The check network-policies has named them, with the command that enforces them.
    if (dormant === undefined || dormant.length > 0) return emptyPlan();
  }
  const addons = listedAddons({ ...cluster, addons: [{ name }] });
  const plan = await planInstall({ ...input, cluster: { ...cluster, addons } }, records, { revertEdits });
  const kernels = await nodeProblems(input, addons, plan.installations.length > 0 ? [name] : []);
  if (kernels.length > 0 && (master === undefined || plan.installations.length === 0)) return emptyPlan(...kernels);
  const errors = [...plan.problems, ...kernels].filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return plan;
  return emptyPlan(
    warning(`${outcome}; ${withoutPolicies}`),
    ...errors.map((problem): Problem => ({ ...problem, severity: 'warning', message: `${problem.message}: ${problem.remedy}` })),
  );
}
