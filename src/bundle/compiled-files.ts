/** Programs and images that are compiled on this computer: one program is all of Kubernetes and etcd, and most images contain it. */

import type { Versions } from '../versions/minor-versions.ts';
import type { BuildContext } from './build-context.ts';
import { bundleImages } from './bundle-images.ts';
import type { Architecture } from './bundle-paths.ts';
import type { Part } from './cached-part.ts';
import { checkRuntimeTools, compiledRuntime } from './compiled-runtime.ts';
import { goPrograms, goVersion } from './go-programs.ts';
import { imageFile, type SourceFile, sourceFile } from './source-file.ts';

export interface FilesOptions {
  readonly architecture: Architecture;
  /** Whether the bundle has containerd, runc and the CNI plugins. */
  readonly containerd: boolean;
}

/**
 * Throws TOOL_MISSING without Go, or a C compiler for runc. The returned function compiles; it takes nft for kube-proxy's image from the
 * packages.
 */
export async function compiledFiles(
  context: BuildContext,
  versions: Versions,
  { architecture, containerd }: FilesOptions,
): Promise<(packages: Part) => Promise<readonly SourceFile[]>> {
  const compiler = await goVersion(context, versions);
  if (containerd) await checkRuntimeTools(context, compiler);
  return async (packages) => {
    const runtime = containerd ? await compiledRuntime(context, compiler, architecture) : [];
    const programs = await goPrograms(context, compiler, versions);
    const binary = { part: 'binary' as const, path: 'binaries/kube', names: ['kubeadm', 'kubectl', 'kubelet', 'etcdctl', 'etcdutl'] };
    const files = [sourceFile(programs.kubernetes, 'kube', binary)];
    for (const [name, images] of Object.entries(bundleImages(programs, packages, versions))) {
      files.push(await imageFile(context, architecture, name, images));
    }
    return [...files, ...runtime];
  };
}
