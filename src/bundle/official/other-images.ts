/** Copies the images of add-ons and users with skopeo: from any registry, or from archives. */

import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { runLocal } from '../../local/run-local.ts';
import { fullImageName, imagePattern } from '../../model/addon.ts';
import type { Architecture } from '../../model/bundle.ts';
import type { RegistryOptions } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { fieldsOf, listOf, parseJson, recordsOf } from '../../model/json.ts';
import { type BuildContext, runBuildTool } from '../build-context.ts';
import { cachedPart } from '../cached-part.ts';
import { hashFile } from '../hash-file.ts';
import { requireTool } from '../require-tool.ts';
import type { CopiedImage } from './oci-archive.ts';
import { checkArchitecture, fetchImage, type ImageFetch, officialImage } from './official-image.ts';
import { hasOwnRegistry, type Sources } from './sources.ts';

export interface ImageOrigin {
  readonly architecture: Architecture;
  readonly sources: Sources | undefined;
  /** Of the cluster file. */
  readonly registries: readonly RegistryOptions[];
  /** Part of every bundle, so it comes from `--registry` like the others. */
  readonly byDefault?: true | undefined;
}

/** Tries the mirror of the cluster file first, which may be waiting for this very bundle. */
export async function registryImage(
  context: BuildContext,
  reference: string,
  { sources, registries, architecture, byDefault }: ImageOrigin,
): Promise<CopiedImage> {
  const [host = ''] = reference.split('/');
  const from = (base: string) =>
    copied(context, reference, reference, {
      architecture,
      source: `docker://${base.replace(/^https?:\/\//, '')}${reference.slice(host.length)}`,
      options: base.startsWith('http://') ? ['--src-tls-verify=false'] : [],
      remedyFor: () =>
        `check the name, log in (skopeo login ${host}), name a mirror in spec.registries, or give an archive of it: --image FILE.tar`,
    });
  const usual = async () => {
    if (sources !== undefined && host === 'registry.k8s.io')
      return { reference, part: await officialImage(context, sources, reference, architecture) };
    if (byDefault && sources !== undefined && hasOwnRegistry(sources)) return from(`${sources.tls ? '' : 'http://'}${sources.registry}`);
    return from(sources?.files.includes('daocloud') && /^(docker|quay|ghcr)\.io$/.test(host) ? `m.daocloud.io/${host}` : host);
  };
  const mirror = registries.find((one) => one.host === host)?.mirror;
  return mirror === undefined ? usual() : from(mirror).catch((error: unknown) => usual().catch(() => Promise.reject(error)));
}

/** Of docker save, ctr images export or skopeo copy, also compressed. Throws BUNDLE_BUILD unless it names its images. */
export async function archivedImages(context: BuildContext, given: string, architecture: Architecture): Promise<readonly CopiedImage[]> {
  const problem = await stat(given).then((found) => (found.isFile() ? undefined : 'is not a file'), fileProblem);
  if (problem !== undefined)
    throw new Failure('BUNDLE_BUILD', `--image ${given} ${problem}`, {
      remedy: 'name an archive, or an image in lower case, such as example.org/shop:1.2',
    });
  // skopeo fails on some compressed archives, and on a colon in the path.
  const path = join(context.parts, 'archive.tar');
  try {
    await runBuildTool(context, ['sh', '-c', 'gzip -dcf < "$0" > "$1" && tar -tf "$1" > /dev/null', given, path], {
      remedy: `${given} is no complete archive: save or copy it again`,
    });
    return await imagesOfTar(context, given, path, architecture);
  } finally {
    await rm(path, { force: true });
  }
}

async function imagesOfTar(
  context: BuildContext,
  given: string,
  path: string,
  architecture: Architecture,
): Promise<readonly CopiedImage[]> {
  const remedy = 'write it with docker save NAME:TAG -o FILE';
  const member = async (name: string) => parseJson((await runLocal(['tar', '-xOf', path, name, `./${name}`])).stdout);
  const saved = recordsOf(await member('manifest.json')).flatMap(({ RepoTags }, index) =>
    listOf(RepoTags).map((name) => [name, `docker-archive:${path}:@${index}`]),
  );
  const indexed = recordsOf(saved.length > 0 ? [] : fieldsOf(await member('index.json')).manifests).map(({ annotations }) => {
    const { 'org.opencontainers.image.ref.name': tag, 'io.containerd.image.name': name = tag } = fieldsOf(annotations);
    return [name, `oci-archive:${path}:${tag}`];
  });
  const found = [...saved, ...indexed]
    .map((pair) => pair.map(String))
    .filter(([name = '']) => name.includes(':') && imagePattern.test(name));
  // skopeo would take the first of two images with the same tag for both.
  if (found.length === 0 || new Set(indexed.map(([, source]) => source)).size < indexed.length)
    throw new Failure('BUNDLE_BUILD', `--image ${given} is no archive in which each image has a name of its own`, { remedy });
  const { sha256 } = await hashFile(path);
  const images: CopiedImage[] = [];
  for (const [name = '', source = ''] of found)
    images.push(
      await copied(context, fullImageName(name), `${name} ${sha256}`, {
        architecture,
        source,
        options: ['--dest-compress'],
        remedyFor: () => remedy,
      }),
    );
  return images;
}

async function copied(context: BuildContext, reference: string, key: string, copy: Omit<ImageFetch, 'what'>): Promise<CopiedImage> {
  const { architecture, source } = copy;
  const part = await cachedPart(context.parts, 'image', [key, architecture], async (directory) => {
    if (!source.startsWith('docker://')) await requireTool('skopeo', 'to read archives of images', context);
    context.emit({ kind: 'progress', task: 'bundle', message: `copying the image ${reference}` });
    const failure = await fetchImage(context, directory, { ...copy, what: `copy the image ${reference}` });
    if (failure !== undefined) throw failure;
    await checkArchitecture(
      directory,
      reference,
      architecture,
      `take the image for ${architecture}: docker pull --platform linux/${architecture}`,
    );
  });
  return { reference, part };
}
