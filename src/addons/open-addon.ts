/** An entry of spec.addons → a digest of all that defines it, and its objects. Only a changed chart is rendered. */

import { hash } from 'node:crypto';
import { relative } from 'node:path';
import * as z from 'zod';
import { secretsIn } from '../components/field-change.ts';
import { hostScript } from '../local/host-script.ts';
import { type Addon, fullImageName } from '../model/addon.ts';
import { Failure } from '../model/failure.ts';
import { fieldsOf } from '../model/json.ts';
import { readFiles, readValues, textOf } from './addon-files.ts';
import { type FindHelm, localChart, packedChart, runHelm } from './helm.ts';
import { hooksIn } from './install/chart-hooks.ts';
import type { NamedAddon } from './named-addon.ts';
import { definitionOf } from './named-addons.ts';
import {
  definedApis,
  imagesIn,
  isDefinition,
  type KubeObject,
  mentionedImages,
  objectsIn,
  readDocuments,
  readObjects,
  type UsedImage,
} from './objects.ts';

export interface OpenAddon {
  readonly namespace: string;
  /** The same on every computer that has the same files. */
  readonly digest: string;
  /** Of a chart. */
  readonly values?: Readonly<Record<string, unknown>> | undefined;
  /** `apis`: GROUP/VERSION that the cluster has, beside those of Kubernetes. Throws ADDON. */
  readonly render: (kubernetesVersion: string, apis: readonly string[]) => Promise<Rendered>;
}

export interface Rendered {
  /** Of a chart: without hooks and its folder crds, which Helm does not count to the release. */
  readonly objects: readonly KubeObject[];
  readonly images: readonly UsedImage[];
  /** What its definitions add to the API. */
  readonly apis: readonly string[];
  readonly chart?: {
    readonly path: string;
    readonly archive: Buffer;
    readonly values: string;
    /** `objects` from a second rendering: what differs is random. */
    readonly again: readonly KubeObject[];
    /** Of its folder crds. */
    readonly definitions: readonly KubeObject[];
    /** Renders its hooks, which may depend on `.Release.IsUpgrade`. */
    readonly hooks: (isUpgrade: boolean) => Promise<readonly KubeObject[]>;
  };
}

type Source = Pick<OpenAddon, 'render' | 'values'> & { readonly inputs: unknown };

/** Throws ADDON if a file cannot be read. */
export async function openAddon(addon: Addon, helm: FindHelm): Promise<OpenAddon> {
  const definition = definitionOf(addon);
  const namespace = definition?.namespace ?? addon.namespace ?? 'default';
  const own = addon.chart === undefined ? manifests : chart;
  const { inputs, render, values } = await (definition === undefined ? own(addon, namespace, helm) : named(addon, definition));
  const further = (addon.images ?? []).map((image) => ({ image: fullImageName(image), always: false }));
  return {
    namespace,
    values,
    digest: hash('sha256', JSON.stringify([namespace, inputs, further])).slice(0, 16),
    render: (version, apis) => render(version, apis).then((rendered) => ({ ...rendered, images: [...rendered.images, ...further] })),
  };
}

/** A warning about the images that the objects mention, and that neither a container nor `images` names. */
export function unlistedImages(addon: Addon, { objects, images }: Pick<Rendered, 'objects' | 'images'>): readonly string[] {
  const unlisted = [...new Set(mentionedImages(objects))].filter((name) => !images.some(({ image }) => image === name));
  if (unlisted.length === 0 || definitionOf(addon) !== undefined) return [];
  return [
    `it may start further images. If the nodes cannot pull them, add to its entry: images: ${JSON.stringify([...(addon.images ?? []), ...unlisted])}`,
  ];
}

async function named(addon: Addon, { name, namespace, images, options = {}, secret = [], parameters }: NamedAddon): Promise<Source> {
  const allowed = z.strictObject(Object.fromEntries(Object.entries(options).filter(([key]) => secret.includes(key))));
  const { data, error } = allowed.safeParse(await readValues(addon));
  const [issue] = error?.issues ?? [];
  if (issue !== undefined) {
    const problem =
      issue.path.length === 0 ? `it may only have ${secret.join(', ')}` : `${issue.path.join('.')}: expected ${issue.message}`;
    throw new Failure('ADDON', `${addon.valuesFiles?.join(', ')}: ${problem}`, { remedy: `trivet explain spec.addons.${secret[0]}` });
  }
  const references = imagesOf(addon, images);
  const values = new Map([...references, ...Object.entries(parameters?.({ ...data, ...addon }) ?? {})]);
  const text = hostScript(`addons/${name}/objects.yaml`).replaceAll(/<<(\w+)>>/g, (_, key) => JSON.stringify(values.get(key)));
  return {
    inputs: text,
    render: async () => {
      const objects = readObjects(text, name, namespace);
      return { objects, apis: definedApis(objects), images: references.map(([, image]) => ({ image, always: false })) };
    },
  };
}

/** By their keys, with those that the entry replaces. */
function imagesOf({ image }: Addon, images: NamedAddon['images']): readonly (readonly [string, string])[] {
  const keys = Object.keys(images);
  const own = typeof image === 'string' ? { [String(keys[0])]: image } : fieldsOf(image);
  return Object.entries(images).map(([key, { reference }]) => [key, key in own ? fullImageName(String(own[key])) : reference]);
}

async function manifests({ manifests: paths = [] }: Addon, namespace: string): Promise<Source> {
  const files = (await readFiles(paths, /\.(ya?ml|json)$/i)).map((file) => ({ path: file.path, text: textOf(file) }));
  return {
    inputs: files.map(({ text }) => text),
    render: async () => {
      const objects = files.flatMap(({ path, text }) => readObjects(text, path, namespace));
      if (objects.length > 0) return { objects, images: imagesIn(objects), apis: definedApis(objects) };
      throw new Failure('ADDON', `there is no object in ${paths.join(', ')}`, {
        remedy: 'name files with manifests, or a directory with .yaml or .json files',
      });
    },
  };
}

async function chart(addon: Addon, namespace: string, helm: FindHelm): Promise<Source> {
  const { name, chart: given = '', repository, version } = addon;
  const own = await readValues(addon);
  const values = JSON.stringify(own);
  const files = repository === undefined ? await readFiles([given]) : undefined;
  return {
    values: own,
    inputs: [values, files?.map(({ path, content }) => [relative(given, path), hash('sha256', content)]) ?? [repository, given, version]],
    render: async (kubernetesVersion, apis) => {
      const path = await localChart(addon, helm);
      const cluster = [
        '--kube-version',
        kubernetesVersion,
        ...[...apis, ...(addon.apiVersions ?? [])].flatMap((api) => ['--api-versions', api]),
      ];
      const template = (...more: readonly string[]) =>
        runHelm(helm, {
          args: ['template', name, path, '--namespace', namespace, '--skip-tests', '--values', '-', ...cluster, ...more],
          stdin: values,
          secrets: secretsIn(own),
          failure: 'the chart does not render',
          remedy: `correct the chart or its values; helm template --debug ${path} shows more`,
        });
      const text = await template();
      const documents = readDocuments(text, 'the rendered chart');
      const lasting = (some: typeof documents) =>
        some
          .filter(({ value }) => !('helm.sh/hook' in fieldsOf(fieldsOf(fieldsOf(value).metadata).annotations)))
          .flatMap(({ place, value }) => objectsIn(value, place, namespace));
      const objects = lasting(documents);
      // They come first. `show crds` has those of disabled subcharts too, and in Helm 3 joins files without ---.
      const all = readDocuments(await template('--include-crds'), 'the folder crds');
      const crds = all.slice(0, all.length - documents.length).flatMap(({ place, value }) => objectsIn(value, place, namespace));
      // Without a cluster, many charts refuse to render an upgrade, as they cannot look up their passwords.
      const hooks = async (isUpgrade: boolean) => hooksIn(isUpgrade ? await template('--is-upgrade').catch(() => text) : text, namespace);
      const again = lasting(all.slice(all.length - documents.length));
      const packed = { path, again, archive: await packedChart(path, helm), values, definitions: crds.filter(isDefinition), hooks };
      return { objects, apis: definedApis([...objects, ...crds]), images: imagesIn(documents), chart: packed };
    },
  };
}
