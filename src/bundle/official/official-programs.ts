/** The programs of a bundle as their projects release them: kubeadm, kubelet, kubectl, crictl, and those of etcd. */

import { chmod, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Architecture } from '../../model/bundle.ts';
import { Failure } from '../../model/failure.ts';
import { cniPlugins, cniVersion } from '../../versions/cni-plugins.ts';
import { containerRuntime } from '../../versions/container-runtime.ts';
import type { Versions } from '../../versions/minor-versions.ts';
import { minorOf } from '../../versions/versions.ts';
import { type BuildContext, runBuildTool } from '../build-context.ts';
import { cachedPart, type Part } from '../cached-part.ts';
import { download, downloadText } from './download.ts';
import type { Sources } from './sources.ts';

export interface Release {
  /** Name of the part. */
  readonly name: string;
  /** Address without its scheme; Sources.files is put before it. */
  readonly path: string;
  /** Address of the file with its SHA-256. */
  readonly checksum: string;
  /** Paths of the programs in a .tar.gz; undefined if the file itself is the program. */
  readonly programs?: readonly string[];
}

export function releases({ kubernetes, etcd }: Versions, architecture: Architecture): readonly Release[] {
  const core = `dl.k8s.io/release/${kubernetes}/bin/linux/${architecture}`;
  const etcdRelease = `github.com/etcd-io/etcd/releases/download/v${etcd}`;
  const etcdArchive = `etcd-v${etcd}-linux-${architecture}`;
  // cri-tools has a release for each minor of Kubernetes, and few patches.
  const tools = `v${minorOf(kubernetes)}.0`;
  const crictl = `github.com/kubernetes-sigs/cri-tools/releases/download/${tools}/crictl-${tools}-linux-${architecture}.tar.gz`;
  return [
    ...['kubeadm', 'kubelet', 'kubectl'].map((name) => ({ name, path: `${core}/${name}`, checksum: `${core}/${name}.sha256` })),
    {
      name: 'etcd',
      path: `${etcdRelease}/${etcdArchive}.tar.gz`,
      checksum: `${etcdRelease}/SHA256SUMS`,
      programs: ['etcd', 'etcdctl', 'etcdutl'].map((program) => `${etcdArchive}/${program}`),
    },
    { name: 'crictl', path: crictl, checksum: `${crictl}.sha256`, programs: ['crictl'] },
  ];
}

/** containerd, runc and the CNI plugins, all static: they run on every distribution. */
export function runtimeReleases(architecture: Architecture): readonly Release[] {
  const { containerd, runc } = containerRuntime;
  const archive = `github.com/containerd/containerd/releases/download/v${containerd}/containerd-static-${containerd}-linux-${architecture}.tar.gz`;
  const runcRelease = `github.com/opencontainers/runc/releases/download/v${runc}`;
  const plugins = `github.com/containernetworking/plugins/releases/download/v${cniVersion}/cni-plugins-linux-${architecture}-v${cniVersion}.tgz`;
  return [
    {
      name: 'containerd',
      path: archive,
      checksum: `${archive}.sha256sum`,
      programs: ['containerd', 'ctr', 'containerd-shim-runc-v2'].map((program) => `bin/${program}`),
    },
    { name: 'runc', path: `${runcRelease}/runc.${architecture}`, checksum: `${runcRelease}/runc.sha256sum` },
    { name: 'cni-plugins', path: plugins, checksum: `${plugins}.sha256`, programs: Object.keys(cniPlugins).map((name) => `./${name}`) },
  ];
}

/** Returns the cached programs of a release, or downloads them. The server is not part of the key: the content is the same everywhere. */
export function officialProgram(context: BuildContext, sources: Sources, release: Release): Promise<Part> {
  const { name, path, programs = [] } = release;
  return cachedPart(context.parts, `official-${name}`, [path], async (directory) => {
    const sha256 = await publishedChecksum(context, sources, release);
    const url = `${sources.files}${path}`;
    context.emit({ kind: 'progress', task: 'bundle', message: `downloading ${url}` });
    const file = join(downloadsDirectory(context), `${name}-${sha256}`);
    await download(context, { url, sha256, path: file });
    if (programs.length === 0) await rename(file, join(directory, name));
    else {
      const depth = Math.max(...programs.map((program) => program.split('/').length)) - 1;
      const remedy = 'the release has another layout than expected: compile it (--from source)';
      await runBuildTool(context, ['tar', '-xzof', file, '-C', directory, `--strip-components=${depth}`, ...programs], {
        remedy,
      });
      await rm(file);
    }
    for (const program of programs.length === 0 ? [name] : programs) await chmod(join(directory, program.replace(/.*\//, '')), 0o755);
  });
}

/** Directory of partial files, in case a download is interrupted. */
export function downloadsDirectory({ parts }: BuildContext): string {
  return join(parts, 'downloads');
}

/** Asks the project's own server first, and the mirror if it does not respond. */
async function publishedChecksum(context: BuildContext, { checksums }: Sources, { name, path, checksum }: Release): Promise<string> {
  for (const [index, files] of checksums.entries()) {
    const isLast = index === checksums.length - 1;
    try {
      const found = checksumIn(await downloadText(context, `${files}${checksum}`, isLast ? 3 : 0), path.replace(/.*\//, ''));
      if (found !== undefined) return found;
      throw new Failure('BUNDLE_BUILD', `${files}${checksum} does not contain the SHA-256 of ${name}`, {
        remedy: 'a proxy or mirror may have returned another page: open the address in a browser, or use another --mirror',
      });
    } catch (error) {
      if (isLast || context.signal?.aborted) throw error;
      const message = `${name}: its checksum comes from the mirror too, because the project's own server does not provide it`;
      context.emit({ kind: 'progress', task: 'bundle', message });
    }
  }
  throw new Failure('INTERNAL', 'no server for checksums');
}

/** Parses `HASH`, or lines of sha256sum: `HASH  etcd-v3.6.5-linux-amd64.tar.gz`. */
export function checksumIn(text: string, file: string): string | undefined {
  const lines = text
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+\*?/));
  const [hash] = lines.find(([, name]) => name === file) ?? lines.find((words) => lines.length === 1 && words.length === 1) ?? [];
  return hash !== undefined && /^[0-9a-f]{64}$/.test(hash) ? hash : undefined;
}
