/** Writes copied images to one archive in the OCI image layout, for `ctr images import`. Their digests and compressed layers are unchanged. */

import { join } from 'node:path';
import type { Architecture } from '../../model/bundle.ts';
import type { Part } from '../cached-part.ts';
import { type TarEntry, writeTar } from '../write-tar.ts';
import { imageManifest } from './official-image.ts';

export interface CopiedImage {
  /** The name on hosts: registry.k8s.io/pause:3.10.1. */
  readonly reference: string;
  /** From officialImage(). */
  readonly part: Part;
}

/** The digest of the image for one architecture, as the registry has it: sha256:…. */
export function digestOf({ part }: CopiedImage): string {
  return `sha256:${part.files['manifest.json']?.sha256}`;
}

/** Layers that several images share are written once. */
export async function writeOciArchive(
  file: string,
  architecture: Architecture,
  images: readonly CopiedImage[],
  signal?: AbortSignal,
): Promise<void> {
  const blobs = new Map<string, string>();
  const manifests = [];
  for (const image of images) {
    const { reference, part } = image;
    const { mediaType, config, layers } = await imageManifest(part.directory);
    blobs.set(digestOf(image), join(part.directory, 'manifest.json'));
    for (const { digest } of [config, ...layers]) blobs.set(digest, join(part.directory, digest.replace('sha256:', '')));
    manifests.push({
      mediaType,
      digest: digestOf(image),
      size: part.files['manifest.json']?.bytes,
      platform: { architecture, os: 'linux' },
      annotations: { 'io.containerd.image.name': reference, 'org.opencontainers.image.ref.name': reference.replace(/.*:/, '') },
    });
  }
  const index = { schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests };
  await writeTar(
    file,
    [
      { kind: 'text', path: 'oci-layout', text: '{"imageLayoutVersion":"1.0.0"}' },
      { kind: 'text', path: 'index.json', text: JSON.stringify(index) },
      ...[...blobs].map(([digest, source]): TarEntry => ({ kind: 'file', path: `blobs/${digest.replace(':', '/')}`, source, mode: 0o644 })),
    ],
    signal,
  );
}
