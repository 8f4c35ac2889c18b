/** Checks that the objects of an add-on are nobody else's, and that the cluster would accept them. */

import type { Problem } from '../../model/check.ts';
import { quote } from '../../model/quote.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import { definedApis, groupOf, type KubeObject, ownerKey, titleOf } from '../objects.ts';
import type { AddonRecord } from '../records.ts';
import { belongsTo, isForeignRelease, tryToApply } from './live-objects.ts';

export async function ownerProblems(input: AddonInput, record: AddonRecord, live: readonly KubeObject[]): Promise<readonly Problem[]> {
  const { name, kind, namespace } = record;
  if (kind === 'chart' && (await isForeignRelease(input, record))) {
    const remedy = `choose another name; or hand it over: kubectl -n ${namespace} label secret -l owner=helm,name=${name} ${ownerKey}=${name}`;
    return [addonProblem('error', name, `Helm has a release ${namespace}/${name} that trivet did not install`, remedy)];
  }
  return live
    .filter((object) => !belongsTo(record, object))
    .map((object) => {
      const { annotations, namespace: place, name: own } = object.metadata;
      const [addon, release] = [annotations?.[ownerKey], annotations?.['meta.helm.sh/release-name']];
      const owner = addon ? `the add-on ${addon}` : release ? `the Helm release ${release}` : 'someone else';
      const type = [object.kind.toLowerCase(), groupOf(object)].filter(Boolean).join('.');
      const mark = (verb: string, ...marks: readonly string[]): string =>
        quote(['kubectl', ...(place ? ['-n', place] : []), verb, '--overwrite', type, own, ...marks]);
      const forHelm = mark('annotate', `meta.helm.sh/release-name=${name}`, `meta.helm.sh/release-namespace=${namespace}`);
      // Never its deletion: any object may own data.
      const remedy =
        kind === 'chart'
          ? `change the values of the chart, or let Helm adopt it: ${forHelm} && ${mark('label', 'app.kubernetes.io/managed-by=Helm')}`
          : `leave it out of the add-on, or hand it over: ${mark('annotate', `${ownerKey}=${name}`)}`;
      return addonProblem('error', name, `${titleOf(object)} exists, and belongs to ${owner}`, remedy);
    });
}

/**
 * A dry run. It cannot try objects whose namespace or kind is still to come. `follows`: an earlier add-on of this run may define further
 * kinds when it starts.
 */
export async function refusals(
  input: AddonInput,
  name: string,
  objects: readonly KubeObject[],
  follows: boolean,
): Promise<readonly Problem[]> {
  const { stderr } = await tryToApply(input, objects, 'name');
  const defined = definedApis(objects);
  return stderr.split(/\n(?![* ])/).flatMap((line) => {
    const [, kind, version = ''] = /no matches for kind "(\w+)" in version "([^"]+)"/.exec(line) ?? [];
    if (kind !== undefined) {
      if (defined.includes(`${version}/${kind}`) || (follows && version.includes('.'))) return [];
      const remedy = 'correct apiVersion or kind (kubectl api-resources), or list the add-on that defines it before this one';
      return [addonProblem('error', name, `the cluster has no kind ${kind} in ${version}`, remedy)];
    }
    const absent = /namespaces "([^"]+)" not found/.exec(line)?.[1];
    if (absent !== undefined && !follows && !objects.some((one) => one.kind === 'Namespace' && one.metadata.name === absent))
      return [addonProblem('error', name, `there is no namespace ${absent}`, 'define it in the manifests, or name it as namespace')];
    if (!/is invalid|typed patch object|denied (the )?request|too large|illegal base64/.test(line)) return [];
    // The value may be a password.
    const reason = line.replaceAll(/^Error from server[^:]*: |, got &.*/g, '').replaceAll(/\s+/g, ' ');
    return [addonProblem('error', name, `the cluster refuses an object: ${reason.slice(0, 400)}`, 'correct its manifest')];
  });
}
