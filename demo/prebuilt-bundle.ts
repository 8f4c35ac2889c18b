/**
 * A bundle for the demo alone, where the official servers do not answer: conda-forge's Kubernetes and Debian's containerd, so that only etcd
 * and CoreDNS are compiled. The reasons are in docs/decisions/0060-a-prebuilt-kubernetes-for-the-demo.md.
 */

import { existsSync } from 'node:fs';
import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type BuildContext, runBuildTool } from '../src/bundle/build-context.ts';
import { etcdImage, helloImages, nftLayer, nodeImages, program } from '../src/bundle/bundle-images.ts';
import { cachedPart, type Part } from '../src/bundle/cached-part.ts';
import { condaUrl, unpackConda } from '../src/bundle/conda-package.ts';
import { createBundle } from '../src/bundle/create-bundle.ts';
import { goEnvironment, goVersion, kubernetesModule, ownProgram, runGo } from '../src/bundle/go-programs.ts';
import type { Image } from '../src/bundle/image-archive.ts';
import { sideBySide } from '../src/bundle/official/side-by-side.ts';
import { proxyRoot } from '../src/bundle/proxy-root.ts';
import { imageFile, type SourceFile, sourceFile } from '../src/bundle/source-file.ts';
import { cacheDirectory } from '../src/local/directories.ts';
import { runLocal } from '../src/local/run-local.ts';
import type { Emit } from '../src/model/event.ts';
import { versionsToBuild } from '../src/versions/versions.ts';

const versions = { ...versionsToBuild('1.34'), kubernetes: 'v1.34.3' };
const packages = {
  client: '1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e',
  node: 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
  server: '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
};
const packageOf = (name: string): string => `kubernetes-${name}-${versions.kubernetes.slice(1)}-h6950dcc_0`;
const architecture = 'amd64';
const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const remedy = 'see the log; or compile all of Kubernetes for the demo: ./trivet bundle create';

/** Not among the other bundles, where `up` would find it for a real cluster. */
const output = join(cacheDirectory(), 'demo-bundle');

export const prebuiltOrigin = `Kubernetes ${versions.kubernetes} from conda-forge, and containerd from Debian; etcd ${versions.etcd} and CoreDNS are compiled here`;

export async function hasPrebuilt(): Promise<boolean> {
  if (process.arch !== 'x64') return false;
  return existsSync(output) || (await runLocal(['curl', '-fsIL', '--max-time', '20', condaUrl(packageOf('client'))])).code === 0;
}

/** Returns its path. */
export async function prebuiltBundle(emit: Emit): Promise<string> {
  return (await createBundle({ from: 'source', versions: [versions], supply: files, output, emit })).directory;
}

async function files(context: BuildContext): Promise<readonly SourceFile[]> {
  const [{ kubernetes, proxy }, own] = await sideBySide(context, 2, (run) => Promise.all([run(downloaded), run(compiled)]));
  // The programs need the dynamic loader, which the layer of nft has.
  const image = (name: string): Image => ({
    references: [`registry.k8s.io/${name}:${versions.kubernetes}`],
    layers: [
      nftLayer(proxy),
      { name, entries: [{ kind: 'directory', path: 'tmp', mode: 0o1777 }, program(kubernetes, `bin/${name}`, `usr/local/bin/${name}`)] },
    ],
  });
  const binaries = (part: Part, prefix: string, ...names: readonly string[]): readonly SourceFile[] =>
    names.map((name) => sourceFile(part, prefix + name, { part: 'binary', path: `binaries/${name}`, names: [name] }));
  return [
    ...binaries(kubernetes, 'bin/', 'kubeadm', 'kubectl', 'kubelet'),
    ...binaries(own.etcd, '', 'etcd', 'etcdctl', 'etcdutl'),
    await imageFile(context, architecture, 'control-plane', [...controlPlane.map(image), etcdImage(own.etcd, versions)]),
    await imageFile(context, architecture, 'node', [image('kube-proxy'), ...nodeImages(own, versions)]),
    await imageFile(context, architecture, 'hello', helloImages(own.hello)),
  ];
}

async function downloaded(context: BuildContext): Promise<Readonly<Record<'kubernetes' | 'proxy', Part>>> {
  const kubernetes = await cachedPart(context.parts, 'demo-kubernetes', packages, async (directory) => {
    for (const [name, sha256] of Object.entries(packages))
      await unpackConda(context, { conda: packageOf(name), sha256, path: 'bin' }, directory);
  });
  return { kubernetes, proxy: await proxyRoot(context, architecture, '') };
}

async function compiled(context: BuildContext): Promise<Readonly<Record<'etcd' | 'coredns' | 'pause' | 'hello', Part>>> {
  const compiler = await goVersion(context, versions);
  const build = ['build', '-v', '-trimpath', '-ldflags', '-s -w', '-o'];
  const etcd = await cachedPart(context.parts, 'demo-etcd', [compiler, versions.etcd], async (directory) => {
    const argv = [...build, directory, ...['server', 'etcdctl', 'etcdutl'].map((name) => `go.etcd.io/etcd/${name}/v3`)];
    await runGo(context, { name: 'etcd', cwd: kubernetesModule(versions), usualSeconds: 120, argv });
    await rename(join(directory, 'server'), join(directory, 'etcd'));
  });
  const [main, module] = [join(import.meta.dirname, 'coredns.go'), `github.com/coredns/coredns@${versions.coredns}`];
  const coredns = await cachedPart(context.parts, 'demo-coredns', [compiler, module, await readFile(main, 'utf8')], async (directory) => {
    const found = await runBuildTool(context, ['go', 'mod', 'download', '-json', module], { cwd: directory, env: goEnvironment, remedy });
    await runGo(context, {
      name: 'CoreDNS',
      cwd: JSON.parse(found).Dir,
      usualSeconds: 150,
      argv: [...build, join(directory, 'coredns'), main],
    });
  });
  return { etcd, coredns, pause: await ownProgram(context, compiler, 'pause', 2), hello: await ownProgram(context, compiler, 'hello', 10) };
}
