/** The container images of a bundle. Most of them share one layer with a single binary. */

import { join } from 'node:path';
import type { Versions } from '../versions/minor-versions.ts';
import { etcdImageTag } from '../versions/versions.ts';
import type { Part } from './cached-part.ts';
import type { Programs } from './go-programs.ts';
import type { Image, Layer } from './image-archive.ts';
import type { TarEntry } from './write-tar.ts';

const registry = 'registry.k8s.io';

/** Returns the sandbox image, the same as kubeadm's. */
export function pauseImage({ pause }: Versions): string {
  return `${registry}/pause:${pause}`;
}

/**
 * Protocol names for the output of nft. Without them it prints 6 instead of tcp. A restarted kube-proxy would then consider all entries
 * of its maps outdated and delete them: no Service would work on that node until the next restart.
 */
const protocols = 'icmp 1 ICMP\ntcp 6 TCP\nudp 17 UDP\nipv6-icmp 58 IPv6-ICMP\nsctp 132 SCTP\n';

/** Returns the images of each archive. The test application has its own archive, which production clusters do not load. */
export function bundleImages(programs: Programs, proxy: Part, versions: Versions): Readonly<Record<'cluster' | 'hello', readonly Image[]>> {
  const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
  const kube: Layer = {
    name: 'kube',
    entries: [
      { kind: 'directory', path: 'tmp', mode: 0o1777 },
      program(programs.kubernetes, 'kube', 'usr/local/bin/kube'),
      ...[...components, 'kube-proxy', 'kubectl', 'etcd', 'etcdctl', 'etcdutl'].map(
        (name): TarEntry => ({ kind: 'link', path: `usr/local/bin/${name}`, target: 'kube' }),
      ),
    ],
  };
  return {
    cluster: [
      {
        references: [
          ...components.map((name) => `${registry}/${name}:${versions.kubernetes}`),
          `${registry}/etcd:${etcdImageTag(versions.etcd)}`,
        ],
        layers: [kube],
      },
      { references: [`${registry}/kube-proxy:${versions.kubernetes}`], layers: [kube, nftLayer(proxy)] },
      ...nodeImages(programs, versions),
    ],
    hello: helloImages(programs.hello),
  };
}

export function nftLayer(proxy: Part): Layer {
  return {
    name: 'nft',
    entries: [
      { kind: 'text', path: 'etc/protocols', text: protocols },
      ...Object.keys(proxy.files).map((path) => program(proxy, path, path)),
    ],
  };
}

export function nodeImages(programs: Pick<Programs, 'pause' | 'coredns'>, versions: Versions): readonly Image[] {
  return [
    { references: [pauseImage(versions)], layers: [single(programs.pause, 'pause')], entrypoint: ['/pause'] },
    {
      references: [`${registry}/coredns/coredns:${versions.coredns}`],
      layers: [single(programs.coredns, 'coredns')],
      entrypoint: ['/coredns'],
    },
  ];
}

/** The two versions of the drills' application. */
export function helloImages(hello: Part): readonly Image[] {
  return ['v1', 'v2'].map((version) => ({
    references: [`trivet.dev/hello:${version}`],
    layers: [single(hello, 'hello')],
    entrypoint: ['/hello'],
    environment: [`HELLO_VERSION=${version}`],
  }));
}

/** An image with etcd's released programs: registry.k8s.io does not have every patch of etcd. */
export function etcdImage(etcd: Part, versions: Versions): Image {
  const programs = ['etcd', 'etcdctl', 'etcdutl'].map((name) => program(etcd, name, `usr/local/bin/${name}`));
  return {
    references: [`${registry}/etcd:${etcdImageTag(versions.etcd)}`],
    layers: [{ name: 'etcd', entries: [{ kind: 'directory', path: 'tmp', mode: 0o1777 }, ...programs] }],
  };
}

function single(part: Part, name: string): Layer {
  return { name, entries: [program(part, name, name)] };
}

export function program(part: Part, name: string, path: string): TarEntry {
  return { kind: 'file', path, source: join(part.directory, name), mode: 0o755 };
}
