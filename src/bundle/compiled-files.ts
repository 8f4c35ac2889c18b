/** Programs and images that are compiled on this computer: one program is all of Kubernetes and etcd, and most images contain it. */

import type { Architecture } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import type { Versions } from '../versions/minor-versions.ts';
import type { BuildContext } from './build-context.ts';
import { bundleImages } from './bundle-images.ts';
import { checkRuntimeTools, compiledRuntime } from './compiled-runtime.ts';
import { goPrograms, goVersion } from './go-programs.ts';
import { proxyRoot } from './proxy-root.ts';
import { imageFile, type SourceFile, sourceFile } from './source-file.ts';

export interface FilesOptions {
  readonly architecture: Architecture;
  /** Whether the bundle has containerd, runc and the CNI plugins. undefined: if this computer can make them. */
  readonly containerd: boolean | undefined;
  /** See CreateOptions. */
  readonly refresh: string;
}

/** Throws TOOL_MISSING without Go, or a C compiler for runc. The returned function compiles. */
export async function compiledFiles(
  context: BuildContext,
  versions: Versions,
  { architecture, containerd: wanted, refresh }: FilesOptions,
): Promise<() => Promise<readonly SourceFile[]>> {
  const compiler = await goVersion(context, versions);
  let containerd = wanted ?? true;
  try {
    if (containerd) await checkRuntimeTools(context, compiler);
  } catch (error) {
    if (wanted || !(error instanceof Failure) || error.code !== 'TOOL_MISSING') throw error;
    context.emit({ kind: 'warning', message: `the bundle has no containerd, and hosts need that of their distribution: ${error.message}` });
    containerd = false;
  }
  return async () => {
    const proxy = await proxyRoot(context, architecture, refresh);
    const runtime = containerd ? await compiledRuntime(context, compiler, architecture) : [];
    const programs = await goPrograms(context, compiler, versions);
    const binary = { part: 'binary' as const, path: 'binaries/kube', names: ['kubeadm', 'kubectl', 'kubelet', 'etcdctl', 'etcdutl'] };
    const files = [sourceFile(programs.kubernetes, 'kube', binary)];
    for (const [name, images] of Object.entries(bundleImages(programs, proxy, versions))) {
      files.push(await imageFile(context, architecture, name, images));
    }
    return [...files, ...runtime];
  };
}
