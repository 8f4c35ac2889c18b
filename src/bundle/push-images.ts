/** `trivet bundle push`: copies the images of a bundle to a private registry, with skopeo. */

import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../local/directories.ts';
import type { BundleFile } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { buildLogPath } from './bundle-paths.ts';
import { copyImage } from './official/copy-image.ts';
import { imageManifest } from './official/official-image.ts';
import { registryAt } from './official/sources.ts';
import { openContents } from './open-bundle.ts';
import { requireTool } from './require-tool.ts';

export interface PushOptions {
  /** HOST[:PORT][/PATH], with http:// before it if it has no TLS. */
  readonly registry: string;
  readonly emit: Emit;
  readonly signal?: AbortSignal;
}

export interface PushedImages {
  /** For `mirror` in spec.registries. */
  readonly mirror: string;
  /** The registries in the names of the images: registry.k8s.io. */
  readonly hosts: readonly string[];
  readonly images: number;
}

/**
 * registry.k8s.io/pause:3.10.1 → HOST/PATH/pause:3.10.1. skopeo skips what the registry has already, and finds credentials where `skopeo login`
 * puts them. Throws BUNDLE, BUNDLE_BUILD, DISK_FULL or TOOL_MISSING.
 */
export async function pushImages(path: string, { registry: address, emit, signal }: PushOptions): Promise<PushedImages> {
  const { registry, tls } = registryAt(address);
  await requireTool('skopeo', 'to push images', { signal });
  const { directory, contents } = await openContents(path, { emit, ...(signal && { signal }) });
  if (new Set(contents.versions.map(({ architecture }) => architecture)).size > 1) {
    throw new Failure('USAGE', `${path} has two architectures, and a pushed tag would have only one`, {
      remedy: 'nodes import these images from the bundle; to mirror one with all its architectures: skopeo copy --all',
    });
  }
  const archives = contents.files.filter(({ part }) => part === 'image');
  const references = new Set(archives.flatMap(({ images = [] }) => images));
  const pushed = new Set<string>();
  const scratch = await scratchDirectory();
  const context = { parts: scratch, log: buildLogPath(), emit, signal };
  await mkdir(dirname(context.log), { recursive: true });
  try {
    for (const file of archives) {
      const sources = await imagesIn(context, join(directory, file.path), file, await mkdtemp(join(scratch, 'archive-')));
      for (const { reference, source } of sources) {
        if (pushed.has(reference)) continue;
        if (reference.includes('@')) {
          // The digest is usually that of an index for all processors, and the bundle has one of its images.
          emit({
            kind: 'warning',
            message: `${reference} is named by a digest, and is not pushed; nodes import it, or: skopeo copy --all`,
          });
          continue;
        }
        pushed.add(reference);
        const target = `${registry}/${pathOf(reference)}`;
        emit({ kind: 'progress', task: 'bundle', message: `pushing ${target} (${pushed.size} of ${references.size})` });
        const failure = await copyImage(context, {
          source,
          target: `docker://${target}`,
          options: tls ? [] : ['--dest-tls-verify=false'],
          what: `push ${target}`,
          scratch,
          remedyFor: (reason) => remedyFor(reason, target),
        });
        if (failure !== undefined) throw failure;
      }
    }
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  const hosts = [...new Set([...references].map((reference) => reference.slice(0, reference.indexOf('/'))))];
  return { mirror: `${tls ? 'https' : 'http'}://${registry}`, hosts, images: pushed.size };
}

async function scratchDirectory(): Promise<string> {
  await mkdir(cacheDirectory(), { recursive: true });
  return mkdtemp(join(cacheDirectory(), 'push-'));
}

/** Without the registry: it is replaced by another one. */
function pathOf(reference: string): string {
  return reference.slice(reference.indexOf('/') + 1);
}

interface ImageSource {
  readonly reference: string;
  /** For skopeo. */
  readonly source: string;
}

/**
 * Compiled images are in the docker-archive format. Official ones are in an OCI layout, where skopeo could not tell apart images with the same
 * tag, so each gets a directory of its own. `scratch`: an empty directory.
 */
async function imagesIn(
  context: BuildContext,
  archive: string,
  { images = [], digests }: BundleFile,
  scratch: string,
): Promise<readonly ImageSource[]> {
  if (digests === undefined) return images.map((reference) => ({ reference, source: `docker-archive:${archive}:${reference}` }));
  const remedy = `test the archive: tar -tf ${archive}`;
  await runBuildTool({ ...context, parts: scratch }, ['tar', '--extract', '--file', archive, '--directory', scratch], { remedy });
  const blob = (digest: string) => join(scratch, 'blobs', ...digest.split(':'));
  return Promise.all(
    Object.entries(digests).map(async ([reference, digest], index) => {
      const directory = join(scratch, `image-${index}`);
      await mkdir(directory);
      await symlink(blob(digest), join(directory, 'manifest.json'));
      const { config, layers } = await imageManifest(directory);
      const needed = new Set([config, ...layers].map((one) => one.digest));
      for (const one of needed) await symlink(blob(one), join(directory, one.replace('sha256:', '')));
      return { reference, source: `dir:${directory}` };
    }),
  );
}

function remedyFor(reason: string, target: string): string {
  const [host = ''] = target.split('/');
  if (/unauthorized|denied|authentication required/.test(reason)) {
    return `log in as a user who may push there (skopeo login ${host}), and run the same command again`;
  }
  if (/HTTP response to HTTPS/.test(reason))
    return `if this registry has no TLS on purpose: trivet bundle push http://${target.slice(0, target.lastIndexOf('/'))}`;
  if (/x509/.test(reason)) return `put the CA of the registry into /etc/containers/certs.d/${host}/ca.crt`;
  return `check the address and the network: curl https://${host}/v2/; the same command continues`;
}
