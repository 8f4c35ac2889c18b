/** The Kubernetes objects of add-ons: read from YAML as kubectl would, identified, and searched for images. */

import { isMap, LineCounter, parseAllDocuments } from 'yaml';
import * as z from 'zod';
import { fullImageName, imagePattern } from '../model/addon.ts';
import { Failure, messageOf } from '../model/failure.ts';
import type { JsonObject } from '../model/json.ts';
import { fieldsOf, isObject, listOf, recordsOf } from '../model/json.ts';
import { asKubectlReads } from '../model/yaml-style.ts';

const name = z.string().regex(/^\P{Cc}+$/u);
const texts = z.record(z.string(), z.string().nullable()).nullish();
export const objectSchema = z.looseObject({
  apiVersion: z.string().regex(/^([a-z0-9.-]+\/)?\w+$/),
  kind: z.string().regex(/^\w+$/),
  metadata: z.looseObject({ name, namespace: z.string().nullish(), labels: texts, annotations: texts }),
});

export type KubeObject = z.infer<typeof objectSchema>;

/** On each object that trivet has applied: the name of its add-on. On a release of Helm, a label. */
export const ownerKey = 'trivet.dev/addon';

/** Throws ADDON with the line, but without its text, which may be secret. */
export function readDocuments(text: string, source: string): readonly { readonly place: string; readonly value: unknown }[] {
  const lineCounter = new LineCounter();
  return parseAllDocuments(text, { ...asKubectlReads, lineCounter, prettyErrors: false }).flatMap((document) => {
    const [error] = [...document.errors, ...document.warnings.filter(({ code }) => code === 'TAG_RESOLVE_FAILED')];
    const place = `${source}:${lineCounter.linePos(error?.pos[0] ?? document.contents?.range[0] ?? 0).line}`;
    try {
      if (error !== undefined) throw error;
      const keys = isMap(document.contents) ? document.contents.items.map(({ key }) => String(key)) : [];
      if (keys.indexOf('kind') !== keys.lastIndexOf('kind')) throw new Error('two objects have no line --- between them');
      const value: unknown = JSON.parse(JSON.stringify(document.toJS(), refuseInfinite));
      return value === null ? [] : [{ place, value }];
    } catch (cause) {
      throw new Failure('ADDON', `${place}: not valid YAML: ${messageOf(cause).replace(/[:\n].*/s, '')}`, {
        remedy: 'correct it there or below; a text that begins with a sign such as * or ! needs quotes',
      });
    }
  });
}

/** As Helm and kubectl do. JSON would make null of it. */
function refuseInfinite(_key: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error('.inf and .nan need quotes');
  return value;
}

/** Unpacks lists. Gives `namespace` to each object without one; kubectl ignores it where it does not apply. Throws ADDON. */
export function objectsIn(value: unknown, place: string, namespace: string): readonly KubeObject[] {
  const { kind, items } = fieldsOf(value);
  if (String(kind).endsWith('List') && items !== undefined)
    return listOf(items).flatMap((item, index) => objectsIn(item, `${place}, item ${index + 1}`, namespace));
  const { data, error } = objectSchema.safeParse(value);
  if (data !== undefined) return [{ ...data, metadata: { ...data.metadata, namespace: data.metadata.namespace || namespace } }];
  const field = error?.issues[0]?.path.join('.') || 'apiVersion';
  throw new Failure('ADDON', `${place}: not a Kubernetes object: ${field} is missing, or is no valid text`, {
    remedy: /kustomization/i.test(place)
      ? 'name the result instead: kubectl kustomize DIRECTORY > FILE'
      : 'correct it, and put numbers in quotes; if the file is no manifest, name the others one by one',
  });
}

/** Only what identifies it. */
export function referenceTo({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace } };
}

export function groupOf({ apiVersion }: KubeObject): string {
  return apiVersion.replace(/\/?[^/]*$/, '');
}

/** The cluster returns its own objects, such as a ClusterRole, without a namespace. */
export function isSame(one: KubeObject, other: KubeObject): boolean {
  const [first, second] = [one.metadata, other.metadata];
  const samePlace = !first.namespace || !second.namespace || first.namespace === second.namespace;
  return first.name === second.name && one.kind === other.kind && samePlace && groupOf(one) === groupOf(other);
}

const byName = new WeakMap<readonly KubeObject[], ReadonlyMap<string, readonly KubeObject[]>>();

/** The first that is the same. `objects` must not change afterwards: an add-on may have thousands, so they are indexed. */
export function findSame(objects: readonly KubeObject[], object: KubeObject): KubeObject | undefined {
  const index = byName.get(objects) ?? Map.groupBy(objects, ({ metadata }) => metadata.name);
  byName.set(objects, index);
  return index.get(object.metadata.name)?.find((other) => isSame(object, other));
}

export function among(objects: readonly KubeObject[], object: KubeObject): boolean {
  return findSame(objects, object) !== undefined;
}

export function isCustom(object: KubeObject): boolean {
  return groupOf(object).includes('.') && !groupOf(object).endsWith('.k8s.io');
}

/** What a manifest decides: no status, only labels and annotations of the metadata, and a Secret as it is stored. */
export function contentOf({ apiVersion: _, kind, status: __, metadata, ...rest }: KubeObject): JsonObject {
  const { stringData, ...stored } = rest;
  const encoded = Object.entries(fieldsOf(stringData)).map(([key, text]) => [key, Buffer.from(String(text)).toString('base64')]);
  const content = kind === 'Secret' ? { ...stored, data: { ...fieldsOf(rest.data), ...Object.fromEntries(encoded) } } : rest;
  const { 'deprecated.daemonset.template.generation': ___, ...annotations } = metadata.annotations ?? {};
  const whole = { metadata: { labels: metadata.labels ?? {}, annotations }, ...content };
  return isObject(whole) ? whole : {};
}

/** Kubernetes' own kinds that ignore the namespace of objectsIn(). */
const clusterWide =
  /^(Cluster.+|Namespace|PersistentVolume|APIService|CSIDriver|FlowSchema|.+(Class|Definition|Configuration|AdmissionPolicy.*))$/;

/** `Deployment shop/web` */
export function titleOf(object: KubeObject): string {
  const { kind, metadata } = object;
  const isPlaced = metadata.namespace && (isCustom(object) || !clusterWide.test(kind));
  return `${kind} ${isPlaced ? `${metadata.namespace}/` : ''}${metadata.name}`;
}

export function isWorkload(object: KubeObject): boolean {
  return groupOf(object) === 'apps' && ['Deployment', 'DaemonSet', 'StatefulSet'].includes(object.kind);
}

export function isDefinition({ kind }: KubeObject): boolean {
  return kind === 'CustomResourceDefinition';
}

/** What the definitions among the objects add to the API: GROUP/VERSION and GROUP/VERSION/KIND. */
export function definedApis(objects: readonly KubeObject[]): readonly string[] {
  return objects.filter(isDefinition).flatMap(({ spec }) => {
    const { group, versions, names } = fieldsOf(spec);
    return recordsOf(versions).flatMap((version) => [`${group}/${version.name}`, `${group}/${version.name}/${fieldsOf(names).kind}`]);
  });
}

export interface UsedImage {
  readonly image: string;
  /** The kubelet asks the registry even if the node has the image. */
  readonly always: boolean;
}

/** Of all containers at any depth, so also in pod templates of custom resources. */
export function imagesIn(value: unknown): readonly UsedImage[] {
  if (isForWindows(value)) return [];
  return Object.entries(fieldsOf(value)).flatMap(([key, inner]) => {
    if (key !== 'containers' && key !== 'initContainers') return imagesIn(inner);
    return recordsOf(inner).flatMap(({ image, imagePullPolicy: policy }) => {
      // Istio's webhook replaces auto.
      if (typeof image !== 'string' || image === 'auto') return [];
      const full = fullImageName(image);
      return [{ image: full, always: policy ? policy === 'Always' : full.endsWith(':latest') }];
    });
  });
}

/** What looks like an image outside containers: operators get theirs from arguments, variables, ConfigMaps and custom resources. */
export function mentionedImages(value: unknown, key = ''): readonly string[] {
  if (typeof value === 'string') {
    const words = value.split(/[\s"'=,]+/).filter((word) => word.length < 400 && imagePattern.test(word) && /[^/]:[^/]+$/.test(word));
    // Without a registry, only its place tells an image from a host and its port.
    const isNamed = /image(name)?$/i.test(key) || /^-[\w-]*image=/i.test(value);
    return words.filter((word) => isNamed || /^[\w-]+\.[\w.:-]+\//.test(word)).map(fullImageName);
  }
  if (Array.isArray(value)) return value.flatMap((item, index) => mentionedImages(item, String(value[index - 1])));
  const fields = fieldsOf(value);
  if (fields.kind === 'Secret' || fields.kind === 'CustomResourceDefinition' || isForWindows(value)) return [];
  return Object.entries(fields).flatMap(([field, inner]) =>
    field === 'metadata' ? [] : mentionedImages(inner, field === 'value' ? String(fields.name) : field),
  );
}

function isForWindows(pod: unknown): boolean {
  return fieldsOf(fieldsOf(pod).nodeSelector)['kubernetes.io/os'] === 'windows';
}

export function readObjects(text: string, source: string, namespace: string): readonly KubeObject[] {
  return readDocuments(text, source).flatMap(({ place, value }) => objectsIn(value, place, namespace));
}
