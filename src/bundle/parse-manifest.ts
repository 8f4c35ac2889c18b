/**
 * Parses manifest.json, and checks that its paths are inside the bundle and that it lists everything a cluster needs. Format 1 describes one
 * Kubernetes version, format 2 several, and format 3 has one of those for each architecture.
 */

import * as z from 'zod';
import type { BundleContents, BundleManifest } from '../model/bundle.ts';
import { messageOf } from '../model/failure.ts';
import { isOlder } from '../versions/upgrade-path.ts';
import { type Digest, sha256 } from './hash-file.ts';

export const manifestName = 'manifest.json';

const digest = { sha256: z.string().regex(/^[0-9a-f]{64}$/), bytes: z.int().nonnegative() };
const path = z.string().refine(isInside, 'must be a relative path inside the bundle');
const kubernetesVersion = z.string().regex(/^v\d+\.\d+\.\d+/);
/** `versions`: in format 2, the Kubernetes versions that need the file; absent: all. */
const common = { path, ...digest, versions: z.array(kubernetesVersion).min(1).exactOptional() };

const file = z.discriminatedUnion('part', [
  z.strictObject({ part: z.literal('binary'), ...common, names: z.array(z.string().regex(/^[a-z0-9-]+$/)) }),
  z.strictObject({
    part: z.literal('image'),
    ...common,
    images: z.array(z.string().min(1)).min(1),
    digests: z.record(z.string(), z.string().regex(/^sha256:[0-9a-f]{64}$/)).exactOptional(),
  }),
  z.strictObject({
    part: z.literal('package'),
    ...common,
    package: z.strictObject({
      name: z.string().min(1),
      version: z.string().min(1),
      release: z.string().min(1),
      needs: z.array(z.string().min(1)),
    }),
  }),
]);

const version = { kubernetesVersion, etcdVersion: z.string().min(1), pauseImage: z.string().min(1) };
const shared = { architecture: z.enum(['amd64', 'arm64']), files: z.array(file) };
const single = z.discriminatedUnion('formatVersion', [
  z.strictObject({ formatVersion: z.literal(1), ...version, ...shared }),
  z.strictObject({ formatVersion: z.literal(2), versions: z.array(z.strictObject(version)).min(1), ...shared }),
]);

const manifest = z.discriminatedUnion('formatVersion', [
  ...single.options,
  z.strictObject({ formatVersion: z.literal(3), architectures: z.array(single).min(2) }),
]);

/** A manifest with several versions, as it is written. */
export type CombinedManifest = Extract<z.input<typeof manifest>, { readonly formatVersion: 2 }>;

/** Returns the contents, or a list of problems. */
export function parseManifest(text: string): { readonly contents: BundleContents } | { readonly problems: readonly string[] } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return { problems: [`${manifestName}: not JSON: ${messageOf(error)}`] };
  }
  if (Object(json).formatVersion > 3)
    return { problems: [`${manifestName}: a newer trivet has made this bundle; use that one, or a later one`] };
  const parsed = manifest.safeParse(json);
  if (!parsed.success) {
    return { problems: parsed.error.issues.map((issue) => `${manifestName}: ${issue.path.join('.') || 'root'}: ${issue.message}`) };
  }
  const contents = { digest: sha256(text), ...contentsOf(parsed.data) };
  const problems = [...repeated(contents), ...new Set(contents.versions.flatMap(lacking))];
  return problems.length > 0 ? { problems } : { contents };
}

function contentsOf(data: z.infer<typeof manifest>): Omit<BundleContents, 'digest'> {
  if (data.formatVersion === 3) {
    const parts = data.architectures.map(contentsOf);
    return { files: parts.flatMap(({ files }) => files), versions: parts.flatMap(({ versions }) => versions) };
  }
  if (data.formatVersion === 1) return { files: data.files, versions: [data] };
  const { architecture, files, versions } = data;
  const listed = files.map(({ versions: only, ...described }) => ({ only, described }));
  return {
    files: listed.map(({ described }) => described),
    versions: versions
      .toSorted((one, other) => (isOlder(one.kubernetesVersion, other.kubernetesVersion) ? -1 : 1))
      .map((one) => ({
        formatVersion: 1,
        ...one,
        architecture,
        files: listed.flatMap(({ only, described }) => (only?.includes(one.kubernetesVersion) === false ? [] : [described])),
      })),
  };
}

/** Parses the record of a finished part, which maps paths to digests. Throws if the text is invalid. */
export function parseDigests(text: string): Readonly<Record<string, Digest>> {
  return z.record(path, z.strictObject(digest)).parse(JSON.parse(text));
}

/** Whether a path is relative, without empty, `.` or `..` segments, backslashes and control characters. */
export function isInside(candidate: string): boolean {
  const segments = candidate.split('/');
  return segments.every((segment) => segment !== '' && segment !== '.' && segment !== '..' && /^[^\p{Cc}\\]+$/u.test(segment));
}

function repeated({ files }: BundleContents): readonly string[] {
  const seen = new Set<string>();
  return files.flatMap(({ path: one }) => {
    if (seen.has(one)) return [`${one}: listed twice in ${manifestName}`];
    seen.add(one);
    return [];
  });
}

function lacking({ files, kubernetesVersion, pauseImage }: BundleManifest): readonly string[] {
  const names = new Set(files.flatMap((one) => one.names ?? []));
  const images = files.flatMap((one) => one.images ?? []);
  const tagged = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((one) => `/${one}:${kubernetesVersion}`);
  return [
    ...['kubeadm', 'kubelet', 'kubectl'].filter((name) => !names.has(name)).map((name) => `binary ${name}: not in the bundle`),
    ...tagged.filter((tag) => !images.some((image) => image.endsWith(tag))).map((tag) => `image ${tag.slice(1)}: not in the bundle`),
    ...['/etcd:', '/coredns:']
      .filter((tag) => !images.some((image) => image.includes(tag)))
      .map((tag) => `image ${tag.slice(1, -1)}: not in the bundle`),
    ...(images.includes(pauseImage) ? [] : [`image ${pauseImage}: not in the bundle`]),
  ];
}
