/** Adds to the decision of `up` what it does with add-ons: apply the changed ones, or remove some. */

import { bundledImages } from '../../addons/install/image-problems.ts';
import { deleteDirectories, removeAddons } from '../../addons/install/phases.ts';
import { type InstallRequest, planInstall } from '../../addons/install/plan-install.ts';
import { planRemoval } from '../../addons/install/plan-removal.ts';
import { helmSteps, installSteps, removalStep } from '../../addons/install/steps.ts';
import type { AddonInput } from '../../addons/named-addon.ts';
import { definitionOf, olderImages } from '../../addons/named-addons.ts';
import { networkPolicy } from '../../addons/network-policy/network-policy.ts';
import { joiningHosts, nodeProblems } from '../../addons/node-problems.ts';
import { type AddonRecord, addonRecords } from '../../addons/records.ts';
import { clusterFile } from '../../components/cluster-file/cluster-file.ts';
import { keptSpecs } from '../../components/cluster-file/former-file.ts';
import { hostBundle } from '../../components/host/architecture.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import type { Addon } from '../../model/addon.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { parallel } from '../../model/operation.ts';
import type { ClusterStep } from '../../model/step.ts';
import type { Site } from '../decision.ts';
import type { Guarded } from '../guard/guard.ts';
import { unlistedAddons } from '../guard/unlisted-addons.ts';
import { refuse, warn } from '../preflight/run-preflight.ts';
import { hasDefaultPolicies, listedAddons, planDefaultPolicies } from './policies.ts';

export interface AddonRequest extends InstallRequest {
  /** Removes those with `state: absent`. */
  readonly removesAbsent?: boolean;
  /** The cluster file no longer has them; `listed`: those that it had. Other add-ons stay as they are. */
  readonly remove?: { readonly names: readonly string[]; readonly listed: readonly string[]; readonly deleteData: boolean };
}

export async function withAddons<Outcome>(
  { emit }: Site,
  proposal: Guarded<Outcome>,
  request: AddonRequest | undefined,
  read: ReadFact,
): Promise<Guarded<Outcome>> {
  const { cluster, destroys = [] } = proposal;
  const { remove, revertEdits, removesAbsent } = request ?? {};
  const absent = removesAbsent ? (cluster.absent?.addons ?? []) : [];
  if (cluster.addons === undefined && remove === undefined && absent.length === 0 && !hasDefaultPolicies(cluster)) return proposal;
  const master = await completedMaster(cluster, read);
  const input = { cluster, master, read };
  if (remove !== undefined) return withRemoval(proposal, input, remove, emit);
  const staysAsIs = request === undefined && master !== undefined;
  if (staysAsIs && (await joiningHosts(input)).length === 0) return proposal;
  let records: readonly AddonRecord[] = [];
  try {
    if (master !== undefined) records = await read(master, addonRecords);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    // This run may be the one that repairs the endpoint. A busy apiserver holds up only what the file asks for.
    if (error.code !== 'KUBERNETES_UNREACHABLE' && (error.code !== 'KUBERNETES_BUSY' || (cluster.addons && !staysAsIs))) throw error;
    if (staysAsIs) return proposal;
    emit({ kind: 'warning', message: `${messageOf(error)}; run trivet up once more to apply them` });
    return { ...proposal, edits: [{ verb: 'change', object: 'the add-ons, which cannot be compared' }] };
  }
  const addons = listedAddons(cluster).map((addon) => (staysAsIs ? addon : withBundledImages(addon, cluster, emit)));
  if (staysAsIs) {
    const present = [...addons, ...(hasDefaultPolicies(cluster) ? [{ name: networkPolicy.name }] : [])];
    const installed = present.filter(({ name }) => records.some((record) => record.name === name));
    refuse(await nodeProblems(input, installed, []), 'the add-ons cannot run on a new node');
    return proposal;
  }
  const [policies, plan] = await Promise.all([
    planDefaultPolicies({ ...input, emit }, records, revertEdits),
    planInstall({ ...input, cluster: { ...cluster, addons }, emit }, records, request ?? {}),
  ]);
  const applied = plan.installations.map(({ record }) => record.name);
  const problems = [...policies.problems, ...plan.problems, ...(await nodeProblems(input, addons, applied))];
  warn(emit, problems);
  refuse(problems, 'the add-ons cannot be applied');
  const { podNetwork } = cluster.network;
  const names = addons.map(({ name }) => name);
  // In a new cluster, the firewall starts while the nodes and the DNS are waited for.
  const early = master === undefined ? policies.installations.map(({ record }) => record.name) : [];
  const first = podNetwork.kind === 'addon' ? names.slice(0, names.indexOf(podNetwork.name) + 1) : early;
  const steps = async (isFirst: boolean) => {
    const some = [...policies.installations, ...plan.installations].filter(({ record }) => first.includes(record.name) === isFirst);
    return [...(some.some(({ chart }) => chart) ? await helmOn(input) : []), ...some.flatMap(installSteps)];
  };
  const addonSteps = { network: await steps(true), install: await steps(false) };
  const installing = {
    ...proposal,
    cluster: { ...cluster, addonSteps },
    destroys: [...destroys, ...policies.destroys, ...plan.destroys],
    edits: [...policies.edits, ...plan.edits],
  };
  const present = absent.length === 0 ? [] : [...records, ...(await unlistedAddons(cluster, read))];
  // Later ones may need earlier ones.
  const gone = absent.filter((name) => present.some((one) => one.name === name)).toReversed();
  return gone.length === 0 ? installing : withRemoval(installing, input, { names: gone, listed: gone, deleteData: false }, emit);
}

/** Nodes that get an add-on from the bundle may reach no registry. */
function withBundledImages(addon: Addon, { openBundle }: Cluster, emit: Site['emit']): Addon {
  const bundled = bundledImages(openBundle);
  const older = olderImages(addon, (newest, former) => bundled.has(former) && !bundled.has(newest));
  for (const { warning } of older) emit({ kind: 'warning', message: `add-on ${addon.name}: ${warning}` });
  return older.length === 0 ? addon : { ...addon, image: Object.fromEntries(older.map(({ key, reference }) => [key, reference])) };
}

/** The objects go first. `up` then takes back their settings, and what they had on the hosts goes before the cluster forgets them. */
async function withRemoval<Outcome>(
  proposal: Guarded<Outcome>,
  input: AddonInput,
  { names, listed, deleteData }: NonNullable<AddonRequest['remove']>,
  emit: Site['emit'],
): Promise<Guarded<Outcome>> {
  const { cluster, master, read } = input;
  const { operation, destroys = [] } = proposal;
  if (master === undefined || operation === undefined) return { ...proposal, operation: undefined };
  const [records, unlisted, kept] = await Promise.all([
    read(master, addonRecords),
    unlistedAddons(cluster, read),
    keptSpecs(cluster, read),
  ]);
  // An interrupted removal may have left it in the cluster file of a single host.
  const known = [...records, ...kept.flatMap(({ addons = [] }) => addons)];
  const unknown = names.find((name) => !listed.includes(name) && !known.some((one) => one.name === name));
  if (unknown !== undefined) throw new Failure('USAGE', `${cluster.name} has no add-on ${unknown}`, { remedy: 'trivet addon list' });
  const installed = names.flatMap((name) => records.filter((record) => record.name === name));
  const definitions = names.flatMap((name) => definitionOf(unlisted.find((one) => one.name === name) ?? { name }) ?? []);
  const onHosts = definitions.flatMap(({ removal }) => removal ?? []);
  const stored = definitions.flatMap(({ data }) => data ?? []);
  const named = stored.map(({ what, directory }) => `${what} in ${directory}`);
  const [absent] = cluster.skipped ?? [];
  if (absent !== undefined && onHosts.length > 0) {
    throw new Failure('ADDON', `${absent.name} cannot be reached, and would keep a part of the add-on; nothing was changed`, {
      remedy: `run the same command again when it is back, or first: trivet remove ${absent.name}`,
    });
  }
  const plans = await Promise.all(installed.map((record) => planRemoval(input, record, deleteData)));
  for (const what of [...plans.flatMap(({ stays }) => stays), ...(deleteData ? [] : named)])
    emit({ kind: 'warning', message: `stays until you delete it yourself: ${what}` });
  const remove = [...(plans.some(({ byHelm }) => byHelm) ? await helmOn(input) : []), ...plans.map(removalStep)];
  const stages = [
    parallel(removeAddons),
    ...operation.stages.toSpliced(
      operation.stages.findIndex(({ phases }) => phases.includes(clusterFile)),
      0,
      parallel(...onHosts, deleteDirectories(deleteData ? stored.map(({ directory }) => directory) : [])),
    ),
  ];
  return {
    ...proposal,
    operation: { ...operation, stages },
    cluster: { ...proposal.cluster, addonSteps: { ...proposal.cluster.addonSteps, remove } },
    removedAddons: names,
    destroys: [...destroys, ...plans.flatMap((plan) => plan.destroys), ...(deleteData ? named : [])],
  };
}

async function helmOn({ cluster, master: host = masters(cluster)[0], read }: AddonInput): Promise<readonly ClusterStep[]> {
  return helmSteps(host && (await hostBundle({ cluster, host, read })));
}
