/** Asks the cluster about the objects of an add-on, with kubectl, which knows the URL of every kind. */

import { hash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { kubectlArgv } from '../../components/kubeadm/kubectl.ts';
import type { RunResult } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { Secret } from '../../model/secret.ts';
import type { AddonInput } from '../named-addon.ts';
import { type KubeObject, ownerKey, readObjects, referenceTo } from '../objects.ts';
import type { AddonRecord } from '../records.ts';
import { type HelmAction, hooksIn } from './chart-hooks.ts';

/** In a new cluster, every answer is empty. */
export async function askKubectl(
  { master, read, direct }: AddonInput,
  args: readonly string[],
  objects: readonly KubeObject[] = [],
): Promise<RunResult> {
  if (master === undefined) return { code: 0, stdout: '', stderr: '' };
  const stdin = objectsText(objects);
  const name = `kubectl ${args.join(' ')} ${hash('sha256', stdin)}`;
  return read(master, {
    name,
    argv: [...kubectlArgv, ...args, ...(direct ? [`--server=https://${master.internalAddress}:6443`, '--tls-server-name=kubernetes'] : [])],
    stdin: new Secret(stdin),
    secret: true,
    timeoutSeconds: 180,
    parse: (result) => result,
  });
}

/** One after another: in a List, one unknown kind would hide the others. */
export function objectsText(objects: readonly KubeObject[]): string {
  return objects.map((object) => `${JSON.stringify(object)}\n`).join('');
}

/** `args`: of kubectl get. A kind that the cluster lacks has no objects. Throws KUBERNETES for any other error. */
export async function getObjects(
  input: AddonInput,
  args: readonly string[],
  objects?: readonly KubeObject[],
): Promise<readonly KubeObject[]> {
  const { code, stdout, stderr } = await askKubectl(input, ['get', '--ignore-not-found', '-o', 'json', ...args], objects);
  const [error] = stderr.split('\n').filter((line) => !/no matches for kind|ensure CRDs are|^Warning|^[EW]\d{4} |^$/.test(line));
  if (code !== 0 && (error !== undefined || stderr === ''))
    throw new Failure('KUBERNETES', `the objects of an add-on cannot be read: ${error ?? `exit status ${code}`}`, {
      remedy: 'trivet status',
    });
  return objectsOfAnswer(stdout);
}

function objectsOfAnswer(stdout: string): readonly KubeObject[] {
  if (stdout.trim() === '') return [];
  const answer = JSON.parse(stdout);
  return answer.kind === 'List' ? answer.items : [answer];
}

/** A dry run of what apply-addon.sh does. `format`: of kubectl. */
export function tryToApply(input: AddonInput, objects: readonly KubeObject[], format: string): Promise<RunResult> {
  const args = ['apply', '--server-side', '--force-conflicts', '--field-manager=trivet', '--dry-run=server', '-o', format, '-f', '-'];
  return askKubectl(input, args, objects);
}

/** As the cluster would have them. None if it refuses one. */
export async function onceApplied(input: AddonInput, objects: readonly KubeObject[]): Promise<readonly KubeObject[]> {
  const { code, stdout = '' } = objects.length === 0 ? { code: 1 } : await tryToApply(input, objects, 'json');
  return code === 0 ? objectsOfAnswer(stdout) : [];
}

/** Those that exist, as the cluster has them. */
export async function liveObjects(input: AddonInput, objects: readonly KubeObject[]): Promise<readonly KubeObject[]> {
  return objects.length === 0 ? [] : getObjects(input, ['--show-managed-fields', '-f', '-'], objects.map(referenceTo));
}

/** As a chart sees them: GROUP/VERSION, and GROUP/VERSION/KIND. */
export async function servedApis(input: AddonInput): Promise<readonly string[]> {
  const [versions, kinds] = await Promise.all([askKubectl(input, ['api-versions']), askKubectl(input, ['api-resources', '--no-headers'])]);
  const withKinds = [...kinds.stdout.matchAll(/(\S+) +(?:true|false) +(\w+)$/gm)].map(([, version, kind]) => `${version}/${kind}`);
  return [...versions.stdout.split('\n').filter(Boolean), ...withKinds];
}

export function belongsTo({ name, kind, namespace }: Pick<AddonRecord, 'name' | 'kind' | 'namespace'>, live: KubeObject): boolean {
  const marks = live.metadata.annotations ?? {};
  if (kind !== 'chart') return marks[ownerKey] === name;
  return marks['meta.helm.sh/release-name'] === name && marks['meta.helm.sh/release-namespace'] === namespace;
}

type Release = Pick<AddonRecord, 'name' | 'namespace'>;

function revisionsOf(input: AddonInput, { name, namespace }: Release): Promise<readonly KubeObject[]> {
  return getObjects(input, ['secrets', '-n', namespace, '-l', `owner=helm,name=${name},status!=superseded`]);
}

/** Whether Helm has a release of this name that is somebody else's. Helm passes the labels of a revision on to the next. */
export async function isForeignRelease(input: AddonInput, release: Release): Promise<boolean> {
  const revisions = await revisionsOf(input, release);
  return revisions.length > 0 && revisions.every(({ metadata }) => metadata.labels?.[ownerKey] !== release.name);
}

/** What `helm upgrade --install` does next. After an interrupted installation, that depends on what Helm has recorded. */
export async function nextActions(input: AddonInput, release: Release): Promise<readonly HelmAction[]> {
  const states = (await revisionsOf(input, release)).map(({ metadata }) => metadata.labels?.status);
  return states.length === 0 ? ['install'] : states.includes('deployed') ? ['upgrade'] : ['install', 'upgrade'];
}

/** What Helm counts to a release: the objects of its deployed revision, and of failed ones since. */
export function releasedObjects(input: AddonInput, release: Release): Promise<readonly KubeObject[]> {
  return inRevisions(input, release, ({ manifest = '' }) =>
    readObjects(String(manifest), `the release ${release.name}`, release.namespace),
  );
}

export function releasedHooks(input: AddonInput, release: Release): Promise<readonly KubeObject[]> {
  return inRevisions(input, release, ({ hooks }) =>
    recordsOf(hooks).flatMap(({ manifest }) => hooksIn(String(manifest), release.namespace)),
  );
}

async function inRevisions(
  input: AddonInput,
  release: Release,
  objectsOf: (revision: Readonly<Record<string, unknown>>) => readonly KubeObject[],
): Promise<readonly KubeObject[]> {
  const objects = (await latestRevisions(input, release)).flatMap(objectsOf);
  return [...new Map(objects.map((object) => [JSON.stringify(referenceTo(object)), object])).values()];
}

/** The values of the release. undefined: Helm has none. */
export async function releasedValues(input: AddonInput, release: Release): Promise<Readonly<Record<string, unknown>> | undefined> {
  const newest = (await latestRevisions(input, release)).at(-1);
  return newest && fieldsOf(newest.config);
}

/** From the deployed one on. */
async function latestRevisions(input: AddonInput, release: Release): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const number = ({ metadata }: KubeObject) => Number(metadata.labels?.version);
  const all = (await revisionsOf(input, release)).toSorted((one, other) => number(one) - number(other));
  const deployed = all.findLastIndex(({ metadata }) => metadata.labels?.status === 'deployed');
  return all
    .slice(Math.max(0, deployed))
    .map(({ data }) => JSON.parse(gunzipSync(Buffer.from(atob(String(fieldsOf(data).release)), 'base64')).toString()));
}
