/** Copies a container image from a registry, unchanged, so that it keeps its digest. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import type { Architecture } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import type { BuildContext } from '../build-context.ts';
import { cachedPart, type Part } from '../cached-part.ts';
import { hasTool } from '../require-tool.ts';
import { copyImage, type ImageCopy } from './copy-image.ts';
import { pullImage } from './pull-image.ts';
import type { Sources } from './sources.ts';

/** The registry in the names of all images, wherever they come from. */
const official = 'registry.k8s.io/';

/**
 * Returns the cached image, or copies it: manifest.json as the registry has it, and a file for each blob, named by its SHA-256. Throws
 * BUNDLE_BUILD or DISK_FULL.
 */
export function officialImage(context: BuildContext, sources: Sources, reference: string, architecture: Architecture): Promise<Part> {
  const path = reference.slice(official.length);
  const [name = ''] = path.replace(/.*\//, '').split(':');
  return cachedPart(context.parts, `official-${name}`, [reference, architecture], async (directory) => {
    // Mirrors for kubeadm have coredns instead of coredns/coredns.
    const places = [...new Set([path, path.replace(/.*\//, '')])].map((place) => `${sources.registry}/${place}`);
    context.emit({ kind: 'progress', task: 'bundle', message: `downloading the image ${places[0]}` });
    const failures: Failure[] = [];
    for (const place of places) {
      const failure = await fetchImage(context, directory, {
        source: `docker://${place}`,
        architecture,
        options: sources.tls ? [] : ['--src-tls-verify=false'],
        what: `copy the image ${place}`,
        remedyFor: (reason) => remedyFor(reason, place),
      });
      if (failure === undefined) return checkArchitecture(directory, place, architecture);
      failures.push(failure);
    }
    throw failures[0] ?? new Failure('INTERNAL', `no place for ${reference}`);
  });
}

export type ImageFetch = Pick<ImageCopy, 'source' | 'options' | 'what' | 'remedyFor'> & { readonly architecture: Architecture };

/** Copies an image into a directory with skopeo; without it, from a registry with curl. Returns a failure as copyImage() does. */
export async function fetchImage(
  context: BuildContext,
  directory: string,
  { architecture, ...copy }: ImageFetch,
): Promise<Failure | undefined> {
  const [, place] = copy.source.split(/^docker:\/\//);
  if (place !== undefined && !(await hasTool('skopeo')))
    return pullImage(context, { place, tls: !copy.options.includes('--src-tls-verify=false'), architecture, directory }).then(
      () => undefined,
      (error: unknown) => (error instanceof Failure && error.code === 'BUNDLE_BUILD' ? error : Promise.reject(error)),
    );
  const platform = ['--override-os', 'linux', '--override-arch', architecture];
  return copyImage(context, { ...copy, platform, target: `dir:${directory}`, scratch: context.parts });
}

function remedyFor(reason: string, place: string): string {
  const [host = ''] = place.split('/');
  if (/unauthorized|denied|authentication required/.test(reason)) return `log in (skopeo login ${host}), or use another --registry`;
  if (/manifest unknown|name unknown|not found/.test(reason)) return 'use another --kubernetes or --registry, or compile it: --from source';
  if (/HTTP response to HTTPS/.test(reason)) return `if this registry has no TLS on purpose: --registry http://${host}`;
  if (/x509/.test(reason)) return `install ca-certificates, or put the CA of the registry into /etc/containers/certs.d/${host}/ca.crt`;
  return 'check the network and HTTPS_PROXY, use a mirror (--mirror daocloud), or compile Kubernetes (--from source)';
}

/** Whether an image could not be copied because it is only for other processors. */
export function lacksArchitecture(error: unknown): boolean {
  return error instanceof Failure && /no image found.* for architecture| is an image for /.test(error.message);
}

/** skopeo also copies an image for another processor if the registry has only that one. */
export async function checkArchitecture(
  directory: string,
  place: string,
  architecture: Architecture,
  remedy = 'use another --registry or --mirror',
): Promise<void> {
  const { config } = await imageManifest(directory);
  const text = await readFile(join(directory, config.digest.replace('sha256:', '')), 'utf8');
  const found = z.object({ architecture: z.string() }).parse(JSON.parse(text)).architecture;
  if (found === architecture) return;
  throw new Failure('BUNDLE_BUILD', `${place} is an image for ${found}, not for ${architecture}`, { remedy });
}

const blob = z.object({ digest: z.string().regex(/^sha256:[0-9a-f]{64}$/) });
const manifest = z.object({
  mediaType: z.string().default('application/vnd.oci.image.manifest.v1+json'),
  config: blob,
  layers: z.array(blob),
});

/** Reads the manifest of a copied image. */
export async function imageManifest(directory: string): Promise<z.infer<typeof manifest>> {
  return manifest.parse(JSON.parse(await readFile(join(directory, 'manifest.json'), 'utf8')));
}
