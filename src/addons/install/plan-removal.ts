/** Decides what the removal of an add-on deletes, and what stays. Changes nothing. */

import { Failure } from '../../model/failure.ts';
import { listed } from '../../model/text.ts';
import { volumesOf } from '../local-path/volumes.ts';
import { movedAddresses } from '../metallb/moved-addresses.ts';
import type { AddonInput } from '../named-addon.ts';
import { definitionOf } from '../named-addons.ts';
import { isSame, type KubeObject, titleOf } from '../objects.ts';
import type { AddonRecord } from '../records.ts';
import { isSpent, replacedIn } from './chart-hooks.ts';
import { readDeletedWith } from './deleted-with.ts';
import { goesWith, isForData, isKeptByHelm, lastingClaims } from './held-data.ts';
import { belongsTo, getObjects, isForeignRelease, liveObjects, releasedHooks, releasedObjects } from './live-objects.ts';
import type { Removal } from './steps.ts';

export interface RemovalPlan extends Removal {
  readonly destroys: readonly string[];
  readonly stays: readonly string[];
}

/** Without `deleteData`, data stay. Throws ADDON where they cannot. */
export async function planRemoval(input: AddonInput, record: AddonRecord, deleteData: boolean): Promise<RemovalPlan> {
  const { name, kind } = record;
  if (kind === 'chart' && (await isForeignRelease(input, record)))
    return {
      record,
      byHelm: false,
      objects: [],
      freed: [],
      destroys: [],
      stays: [`the Helm release ${name}, which someone else has installed since`],
    };
  // The user may have upgraded the release by hand, and Helm goes by its own copy.
  const known = kind === 'chart' ? await releasedObjects(input, record) : record.objects;
  const found = (
    await liveObjects(
      input,
      known.filter((object) => !isKeptByHelm(object)),
    )
  ).filter((object) => kind === 'chart' || belongsTo(record, object));
  const claims = (await Promise.all(found.map((object) => lastingClaims(input, object)))).flat();
  // Helm leaves the objects of hooks, except those that its removal runs.
  const hooks = kind === 'chart' ? await releasedHooks(input, record) : [];
  const hooked = (await liveObjects(input, hooks)).filter((object) => !found.some((other) => isSame(object, other)));
  const replaced = hooked.filter((object) => replacedIn(['delete'], hooks).some((hook) => isSame(hook, object)));
  const own = [...claims, ...replaced, ...found];
  const data = await goesWith(input, { deleted: own });
  const canStay = (object: KubeObject) => (kind === 'chart' ? claims.includes(object) : isForData(object));
  const lost = [...data].filter(([object]) => deleteData || !canStay(object)).map(([, held]) => held);
  if (lost.length > 0 && !deleteData) {
    throw new Failure('ADDON', `removing ${name} would delete data; nothing was changed`, {
      findings: lost,
      remedy: `to delete them: trivet addon remove ${name} --delete-data${kind === 'chart' ? '; to keep them, annotate them in the chart with helm.sh/resource-policy: keep, and run trivet up first' : ''}`,
    });
  }
  const plain = own.filter((object) => !data.has(object));
  const further =
    kind === 'named'
      ? ((await definitionOf({ name })?.destroys?.(input)) ?? [])
      : (await movedAddresses(input, { wanted: [], deleted: own })).destroys;
  const left = [...known.filter(isKeptByHelm), ...hooked.filter((object) => !replaced.includes(object) && !isSpent(object))];
  return {
    record,
    byHelm: kind === 'chart',
    objects: (deleteData ? own : plain).filter((object) => kind !== 'chart' || claims.includes(object)),
    interrupts: found.filter((object) => object.kind === 'Service').map((service) => `the clients of the ${titleOf(service)}, for good`),
    freed: deleteData && data.size > 0 ? await retainedWith(input, own) : [],
    destroys: [...(plain.length === 0 ? [] : [`of ${name}: ${listed(plain.toReversed().map(titleOf), 8)}`]), ...lost, ...further],
    stays: [...(deleteData ? [] : data.values()), ...left.map(titleOf)],
  };
}

/** The volumes of local-path whose claims go with these objects. */
async function retainedWith(input: AddonInput, deleted: readonly KubeObject[]): Promise<readonly KubeObject[]> {
  const all = [...deleted, ...deleted.flatMap(await readDeletedWith(input))];
  return volumesOf(all, await getObjects(input, ['persistentvolumes', '--show-managed-fields']), 'Retain');
}
