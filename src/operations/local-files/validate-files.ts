/** Checks the files that a cluster file names. Needs no host, no password and no key. */

import { existsSync } from 'node:fs';
import { findHelm } from '../../addons/helm.ts';
import { findSame, type KubeObject, titleOf } from '../../addons/objects.ts';
import { openAddon, unlistedImages } from '../../addons/open-addon.ts';
import type { Addon } from '../../model/addon.ts';
import type { ClusterSpec } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { plural } from '../../model/text.ts';
import { listedAddons } from '../up/policies.ts';
import { readManifest } from './bind-cluster.ts';
import { readControlPlaneFiles } from './control-plane-files.ts';
import { readExtras } from './read-extras.ts';

export interface Validation {
  readonly objects: number;
  readonly warnings: readonly string[];
  /** What is not on this computer, and may be a secret that is kept elsewhere. */
  readonly unchecked: readonly string[];
}

/** Throws CLUSTER_FILE with all problems. */
export async function validateFiles(spec: ClusterSpec): Promise<Validation> {
  const [problems, warnings, unchecked]: readonly [string[], string[], string[]] = [[], [], []];
  const noting =
    (about: string, lines = problems) =>
    (error: unknown) => {
      if (!(error instanceof Failure) || error.code === 'INTERNAL') throw error;
      lines.push([`${about}${error.message}`, ...error.findings, ...(error.remedy ? [`Remedy: ${error.remedy}`] : [])].join('\n  '));
    };
  const isHere = (path: string) => {
    if (!existsSync(path)) unchecked.push(`${path} is not on this computer`);
    return existsSync(path);
  };
  const files = spec.kubernetes.files.filter(({ source }) => isHere(source));
  await Promise.all([
    readControlPlaneFiles({ ...spec, kubernetes: { ...spec.kubernetes, files } }).catch(noting('')),
    readExtras({ hooks: spec.hooks, files: spec.files?.filter(({ source }) => isHere(source)) }).catch(noting('')),
    readManifest(spec).catch(noting('')),
  ]);
  const helm = async () => findHelm(await bundleHere(spec));
  const [all, apis]: readonly [KubeObject[], string[]] = [[], []];
  for (const listed of listedAddons(spec)) {
    const addon: Addon = { ...listed, valuesFiles: listed.valuesFiles?.filter(isHere) };
    // It may demand the values that are missing.
    const lacksValues = addon.valuesFiles?.length !== listed.valuesFiles?.length;
    const about = `add-on ${addon.name}: `;
    const open = await openAddon(addon, helm).catch(noting(about));
    const rendered = await open?.render(spec.kubernetes.version, apis).catch(noting(about, lacksValues ? unchecked : problems));
    if (rendered === undefined) continue;
    const known = [...all, ...rendered.objects];
    const twice = rendered.objects.filter((object) => object.kind !== 'Namespace' && findSame(known, object) !== object);
    problems.push(...twice.map((object) => `${about}${titleOf(object)} is defined twice\n  Remedy: keep one of them`));
    warnings.push(...unlistedImages(addon, rendered).map((line) => `${about}${line}`));
    all.push(...rendered.objects);
    apis.push(...rendered.apis);
  }
  if (problems.length === 0) return { objects: all.length, warnings, unchecked };
  throw new Failure('CLUSTER_FILE', `the files of ${spec.name} have ${plural(problems.length, 'problem')}`, {
    findings: problems,
    remedy: 'fix the errors above and run the command again',
  });
}

/** Only for its Helm. */
async function bundleHere({ bundle, bundleTrust: trust, kubernetes: { version } }: ClusterSpec) {
  if (bundle === undefined || !existsSync(bundle)) return undefined;
  return (await import('../../bundle/open-bundle.ts')).openBundle(bundle, { emit: () => undefined, version, trust });
}
