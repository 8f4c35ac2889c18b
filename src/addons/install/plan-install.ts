/** Decides which add-ons a run applies or repairs. Changes nothing. */

import { type Addon, kindOf } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import { Failure } from '../../model/failure.ts';
import { listed } from '../../model/text.ts';
import { findHelm } from '../helm.ts';
import { movedAddresses } from '../metallb/moved-addresses.ts';
import { addonProblem } from '../named-addon.ts';
import { among } from '../objects.ts';
import { openAddon } from '../open-addon.ts';
import type { AddonRecord } from '../records.ts';
import { bundledImages } from './image-problems.ts';
import { liveObjects, releasedObjects, releasedValues } from './live-objects.ts';
import { knownSecrets } from './object-changes.ts';
import { asApplied, type InstallPlan, type PlanningInput, planChange, type Wanted } from './plan-change.ts';
import { editedValues, planRepair } from './plan-repair.ts';

export interface InstallRequest {
  /** Applied although they have not changed. */
  readonly again?: readonly string[] | undefined;
  /** Takes back what was changed by hand. */
  readonly revertEdits?: boolean | undefined;
}

export function emptyPlan(...problems: readonly Problem[]): InstallPlan {
  return { installations: [], problems: [...problems], destroys: [], edits: [] };
}

export async function planInstall(input: PlanningInput, records: readonly AddonRecord[], request: InstallRequest): Promise<InstallPlan> {
  const plan = emptyPlan();
  const noting = (addon: Addon) => (error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'ADDON') throw error;
    plan.problems.push(addonProblem('error', addon.name, error.message, error.remedy ?? ''));
  };
  const look = async (addon: Addon) => {
    const former = records.find(({ name }) => name === addon.name);
    const open = await openAddon(addon, () => findHelm(input.cluster.openBundle));
    const isForced = request.again?.includes(addon.name) === true;
    const wanted = { addon, former, open, reverts: isForced || request.revertEdits === true };
    return { wanted, repair: former?.applied === open.digest && !isForced ? await planUnchanged(input, wanted, former) : undefined };
  };
  // A changed add-on may depend on those before it.
  for (const one of await Promise.all((input.cluster.addons ?? []).map((addon) => look(addon).catch(noting(addon))))) {
    if (one?.repair) addPlan(plan, one.repair);
    else if (one) await planChange(plan, input, one.wanted).catch(noting(one.wanted.addon));
  }
  const moved = await movedAddresses(input, {
    wanted: plan.installations.flatMap(({ objects }) => objects),
    deleted: plan.installations.flatMap(({ deleted }) => deleted),
  });
  return addPlan(plan, { ...emptyPlan(...moved.problems), destroys: [...moved.destroys] });
}

export function addPlan(plan: InstallPlan, { installations, problems, destroys, edits }: InstallPlan): InstallPlan {
  plan.installations.push(...installations);
  plan.problems.push(...problems);
  plan.destroys.push(...destroys);
  plan.edits.push(...edits);
  return plan;
}

/** What stands in the way of a repair does not hold up the run, which may be needed for something else. */
async function planUnchanged(input: PlanningInput, wanted: Wanted, record: AddonRecord): Promise<InstallPlan> {
  const { name } = record;
  const warning = (message: string) => addonProblem('warning', name, message, '');
  const inBundle = bundledImages(input.cluster.openBundle);
  const lost = record.bundled.filter((image) => !inBundle.has(image));
  const lacking = `the bundle no longer has ${listed(lost, 2)}, which new nodes need: trivet bundle create -f FILE`;
  const plan = emptyPlan(...(lost.length === 0 ? [] : [warning(lacking)]));
  const repair = await compared(input, wanted, record).catch((error: unknown) => {
    if (!(error instanceof Failure) || !/^(ADDON|KUBERNETES)/.test(error.code)) throw error;
    const unknown = { verb: 'change', object: `the add-on ${name}, which cannot be compared` } as const;
    return { ...emptyPlan(warning(`${error.message}: ${error.remedy}`)), edits: [unknown] };
  });
  const errors = repair.problems.filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return addPlan(plan, repair);
  plan.problems.push(
    ...errors.map((one): Problem => ({ ...one, severity: 'warning', message: `${one.message}; so it is not repaired: ${one.remedy}` })),
  );
  plan.edits.push(...repair.edits, ...repair.installations.flatMap(({ effects }) => effects.changes ?? []));
  return plan;
}

async function compared(input: PlanningInput, wanted: Wanted, record: AddonRecord): Promise<InstallPlan> {
  const { addon, open, reverts } = wanted;
  const isChart = kindOf(addon) === 'chart';
  const own = record.objects.filter(({ dropped }) => !dropped);
  const rendered = async () => asApplied((await open.render(input.cluster.kubernetes.version, [])).objects, addon.name, open.namespace);
  const [recorded, all, values] = await Promise.all([
    liveObjects(input, own),
    isChart ? releasedObjects(input, record) : rendered(),
    isChart ? releasedValues(input, record) : {},
  ]);
  // In the cluster, a chart may have rendered other objects than here.
  const objects = isChart ? all : all.filter((object) => among(own, object));
  const live = [
    ...recorded,
    ...(await liveObjects(
      input,
      objects.filter((object) => !among(own, object)),
    )),
  ];
  const secrets = knownSecrets([...objects, ...live], open.values, values);
  const released = editedValues(record, values, open.values, secrets);
  const plan = emptyPlan();
  if (values === undefined || (reverts && released.length > 0)) return planChange(plan, input, wanted).then(() => plan);
  const seconds = addon.timeoutSeconds ?? 300;
  const { installation, problems, destroys, edits } = await planRepair(input, { record, objects, live, secrets, reverts, seconds });
  return {
    installations: installation ? [installation] : [],
    problems: [...problems],
    destroys: [...destroys],
    edits: [...released, ...edits],
  };
}
