/** What a bundle has for add-ons: an archive for each of their images, and Helm. */

import { existsSync } from 'node:fs';
import { findHelm, runnable } from '../addons/helm.ts';
import { definitionOf, olderImages } from '../addons/named-addons.ts';
import { networkPolicy } from '../addons/network-policy/network-policy.ts';
import { openAddon, unlistedImages } from '../addons/open-addon.ts';
import { runsHere } from '../local/platform.ts';
import { type Addon, fullImageName, imagePattern } from '../model/addon.ts';
import { type Architecture, type BundleFile, isHelm } from '../model/bundle.ts';
import { Failure, messageOf } from '../model/failure.ts';
import { builtImage, goProgram } from './addon-programs.ts';
import type { BuildContext } from './build-context.ts';
import { hostArchitecture } from './bundle-paths.ts';
import { sha256 } from './hash-file.ts';
import { copiedFile } from './official/official-files.ts';
import { lacksArchitecture } from './official/official-image.ts';
import { officialProgram, type Release } from './official/official-programs.ts';
import { archivedImages, type ImageOrigin, registryImage } from './official/other-images.ts';
import type { Sources } from './official/sources.ts';
import { imageFile, type SourceFile, sourceFile } from './source-file.ts';

export const helmVersion = 'v4.3.2';

export interface AddonContents extends Pick<ImageOrigin, 'registries'> {
  readonly addons: readonly Addon[];
  /** Names of images, and paths of archives. */
  readonly images: readonly string[];
  /** Also without a chart. */
  readonly helm: boolean;
}

/** Without the images that every bundle has, whose names begin with `addon--`. */
export function isOfAddons(file: BundleFile): boolean {
  return isHelm(file) || /(^|\/)images\/(.*\/)?addon-[^-]/.test(file.path);
}

interface Base {
  /** undefined: the bundle is compiled, and so are named add-ons. */
  readonly sources: Sources | undefined;
  readonly kubernetesVersion: string;
  readonly architecture: Architecture;
  /** The bundle has another architecture too, for which alone an image may exist. */
  readonly mixed: boolean;
  readonly files: readonly SourceFile[];
  /** Every bundle gets these files anew. Those of add-ons are carried over from the bundle that is replaced. */
  readonly byDefault?: true;
}

/** Returns the files of the base, and those that it lacks. An image in an archive replaces one of the same name. */
export async function withAddonFiles(
  context: BuildContext,
  { sources, kubernetesVersion, architecture, mixed, files: given, byDefault }: Base,
  contents: AddonContents,
): Promise<readonly SourceFile[]> {
  const unlessLacking = (error: unknown): readonly never[] => {
    if (!mixed || !lacksArchitecture(error)) throw error;
    context.emit({ kind: 'warning', message: `left out for ${architecture}: ${messageOf(error)}` });
    return [];
  };
  const files = new Map(given.map((one) => [one.file.path, one]));
  const add = (one: SourceFile) => files.set(one.file.path, one);
  const archives = contents.images.filter((one) => existsSync(one) || !imagePattern.test(one) || /\.(tar|tgz|gz)$|^\./.test(one));
  for (const path of archives)
    for (const image of await archivedImages(context, path, architecture).catch(unlessLacking))
      add(await copiedFile(context, architecture, fileName(image.reference), [image]));
  const needsHelm = contents.helm || contents.addons.some(({ chart }) => chart !== undefined);
  const helm = given.find(({ file }) => isHelm(file)) ?? (needsHelm ? await helmFile(context, sources, architecture) : undefined);
  if (helm !== undefined) add(helm);
  const wanted = contents.images.filter((one) => !archives.includes(one)).map(fullImageName);
  const apis: string[] = [];
  for (const addon of contents.addons) {
    const { render } = await openAddon(addon, async () =>
      process.platform === 'linux'
        ? runnable((helm !== undefined && runsHere(architecture) ? helm : await helmFile(context, sources, hostArchitecture())).source)
        : findHelm(undefined),
    );
    const rendered = await render(kubernetesVersion, apis);
    for (const text of unlistedImages(addon, rendered)) context.emit({ kind: 'warning', message: `${addon.name}: ${text}` });
    apis.push(...rendered.apis);
    const has = (image: string) => wanted.includes(image) || [...files.values()].some(({ file }) => file.images?.includes(image));
    const older = sources === undefined ? olderImages(addon, (image) => !has(image)) : [];
    for (const one of older) context.emit({ kind: 'warning', message: `${addon.name}: ${one.warning}` });
    wanted.push(...rendered.images.map(({ image }) => older.find(({ newest }) => newest === image)?.reference ?? image));
  }
  const named = contents.addons.flatMap((addon) => Object.values(definitionOf(addon)?.images ?? {})).map((one) => one.older ?? one);
  for (const reference of wanted) {
    if (!imagePattern.test(reference))
      throw new Failure('ADDON', `${JSON.stringify(reference)} is not the name of an image`, {
        remedy: 'correct it in the files of its add-on',
      });
    if ([...files.values()].some(({ file }) => file.images?.includes(reference))) continue;
    const recipe = sources === undefined ? named.find((one) => one.reference === reference)?.source : undefined;
    const name = fileName(reference, byDefault ? 'addon-' : 'addon');
    if (recipe !== undefined) add(await imageFile(context, architecture, name, [await builtImage(context, reference, recipe)]));
    else
      await registryImage(context, reference, { ...contents, sources, architecture, byDefault }).then(
        async (image) => add(await copiedFile(context, architecture, name, [image])),
        unlessLacking,
      );
  }
  return [...files.values()];
}

/** Adds the images of what `up` installs by default. A bundle without them still makes a cluster. */
export async function withDefaultFiles(context: BuildContext, base: Base, contents?: AddonContents): Promise<readonly SourceFile[]> {
  const { name } = networkPolicy;
  const defaults = { addons: [{ name }], images: [], helm: false, registries: contents?.registries ?? [] };
  return withAddonFiles(context, { ...base, byDefault: true }, defaults).catch((error: unknown) => {
    if (!(error instanceof Failure) || !/^(BUNDLE_BUILD|TOOL_MISSING)$/.test(error.code)) throw error;
    const message = `clusters from this bundle will not enforce NetworkPolicies: ${error.message}; to try again: trivet bundle create --addon ${name}`;
    context.emit({ kind: 'warning', message });
    return base.files;
  });
}

function fileName(reference: string, prefix: string = 'addon'): string {
  return `${prefix}-${reference
    .replace(/.*\//, '')
    .replace(/[:@].*/, '')
    .slice(0, 40)}-${sha256(reference).slice(0, 8)}`;
}

export function helmRelease(architecture: Architecture): Release {
  const path = `get.helm.sh/helm-${helmVersion}-linux-${architecture}.tar.gz`;
  return { name: 'helm', path, checksum: `${path}.sha256sum`, programs: [`linux-${architecture}/helm`] };
}

async function helmFile(context: BuildContext, sources: Sources | undefined, architecture: Architecture): Promise<SourceFile> {
  const part = await (sources === undefined
    ? goProgram(context, `helm.sh/helm/v4/cmd/helm@${helmVersion}`, ` -X helm.sh/helm/v4/internal/version.version=${helmVersion}`)
    : officialProgram(context, sources, helmRelease(architecture)));
  return sourceFile(part, 'helm', { part: 'binary', path: 'binaries/helm', names: [] });
}
