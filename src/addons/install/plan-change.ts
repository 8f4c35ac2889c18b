/** Plans the application of a new or changed add-on, and finds what would stop it. */

import { hash } from 'node:crypto';
import { hostListeners } from '../../components/host/listeners.ts';
import { type Addon, kindOf } from '../../model/addon.ts';
import { type Change, type Effects, joinEffects } from '../../model/change.ts';
import type { Problem } from '../../model/check.ts';
import { reachableHosts } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { quote } from '../../model/quote.ts';
import { listed, plural } from '../../model/text.ts';
import { abandonedData } from '../local-path/abandoned-data.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import { definitionOf } from '../named-addons.ts';
import { among, findSame, type KubeObject, ownerKey, referenceTo, titleOf } from '../objects.ts';
import { type OpenAddon, unlistedImages } from '../open-addon.ts';
import type { AddonRecord } from '../records.ts';
import { isChartHook, replacedIn } from './chart-hooks.ts';
import { deletedByHooks, goesWith, isKeptByHelm } from './held-data.ts';
import { bundledImages, imageProblems } from './image-problems.ts';
import { outdatedClasses, outdatedDefinitions, revokedKeys } from './left-behind.ts';
import { belongsTo, liveObjects, nextActions, releasedObjects, releasedValues, servedApis } from './live-objects.ts';
import { changed, changeOf, chartChanges, created, knownSecrets, manifestChanges, outdatedVariables } from './object-changes.ts';
import { ownerProblems, refusals } from './object-problems.ts';
import { findDrift, keepingReplicas, lostValues } from './plan-repair.ts';
import { type Installation, isHook } from './steps.ts';
import { findStuck } from './stuck-pods.ts';

export type PlanningInput = AddonInput & { readonly emit: Emit };

export interface InstallPlan {
  readonly installations: Installation[];
  readonly problems: Problem[];
  readonly destroys: string[];
  /** Changes by hand that stay. */
  readonly edits: Change[];
}

export interface Wanted {
  readonly addon: Addon;
  readonly former: AddonRecord | undefined;
  readonly open: OpenAddon;
  /** Also what was added to its objects by hand is taken back. */
  readonly reverts: boolean;
}

/** Adds it to `plan`, which has the earlier add-ons. Throws ADDON. */
export async function planChange(plan: InstallPlan, input: PlanningInput, { addon, former, open, reverts }: Wanted): Promise<void> {
  const { openBundle, kubernetes } = input.cluster;
  const { namespace, digest, render } = open;
  const [name, kind, inBundle] = [addon.name, kindOf(addon), bundledImages(openBundle)];
  if (former !== undefined && (former.kind !== kind || former.namespace !== namespace)) {
    throw new Failure(
      'ADDON',
      `it is installed (${former.kind}, in the namespace ${former.namespace}), and cannot change its kind or namespace`,
      {
        remedy: `give the new entry another name; or first: trivet addon remove ${name}`,
      },
    );
  }
  input.emit({ kind: 'progress', task: 'add-ons', message: `checking the add-on ${name}`, usualSeconds: 2 });
  const earlier = plan.installations.flatMap(({ objects }) => objects);
  const served = kind === 'chart' ? await servedApis(input) : [];
  const {
    images,
    chart,
    apis,
    objects: rendered,
  } = await render(kubernetes.version, [...served, ...plan.installations.flatMap((one) => one.apis)]);
  const wanted = kind === 'chart' ? rendered : asApplied(rendered, name, namespace);
  const owner = { name, kind, namespace };
  const before = kind === 'chart' ? await releasedObjects(input, owner) : (former?.objects ?? []);
  const gone = before.filter((object) => !among(wanted, object));
  const existing = await liveObjects(input, [...wanted, ...gone]);
  // Add-ons may share a namespace, which stays as its owner has made it.
  const foreign = [...existing.filter((object) => !belongsTo(owner, object)), ...earlier];
  const objects = wanted.filter((object) => kind === 'chart' || object.kind !== 'Namespace' || !among(foreign, object));
  const live = existing.filter((object) => among(objects, object));
  const replaced = chart === undefined ? [] : await replacedByHooks(input, owner, chart);
  const dropped = existing.filter(
    (object) => among(gone, object) && !among(replaced, object) && (kind === 'chart' || belongsTo(owner, object)),
  );
  const record: AddonRecord = {
    ...owner,
    objects: [...objects.map(recorded), ...dropped.map((object) => ({ ...referenceTo(object), dropped: true }))],
    bundled: [...new Set(images.map(({ image }) => image))].filter((image) => inBundle.has(image)),
    worked: former?.worked ?? live.some(isHook),
  };
  // A Job may have completed a webhook that the failed attempt has deleted.
  const lostHooks = former?.worked === false && objects.some(isHook);
  const jobs = live.filter(
    (object) => object.kind === 'Job' && (lostHooks || recordsOf(fieldsOf(object.status).conditions).some(({ type }) => type === 'Failed')),
  );
  const stuck = await findStuck(input, live, objects);
  const classes = kind === 'named' ? outdatedClasses(objects, live) : [];
  const repeated = [...new Set([...jobs, ...stuck.objects, ...classes])];
  const found = await Promise.all([
    ownerProblems(input, record, [
      ...live,
      ...dropped.filter((object) => !isKeptByHelm(object)),
      ...replaced.filter((object) => !isChartHook(object)),
    ]),
    abandonedData(input, name, objects),
    imageProblems(input, addon, images),
    unlistedImages(addon, { objects, images }).map((message) => addonProblem('warning', name, message, '')),
    kind === 'chart'
      ? []
      : refusals(
          input,
          name,
          objects.filter((object) => !among(repeated, object)),
          earlier.length > 0,
        ),
    former === undefined ? portProblems(input, addon) : [],
    definitionOf(addon)?.problems?.(addon, input) ?? [],
  ]);
  const twice = objects.filter((object) => among(earlier, object) || (object.kind !== 'Namespace' && findSame(objects, object) !== object));
  plan.problems.push(
    ...found.flat(),
    ...twice.map((object) => addonProblem('error', name, `${titleOf(object)} is defined twice`, 'keep one of them')),
  );
  const deleted = await noteDropped(plan, input, record, dropped);
  const lost = await deletedByHooks(input, replaced);
  plan.destroys.push(...lost.map((what) => `${what}: a hook of the chart of ${name} replaces it`));
  plan.destroys.push(...(await goesWith(input, { deleted: [], live, wanted: objects })).values());
  const revoked = revokedKeys(objects, before, live);
  plan.destroys.push(
    ...revoked.map(
      ({ secret, keys }) =>
        `${keys.join(', ')} in the ${titleOf(secret)}: the add-on ${name} no longer has that${chart ? ', unless its chart finds it by lookup' : ''}`,
    ),
  );
  const definitions = chart === undefined ? [] : await newDefinitions(plan, input, { addon, former }, chart);
  const summary = [
    former === undefined ? plural(objects.length, 'object') : changesSince(former, record, live, definitions),
    ...repeated.map((object) => `create ${object.kind} ${object.metadata.name} again`),
    ...stuck.pods.map(({ pod }) => `replace the pod ${pod.metadata.name}, which does not start, if it is outdated`),
  ].join('; ');
  const secrets = knownSecrets([...objects, ...live], open.values, chart && (await releasedValues(input, owner)));
  const applied = chart ? objects : objects.map((object) => keepingReplicas(object, findSame(live, object)));
  const staying = applied.filter((object) => !among(repeated, object));
  const isChanged = (object: KubeObject) => findSame(before, object)?.digest !== findSame(record.objects, object)?.digest;
  const { edited } = await findDrift(input, owner, chart ? before : objects, live);
  const added = edited.map((one) => ({ ...one, edits: one.edits.filter((edit) => edit.added) })).filter(({ edits }) => edits.length > 0);
  if (!reverts) plan.edits.push(...added.map((one) => changeOf(one.live, one.edits, secrets)));
  plan.destroys.push(...lostValues(edited));
  const other = (verb: Change['verb'], object: string): Effects => ({ changes: [{ verb, object, hosts: [] }] });
  const effects = joinEffects(
    other(former ? 'change' : 'create', `the add-on ${name}`),
    chart
      ? chartChanges({ objects: staying, live, secrets }, before, chart.again)
      : await manifestChanges(input, { objects: staying, live, secrets }, isChanged),
    ...(reverts ? added.map((one) => changed(one.live, one.edits, secrets)) : []),
    ...definitions.map((object) => other('change', titleOf(object))),
    ...[...repeated, ...deleted].map((object) => other('remove', titleOf(object))),
    ...repeated.map((object) => created(object, secrets)),
  );
  plan.problems.push(...outdatedVariables(live, effects).map((message) => addonProblem('warning', name, message, '')));
  plan.installations.push({
    record,
    digest,
    objects: applied,
    effects,
    reverted: reverts ? edited : [],
    chart,
    summary,
    former,
    live,
    deleted,
    repeated,
    stuck: stuck.pods,
    revoked,
    definitions,
    apis,
    seconds: addon.timeoutSeconds ?? 300,
  });
}

/** As the cluster has them. */
async function replacedByHooks(
  input: AddonInput,
  release: Pick<AddonRecord, 'name' | 'namespace'>,
  { hooks }: NonNullable<Installation['chart']>,
): Promise<readonly KubeObject[]> {
  const actions = await nextActions(input, release);
  return liveObjects(input, replacedIn(actions, await hooks(actions.includes('upgrade'))));
}

/** Returns those of the folder crds that trivet applies, and names the others. */
async function newDefinitions(
  plan: InstallPlan,
  input: AddonInput,
  { addon, former }: Pick<Wanted, 'addon' | 'former'>,
  { definitions, path }: NonNullable<Installation['chart']>,
): Promise<readonly KubeObject[]> {
  return outdatedDefinitions(definitions, await liveObjects(input, definitions)).flatMap(({ definition, lacks, isSafe }) => {
    if (isSafe && former !== undefined) return [definition];
    const command = `${quote(['helm', 'show', 'crds', path])} | kubectl apply --server-side --force-conflicts -f -`;
    const message = `the definition ${definition.metadata.name} lacks ${listed(lacks, 3)}, so Kubernetes drops that from objects. It stays, as others may need it as it is; to replace it, first: ${command}`;
    plan.problems.push(addonProblem('warning', addon.name, message, ''));
    return [];
  });
}

/** The objects of a named add-on or of manifests, with their namespace and their owner. */
export function asApplied(objects: readonly KubeObject[], addon: string, namespace: string): readonly KubeObject[] {
  const own = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
  const all = /^(default|kube-(system|public))$/.test(namespace) || among(objects, own) ? objects : [own, ...objects];
  return all.map((object) => marked(object, addon));
}

/** Also drops what kubectl get has added to an exported object. */
function marked(object: KubeObject, addon: string): KubeObject {
  const { resourceVersion: _, uid: __, managedFields: ___, ...metadata } = object.metadata;
  return { ...object, metadata: { ...metadata, annotations: { ...metadata.annotations, [ownerKey]: addon } } };
}

/** Short enough to tell nothing about a password. */
function recorded(object: KubeObject): KubeObject {
  return { ...referenceTo(object), digest: hash('sha256', JSON.stringify(object)).slice(0, object.kind === 'Secret' ? 2 : 8) };
}

function changesSince(
  former: AddonRecord,
  { objects }: AddonRecord,
  live: readonly KubeObject[],
  definitions: readonly KubeObject[],
): string {
  const changes = objects.flatMap((object) => {
    if (object.dropped) return [];
    const title = `${object.kind} ${object.metadata.name}`;
    if (!among(live, object)) return [`create ${title}`];
    return findSame(former.objects, object)?.digest === object.digest ? [] : [`change ${title}`];
  });
  return (
    listed([...definitions.map(({ metadata }) => `extend the definition ${metadata.name}`), ...changes], 6) || 'apply its objects again'
  );
}

/** Helm deletes what a chart no longer has; trivet does not. Returns what is deleted. */
async function noteDropped(
  plan: InstallPlan,
  input: AddonInput,
  { name, kind }: AddonRecord,
  dropped: readonly KubeObject[],
): Promise<readonly KubeObject[]> {
  const deleted = kind === 'chart' ? dropped.filter((object) => !isKeptByHelm(object)) : [];
  const data = await goesWith(input, { deleted });
  for (const object of dropped) {
    const stays = `${titleOf(object)} is no longer in its files, and stays until you delete it with kubectl`;
    if (kind !== 'chart' || isKeptByHelm(object)) plan.problems.push(addonProblem('warning', name, stays, ''));
    else plan.destroys.push(`${data.get(object) ?? titleOf(object)}: the chart of ${name} no longer has it`);
  }
  return deleted;
}

/** An interrupted run may have started the nginx of monitoring. */
async function portProblems({ cluster, read }: AddonInput, addon: Addon): Promise<readonly Problem[]> {
  const ports = definitionOf(addon)?.ports;
  if (ports === undefined) return [];
  const each = reachableHosts(cluster, cluster.hosts).map(async (host) =>
    (await read(host, hostListeners(ports)))
      .filter(({ process }) => process !== 'nginx')
      .map(({ port, process = 'another program' }) => ({
        ...addonProblem('error', addon.name, `it needs port ${port}, which ${process} uses`, 'stop that program, or give it another port'),
        host: host.name,
      })),
  );
  return (await Promise.all(each)).flat();
}
