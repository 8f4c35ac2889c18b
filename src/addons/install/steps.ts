/** The steps that apply or remove an add-on. They run on one control-plane node. */

import { hash, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { kubectl } from '../../components/kubeadm/kubectl.ts';
import { shellProgram } from '../../components/shell-program.ts';
import { runsHere } from '../../local/platform.ts';
import { type Bundle, isHelm } from '../../model/bundle.ts';
import type { Effects } from '../../model/change.ts';
import { recordsOf } from '../../model/json.ts';
import { readyCondition } from '../../model/readiness.ts';
import { Secret } from '../../model/secret.ts';
import type { ClusterStep, CommandAction } from '../../model/step.ts';
import { findHelm } from '../helm.ts';
import { among, groupOf, isCustom, isDefinition, isWorkload, type KubeObject, referenceTo, titleOf } from '../objects.ts';
import type { Rendered } from '../open-addon.ts';
import { type AddonRecord, recordObject } from '../records.ts';
import { type Edited, isByHand } from './edits.ts';
import { isForData, isKeptByHelm } from './held-data.ts';
import type { Revoked } from './left-behind.ts';
import { objectsText } from './live-objects.ts';
import type { Stuck } from './stuck-pods.ts';

export interface Installation {
  readonly record: AddonRecord;
  readonly digest: string;
  readonly objects: readonly KubeObject[];
  readonly chart: Rendered['chart'];
  /** What changes. */
  readonly summary: string;
  readonly effects: Effects;
  /** What was added to these by hand is removed first. */
  readonly reverted: readonly Pick<Edited, 'live' | 'edits'>[];
  readonly former: AddonRecord | undefined;
  /** Those of its objects that exist. */
  readonly live: readonly KubeObject[];
  /** What Helm deletes for good. */
  readonly deleted: readonly KubeObject[];
  /** Deleted first: Jobs that run again, and what cannot be changed in place. */
  readonly repeated: readonly KubeObject[];
  readonly stuck: Stuck['pods'];
  readonly revoked: readonly Revoked[];
  /** Of a chart's folder crds: they are applied before Helm runs. */
  readonly definitions: readonly KubeObject[];
  readonly apis: Rendered['apis'];
  /** To become ready. */
  readonly seconds: number;
}

export interface Removal {
  readonly record: AddonRecord;
  readonly byHelm: boolean;
  readonly objects: readonly KubeObject[];
  /** Retained volumes that go with their claims. */
  readonly freed: readonly KubeObject[];
  /** As in Effects. */
  readonly interrupts?: readonly string[];
}

const helm = '/opt/trivet/bin/helm';

/** Without their pods, these make requests of others fail. */
export const isHook = ({ kind }: KubeObject): boolean => /^(APIService|(Mutating|Validating)WebhookConfiguration)$/.test(kind);
const isBase = (object: KubeObject): boolean => object.kind === 'Namespace' || isDefinition(object);
const isAwaited = (object: KubeObject): boolean =>
  isWorkload(object) || /^(v1 Pod|\S+ APIService)$/.test(`${object.apiVersion} ${object.kind}`);
const references = (objects: readonly KubeObject[]): string => objectsText(objects.map(referenceTo));

export function installSteps(installation: Installation): readonly ClusterStep[] {
  return [...installation.reverted.flatMap((one) => revertStep(installation.record.name, one)), installStep(installation)];
}

/** The patch fails if a value is no longer the one that the plan has shown. */
function revertStep(addon: string, { live, edits }: Pick<Edited, 'live' | 'edits'>): readonly ClusterStep[] {
  const added = edits.flatMap(({ added: path, from: value }) => (path === undefined ? [] : { path, value }));
  if (added.length === 0) return [];
  // A value that equals its default comes back at once, and would still count as an edit.
  const managers = recordsOf(live.metadata.managedFields).filter(({ manager }) => !isByHand(String(manager)));
  const patch = [
    ...added.map((one) => ({ op: 'test', ...one })),
    ...added.toReversed().map(({ path }) => ({ op: 'remove', path })),
    ...(added.length === edits.length ? [{ op: 'replace', path: '/metadata/managedFields', value: managers }] : []),
  ];
  const { name, namespace = 'default' } = live.metadata;
  const [type, marker] = [[live.kind, groupOf(live)].filter(Boolean).join('.'), `/run/trivet/reverted-${randomUUID()}`];
  const script = `${kubectl} -n "$1" patch "$2" "$3" --field-manager=trivet --type=json --patch-file /dev/stdin && touch ${marker}`;
  return [
    {
      id: `${addon}/${titleOf(live)}`,
      title: `remove what was added by hand to the ${titleOf(live)}`,
      action: {
        kind: 'command',
        argv: ['sh', '-c', script, 'revert', `${namespace}`, type, name],
        stdin: new Secret(JSON.stringify(patch)),
        check: ['test', '-e', marker],
        timeoutSeconds: 60,
        hint: 'it may have been edited again: trivet plan',
      },
    },
  ];
}

function installStep(installation: Installation): ClusterStep {
  const { record, digest, objects, chart, summary, effects, former, live, repeated, stuck, revoked, definitions, seconds } = installation;
  const { name, namespace } = record;
  // The digest would not tell a repeated application from the former one.
  const run = randomUUID();
  const ready = recordObject({ ...record, worked: true, applied: digest }, run);
  const holders = live.filter((object) => isForData(object) && !isKeptByHelm(object)).length;
  // What was broken before does not hold up a change, unless the last attempt has failed.
  const broken = former?.applied ? live.filter((object) => (readyCondition(object)?.status ?? 'True') !== 'True') : [];
  const placeOf = ({ metadata }: KubeObject) => `${metadata.namespace} ${metadata.name}`;
  const files = {
    pending: objectsText([recordObject(record, 'pending')]),
    ready: objectsText([ready]),
    ...(chart === undefined
      ? { first: objectsText(objects.filter(isBase)), second: objectsText(objects.filter((object) => !isBase(object))) }
      : { first: objectsText(definitions), 'chart.tgz': chart.archive, values: chart.values }),
    repeated: references(repeated),
    stuck: stuck.map(({ pod, set }) => `${placeOf(pod)} ${set.metadata.name}\n`).join(''),
    awaited: references(objects.filter(isAwaited)),
    custom: references(objects.filter((object) => isCustom(object) && !among(broken, object))),
    jobs: objects
      .flatMap((object) => (!chart && object.kind === 'Job' && groupOf(object) === 'batch' ? `${placeOf(object)}\n` : []))
      .join(''),
    revoked: revoked.flatMap(({ secret, keys }) => keys.map((key) => `${placeOf(secret)} ${key}\n`)).join(''),
    hooks: record.worked ? '' : references(objects.filter(isHook)),
  };
  return {
    id: name,
    title: `${former === undefined ? 'install' : 'update'} the add-on ${name} (${summary}), and wait until it is ready`,
    effects,
    action: {
      ...program('apply-addon', { name, namespace, seconds, holders, resumes: former && !former.applied ? 'yes' : '' }, files),
      check: ['sh', '-c', `${kubectl} -n kube-system get configmap ${ready.metadata.name} --show-labels | grep -qF ${run}`],
      timeoutSeconds: 3 * seconds + 180,
      hint: `correct the cause and run trivet up again, with a larger timeoutSeconds if it is only slow${files.custom && ', or with --workload-timeout 0 to wait for no custom resource'}; or: trivet addon remove ${name}`,
    },
  };
}

/** Custom resources go first, while their controller can still finalize them. */
export function removalStep({ record, byHelm, objects, freed, interrupts }: Removal): ClusterStep {
  const { name, namespace } = record;
  const isFirst = (object: KubeObject) => isHook(object) || isCustom(object);
  const files = {
    freed: references(freed),
    release: byHelm ? name : '',
    first: references(objects.filter(isFirst)),
    second: references(objects.filter((object) => !isFirst(object) && object.kind !== 'Namespace').toReversed()),
    namespaces: references(objects.filter(({ kind }) => kind === 'Namespace')),
  };
  return {
    id: name,
    title: `remove the add-on ${name}`,
    effects: { changes: [{ verb: 'remove', object: `the add-on ${name}`, hosts: [] }], interrupts },
    action: {
      ...program('remove-addon', { name, namespace }, files),
      check: ['sh', '-c', `left=$(${kubectl} -n kube-system get configmap trivet-addon-${name} --ignore-not-found) && [ -z "$left" ]`],
      timeoutSeconds: 420,
      hint: `a finalizer, or a pod that uses a volume, may hold an object back: kubectl describe shows it. Then: trivet addon remove ${name}`,
    },
  };
}

/** None if the operator's Helm is no program for the node, or only starts another one: the node needs its own then. */
export async function helmSteps(bundle: Bundle | undefined): Promise<readonly ClusterStep[]> {
  const file = bundle?.manifest.files.find(isHelm);
  if (bundle !== undefined && file === undefined && !runsHere(bundle.manifest.architecture)) return [];
  const source = bundle === undefined || file === undefined ? await findHelm(undefined) : join(bundle.directory, file.path);
  const content = await readFile(source);
  if (content.toString('latin1', 1, 4) !== 'ELF' || !content.includes('helm.sh/helm')) return [];
  const action = { kind: 'upload', source, path: helm, sha256: hash('sha256', content), bytes: content.length, mode: 0o755 } as const;
  return [{ id: 'upload.helm', title: `upload helm (${Math.round(content.length / 1e6)} MB)`, action }];
}

function program(
  name: string,
  parameters: Record<string, string | number>,
  files: Record<string, string | Buffer | undefined>,
): Pick<CommandAction, 'kind' | 'argv' | 'stdin' | 'once'> {
  const lines = Object.entries(files).map(([file, content = '']) => `${file} ${Buffer.from(content).toString('base64')}.\n`);
  const argv = ['sh', '-c', shellProgram(`addons/install/${name}.sh`, { ...parameters, helm }), name];
  return { kind: 'command', argv, stdin: new Secret(lines.join('')), once: true };
}
