/** Programs and images as their projects release them: several hundred megabytes to download, and nothing of Kubernetes to compile. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Architecture } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import type { Versions } from '../../versions/minor-versions.ts';
import type { BuildContext } from '../build-context.ts';
import { etcdImage, helloImages, pauseImage } from '../bundle-images.ts';
import { cachedPart, type Part } from '../cached-part.ts';
import type { FilesOptions } from '../compiled-files.ts';
import { requireTool } from '../require-tool.ts';
import { imageFile, runtimeFile, type SourceFile, sourceFile } from '../source-file.ts';
import { type CopiedImage, digestOf, writeOciArchive } from './oci-archive.ts';
import { officialImage } from './official-image.ts';
import { downloadsDirectory, officialProgram, type Release, releases, runtimeReleases } from './official-programs.ts';
import { sideBySide } from './side-by-side.ts';
import type { Sources } from './sources.ts';
import { testApplication } from './test-application.ts';

/** Parts that are downloaded at the same time. */
const limit = 4;

/** Throws TOOL_MISSING without curl. The returned function downloads what is not in the cache. */
export async function officialFiles(
  context: BuildContext,
  sources: Sources,
  versions: Versions,
  { architecture, containerd = true }: FilesOptions,
): Promise<() => Promise<readonly SourceFile[]>> {
  await requireTool('curl', 'to download a bundle', context);
  const { kubernetes, coredns } = versions;
  const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map(
    (name) => `registry.k8s.io/${name}:${kubernetes}`,
  );
  const node = [`registry.k8s.io/kube-proxy:${kubernetes}`, `registry.k8s.io/coredns/coredns:${coredns}`, pauseImage(versions)];
  return async () => {
    const [hello, programs, runtime, copied] = await sideBySide(context, limit, (run) => {
      const image = async (reference: string): Promise<CopiedImage> => ({
        reference,
        part: await run((each) => officialImage(each, sources, reference, architecture)),
      });
      const program = (release: Release) => run((each) => officialProgram(each, sources, release));
      return Promise.all([
        // First, because it computes while the others wait for the network.
        run((each) => testApplication(each, versions, architecture)),
        Promise.all(releases(versions, architecture).map(program)),
        Promise.all(containerd ? runtimeReleases(architecture).map(program) : []),
        Promise.all([...controlPlane, ...node].map(image)),
      ]);
    });
    await rm(downloadsDirectory(context), { recursive: true, force: true });
    const archive = (name: string, references: readonly string[]) =>
      copiedFile(
        context,
        architecture,
        name,
        copied.filter(({ reference }) => references.includes(reference)),
      );
    const etcd = programs.find(({ files }) => 'etcd' in files);
    if (etcd === undefined) throw new Failure('INTERNAL', 'no release contains etcd');
    return [
      ...programs.flatMap(binaries),
      ...runtime.flatMap((part) => Object.keys(part.files).map((name) => runtimeFile(part, name))),
      // Workers load only the archives that do not consist of control-plane images.
      await archive('control-plane', controlPlane),
      await imageFile(context, architecture, 'etcd', [etcdImage(etcd, versions)]),
      await archive('node', node),
      await imageFile(context, architecture, 'hello', helloImages(hello)),
    ];
  };
}

function binaries(part: Part): readonly SourceFile[] {
  return Object.keys(part.files).map((name) => sourceFile(part, name, { part: 'binary', path: `binaries/${name}`, names: [name] }));
}

export async function copiedFile(
  context: BuildContext,
  architecture: Architecture,
  name: string,
  images: readonly CopiedImage[],
): Promise<SourceFile> {
  const digests = Object.fromEntries(images.map((image) => [image.reference, digestOf(image)]));
  const part = await cachedPart(context.parts, `images-${name}`, ['layout 1', digests], (directory) =>
    writeOciArchive(join(directory, `${name}.tar`), architecture, images, context.signal),
  );
  return sourceFile(part, `${name}.tar`, { part: 'image', path: `images/${name}.tar`, images: Object.keys(digests), digests });
}
