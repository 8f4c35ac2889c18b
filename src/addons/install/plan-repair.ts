/** Compares an add-on with what runs. Missing objects are created again; edits by hand stay, unless the operator takes them back. */

import { differences } from '../../components/differences.ts';
import { fieldChange } from '../../components/field-change.ts';
import { type Change, joinEffects } from '../../model/change.ts';
import type { Problem } from '../../model/check.ts';
import { isObject } from '../../model/json.ts';
import { listed } from '../../model/text.ts';
import { abandonedData } from '../local-path/abandoned-data.ts';
import type { AddonInput } from '../named-addon.ts';
import { among, findSame, groupOf, type KubeObject, titleOf } from '../objects.ts';
import type { AddonRecord } from '../records.ts';
import { type Edit, type Edited, editsOf } from './edits.ts';
import { tryToApply } from './live-objects.ts';
import { changed, changeOf, created } from './object-changes.ts';
import { refusals } from './object-problems.ts';
import type { Installation } from './steps.ts';

/** By hand. A Job may be deleted once it has run, and must not run again for that. */
export async function findDrift(
  input: AddonInput,
  { kind }: Pick<AddonRecord, 'kind'>,
  objects: readonly KubeObject[],
  present: readonly KubeObject[],
): Promise<{ readonly missing: readonly KubeObject[]; readonly edited: readonly Edited[] }> {
  const lasting = objects.filter((object) => object.kind !== 'Job' || groupOf(object) !== 'batch');
  const found = lasting.flatMap((object) => {
    const live = findSame(present, object);
    return live ? { object, live, edits: editsOf(object, live).filter(({ by }) => by === 'hand') } : [];
  });
  // Helm sends fields that the API does not know. They are missing too, but nobody has removed them.
  const isRemoval = ({ from }: Edit) => from === undefined;
  const doubtful = kind === 'chart' ? found.filter(({ edits }) => edits.some(isRemoval)).map(({ object }) => object) : [];
  const { stderr = '' } = doubtful.length === 0 ? {} : await tryToApply(input, doubtful, 'name');
  const hasUnknown = ({ kind: own, metadata }: KubeObject) =>
    stderr.split('\n').some((line) => line.includes(`/${metadata.name}; `) && line.includes(`Kind=${own})`));
  const edited = found.map((one) => ({ ...one, edits: one.edits.filter((edit) => !isRemoval(edit) || !hasUnknown(one.object)) }));
  return { missing: lasting.filter((object) => !among(present, object)), edited: edited.filter(({ edits }) => edits.length > 0) };
}

/** After helm upgrade or helm rollback by hand. */
export function editedValues(
  { name, namespace }: AddonRecord,
  released: unknown,
  wanted: unknown,
  secrets: readonly string[],
): readonly Change[] {
  const found = isObject(released) && isObject(wanted) ? differences(released, wanted, ['values']) : [];
  const fields = found.map((one) => fieldChange(one, { values: secrets }));
  return fields.length === 0 ? [] : [{ verb: 'change', object: `Helm release ${namespace}/${name}`, fields }];
}

export interface Repair {
  readonly installation?: Installation;
  readonly problems: readonly Problem[];
  readonly destroys: readonly string[];
  /** What is left as it is. */
  readonly edits: readonly Change[];
}

interface Installed {
  readonly record: AddonRecord;
  /** As they were applied. */
  readonly objects: readonly KubeObject[];
  readonly live: readonly KubeObject[];
  readonly secrets: readonly string[];
  readonly reverts: boolean;
  readonly seconds: number;
}

export async function planRepair(input: AddonInput, { record, objects: all, live, secrets, reverts, seconds }: Installed): Promise<Repair> {
  const { missing, edited } = await findDrift(input, record, all, live);
  const undone = reverts ? edited : [];
  const edits = reverts ? [] : edited.map((one) => changeOf(one.live, one.edits, secrets));
  const objects = [...missing, ...undone.map((one) => keepingReplicas(one.object, one.live))].map((object) =>
    record.kind === 'chart' ? ofRelease(object, record) : object,
  );
  if (objects.length === 0) return { problems: [], destroys: [], edits };
  const problems = (await Promise.all([abandonedData(input, record.name, missing), refusals(input, record.name, objects, false)])).flat();
  const summary = [
    ...missing.map(({ kind, metadata }) => `create the missing ${kind} ${metadata.name}`),
    ...undone.map(({ object }) => `take back the edits of ${object.kind} ${object.metadata.name}`),
  ];
  const installation: Installation = {
    ...{ record, former: record, digest: record.applied ?? '', objects, live, seconds, reverted: undone, chart: undefined },
    ...{ deleted: [], repeated: [], stuck: [], revoked: [], definitions: [], apis: [] },
    summary: listed(summary, 6),
    effects: joinEffects(...missing.map((one) => created(one, secrets)), ...undone.map((one) => changed(one.live, one.edits, secrets))),
  };
  return { installation, problems, destroys: lostValues(undone), edits };
}

export function lostValues(edited: readonly Edited[]): readonly string[] {
  const secrets = edited.filter(({ live, edits }) => live.kind === 'Secret' && edits.some(({ path, from }) => path[0] === 'data' && from));
  return secrets.map(({ live }) => `the values that were set by hand in the ${titleOf(live)}`);
}

/** Applied with the number of its manifest, a workload would lose the replicas that an autoscaler has added. */
export function keepingReplicas(object: KubeObject, live: KubeObject | undefined): KubeObject {
  const isScaled = live && editsOf(object, live).some(({ path, by }) => by === 'controller' && path.join() === 'spec,replicas');
  if (!isScaled || !isObject(object.spec)) return object;
  const { replicas: _, ...spec } = object.spec;
  return { ...object, spec };
}

/** Helm adds these marks when it applies an object. */
function ofRelease(object: KubeObject, { name, namespace }: AddonRecord): KubeObject {
  const { labels, annotations } = object.metadata;
  const marks = { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace };
  const own = { labels: { ...labels, 'app.kubernetes.io/managed-by': 'Helm' }, annotations: { ...annotations, ...marks } };
  return { ...object, metadata: { ...object.metadata, ...own } };
}
