/** A tiny bundle with every kind of file that `up` needs, written to a directory. */

import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Bundle, BundleFile, BundlePart } from '../../src/model/bundle.ts';
import { cniFolder, cniPlugins } from '../../src/versions/cni-plugins.ts';
import { type ContainerRuntime, runtimeFolder } from '../../src/versions/container-runtime.ts';
import { defaultKubernetesVersion, knownVersions, versionsToBuild } from '../../src/versions/versions.ts';
import { digest } from './machine-state.ts';

const registry = 'registry.k8s.io';

/** `version`: of Kubernetes, with the leading v. */
export function imagesOf(version: string): readonly string[] {
  const { etcd, coredns, pause } = versionsToBuild(version);
  return [
    ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((name) => `${registry}/${name}:${version}`),
    `${registry}/etcd:${etcd}-0`,
    `${registry}/coredns/coredns:${coredns}`,
    `${registry}/pause:${pause}`,
  ];
}

/** The version whose archive has this content. */
export function versionOfArchive(content: string): string {
  return knownVersions.find(({ kubernetes }) => content.endsWith(` ${kubernetes}\n`))?.kubernetes ?? defaultKubernetesVersion;
}

const runtimePrograms = ['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc'];

/** Debian release of the packages and of fake machines. */
export const fakeRelease = 'trixie';

/** `runtime`: the versions of containerd, runc and the CNI plugins; default: the bundle has none but Debian's. */
export async function fakeBundle(
  directory: string,
  version: string = defaultKubernetesVersion,
  runtime?: ContainerRuntime & { readonly cni?: string; readonly tools?: string },
): Promise<Bundle> {
  const { etcd: etcdVersion, pause } = versionsToBuild(version);
  const images = imagesOf(version);
  const file = async (part: BundlePart, path: string, more: Partial<BundleFile>): Promise<BundleFile> => {
    const text = `the bundle's ${path}${version === defaultKubernetesVersion ? '' : ` ${version}`}\n`;
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), text);
    return { part, path, sha256: digest(text), bytes: Buffer.byteLength(text), ...more };
  };
  const packageFile = (name: string, needs: readonly string[]) =>
    file('package', `packages/${fakeRelease}/${name}_1.0_amd64.deb`, { package: { name, version: '1.0', release: fakeRelease, needs } });
  const plugins = (cni: string) =>
    Object.keys(cniPlugins).map((name) => file('binary', `binaries/${cniFolder(cni)}/${name}`, { names: [name] }));
  const files = [
    await file('binary', 'binaries/kube', { names: ['kubelet', 'kubeadm', 'kubectl'] }),
    await file('binary', 'binaries/etcdctl', { names: ['etcdctl'] }),
    ...(runtime === undefined
      ? []
      : await Promise.all(runtimePrograms.map((name) => file('binary', `binaries/${runtimeFolder(runtime)}/${name}`, { names: [name] })))),
    ...(runtime?.cni === undefined ? [] : await Promise.all(plugins(runtime.cni))),
    ...(runtime?.tools === undefined ? [] : [await file('binary', `binaries/${runtime.tools}/tools.tar.gz`, { names: [] })]),
    await file('image', 'images/cluster.tar', { images }),
    await packageFile('containerd', ['runc']),
    await packageFile('runc', []),
    await packageFile('containernetworking-plugins', []),
    await packageFile('keepalived', ['libnl-3-200']),
    await packageFile('libnl-3-200', []),
    await packageFile('curl', []),
    await packageFile('openssl', []),
  ];
  const { path, sha256, bytes } = await file('package', 'packages.tar', {});
  return {
    directory,
    manifest: {
      formatVersion: 1,
      kubernetesVersion: version,
      architecture: 'amd64',
      etcdVersion,
      pauseImage: `${registry}/pause:${pause}`,
      files,
    },
    packageArchives: [{ release: fakeRelease, path: join(directory, path), sha256, bytes }],
  };
}
