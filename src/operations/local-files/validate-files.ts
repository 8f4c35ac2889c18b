/** Checks the files that a cluster file names. Needs no host, no password and no key. */

import { existsSync } from 'node:fs';
import * as z from 'zod';
import { findHelm } from '../../addons/helm.ts';
import { findSame, type KubeObject, titleOf } from '../../addons/objects.ts';
import { openAddon, unlistedImages } from '../../addons/open-addon.ts';
import type { Addon } from '../../model/addon.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { fieldsOf } from '../../model/json.ts';
import { plural } from '../../model/text.ts';
import { refuseOwnNamespace } from '../security/confine.ts';
import { listedAddons } from '../up/policies.ts';
import { openNamedBundle, readManifest } from './bind-cluster.ts';
import { readControlPlaneFiles } from './control-plane-files.ts';
import { readExtras } from './read-extras.ts';

export interface Validation {
  readonly objects: number;
  readonly warnings: readonly string[];
  /** What is not on this computer, and may be a secret that is kept elsewhere. */
  readonly unchecked: readonly string[];
}

/** Helm's words for a template that runs, and fails. */
const demandsValues = /execution error|executing "|specifications of the schema/;

/** Throws CLUSTER_FILE with all problems. */
export async function validateFiles(spec: ClusterSpec): Promise<Validation> {
  const [problems, warnings, unchecked]: readonly [string[], string[], string[]] = [[], [], []];
  const noting = (about: string) => (error: unknown) => {
    if (!(error instanceof Failure) || error.code === 'INTERNAL') throw error;
    problems.push([`${about}${error.message}`, ...error.findings, ...(error.remedy ? [`Remedy: ${error.remedy}`] : [])].join('\n  '));
  };
  const isHere = (path: string) => {
    if (!existsSync(path)) unchecked.push(`${path} is not on this computer`);
    return existsSync(path);
  };
  const addons = listedAddons(spec);
  const files = spec.kubernetes.files.filter(({ source }) => isHere(source));
  await Promise.all([
    readControlPlaneFiles({ ...spec, kubernetes: { ...spec.kubernetes, files } }).catch(noting('')),
    readExtras({ hooks: spec.hooks, fencing: spec.fencing, files: spec.files?.filter(({ source }) => isHere(source)) }).catch(noting('')),
    readManifest(spec).catch(noting('')),
  ]);
  await Promise.all(
    (spec.access ?? []).map((one) => (async () => refuseOwnNamespace({ ...spec, addons }, one))().catch(noting(`access of ${one.name}: `))),
  );
  // The bundle is opened only for its Helm.
  const helm = async () => findHelm(existsSync(spec.bundle ?? '') ? await openNamedBundle(spec, () => undefined) : undefined);
  const [owners, apis]: readonly [Map<KubeObject, string>, string[]] = [new Map(), []];
  for (const listed of addons) {
    const addon: Addon = { ...listed, valuesFiles: listed.valuesFiles?.filter(isHere) };
    const lacksValues = addon.valuesFiles?.length !== listed.valuesFiles?.length;
    const isExcused = (error: unknown) => lacksValues && demandsValues.test(messageOf(error));
    const about = `add-on ${addon.name}: `;
    const open = await openAddon(addon, helm).catch(noting(about));
    const rendered = await open
      ?.render(spec.kubernetes.version, apis)
      .catch((error: unknown) =>
        isExcused(error) ? void unchecked.push(`${about}without those values, ${messageOf(error)}`) : noting(about)(error),
      );
    if (rendered === undefined) continue;
    for (const object of rendered.objects) owners.set(object, addon.name);
    const known = [...owners.keys()];
    for (const object of rendered.objects) {
      const first = findSame(known, object) ?? object;
      if (first !== object && object.kind !== 'Namespace')
        problems.push(`${about}${titleOf(object)} is already defined by ${owners.get(first)}\n  Remedy: keep one of them`);
      for (const [key, text] of Object.entries(fieldsOf(object.kind === 'Secret' && object.data)))
        if (!z.base64().safeParse(String(text ?? '').replaceAll(/[\r\n]/g, '')).success)
          problems.push(`${about}data.${key} of ${titleOf(object)} is not base64\n  Remedy: put plain text under stringData`);
    }
    warnings.push(...unlistedImages(addon, rendered).map((line) => `${about}${line}`));
    apis.push(...rendered.apis);
  }
  if (problems.length === 0) return { objects: owners.size, warnings, unchecked };
  throw new Failure('CLUSTER_FILE', `the files of ${spec.name} have ${plural(problems.length, 'problem')}`, {
    findings: problems,
    remedy: 'fix the errors above and run the command again',
  });
}
