/** A bundle from official releases: created from a mirror and a registry on this computer, with small files. Needs no hosts. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { networkPolicy } from '../../src/addons/network-policy/network-policy.ts';
import { manifestOf } from '../../src/bundle/bundle-tar.ts';
import { writeImageArchive } from '../../src/bundle/image-archive.ts';
import { localProgram } from '../../src/bundle/local-program.ts';
import { openBundle } from '../../src/bundle/open-bundle.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../src/versions/versions.ts';
import { trivet } from './on-lab.ts';
import { type OfficialServers, officialServers } from './parts/official-servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-official-'));
const output = join(scratch, 'bundle.tar');
const { kubernetes, coredns, pause } = versionsToBuild(defaultKubernetesVersion);
const references = [
  ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((name) => `${name}:${kubernetes}`),
  ...[`coredns/coredns:${coredns}`, `pause:${pause}`],
]
  .map((name) => `registry.k8s.io/${name}`)
  .concat(Object.values(networkPolicy.images).map(({ reference }) => reference));
let servers: OfficialServers;

beforeAll(async () => {
  const program = join(scratch, 'program');
  writeFileSync(program, '#!/bin/sh\necho "$0"\n', { mode: 0o755 });
  const archive = join(scratch, 'images.tar');
  const layer = {
    name: 'program',
    entries: [{ kind: 'file', path: 'usr/local/bin/kube-apiserver', source: program, mode: 0o755 }],
  } as const;
  await writeImageArchive(archive, process.arch === 'x64' ? 'amd64' : 'arm64', [{ references, layers: [layer] }]);
  mkdirSync(join(scratch, 'servers'));
  servers = await officialServers(join(scratch, 'servers'), { program, archive, references });
});

afterAll(async () => {
  await servers.close();
  rmSync(scratch, { recursive: true });
});

/** With its own cache, whose lock the compiler does not hold, but Go's is shared. */
const env = { XDG_CACHE_HOME: join(scratch, 'cache'), GOCACHE: join(homedir(), '.cache', 'go-build') };
const create = (...flags: readonly string[]) => trivet(['bundle', 'create', '--output', output, ...flags], { env });

test('an unreachable registry is named, and the next run continues', async () => {
  const { code, stderr } = await create(...servers.flags, '--registry', 'http://127.0.0.1:1');
  expect(code).toBe(1);
  expect(stderr).toMatch(/error BUNDLE_BUILD: cannot copy the image 127\.0\.0\.1:1\/.*refused\nnext: /);
  servers.requests.length = 0;
  expect(await create(...servers.flags)).toMatchObject({ code: 0, stdout: `${output}\n` });
  expect(servers.requests.filter((request) => request.includes('/kubeadm'))).toEqual([]);
});

test('the bundle is complete, and names the digests of the images in the registry', async () => {
  expect(await trivet(['bundle', 'verify', output])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`complete: Kubernetes ${kubernetes}, 21 binaries, 6 image archives`),
  });
  const { files } = JSON.parse(await manifestOf(output));
  expect(Object.assign({}, ...files.map(({ digests }: { digests?: object }) => digests))).toEqual(servers.digests);
});

test('it has the programs that open the past on this computer', async () => {
  const unpacked = mkdtempSync(join(scratch, 'unpacked-'));
  await runLocal(['tar', '-xf', output, '-C', unpacked]);
  const bundle = await openBundle(unpacked, { emit: () => undefined });
  for (const name of ['kube-apiserver', 'kubectl', 'etcd', 'etcdutl', 'rclone']) {
    const path = await localProgram(bundle, name, join(scratch, 'bin'));
    expect((await runLocal([path ?? 'false', 'version'])).stdout).toContain(name);
  }
});

test('a second run needs no server', async () => {
  servers.requests.length = 0;
  expect((await create()).code).toBe(0);
  expect(servers.requests).toEqual([]);
});

test('its images can be pushed to a registry, where they keep their digests', async () => {
  const registry = servers.flags.at(-1) ?? '';
  expect(await trivet(['bundle', 'push', `${registry}/copy`, output], { env })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`{ host: registry.k8s.io, mirror: ${registry}/copy }`),
  });
  for (const [reference, digest] of Object.entries(servers.digests)) {
    const [, path = '', tag = ''] = /^[^/]+\/(.+):(.+)$/.exec(reference) ?? [];
    const accept = 'application/vnd.docker.distribution.manifest.v2+json';
    const found = await fetch(`${registry}/v2/copy/${path}/manifests/${tag}`, { headers: { accept } });
    expect([reference, found.headers.get('docker-content-digest')]).toEqual([reference, digest]);
  }
});

test('Helm, and images from a registry and an archive, join the bundle of a cluster file, stay in it, and are pushed', async () => {
  const registry = servers.flags.at(-1) ?? '';
  const [file, saved, image] = [join(scratch, 'cluster.yaml'), join(scratch, 'saved.tar'), `example.invalid/pause:${pause}`];
  await runLocal(['skopeo', 'copy', `docker-archive:${scratch}/images.tar`, `oci-archive:${saved}:example.invalid/saved:1`]);
  writeFileSync(
    join(scratch, 'pod.yaml'),
    `{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { containers: [{ image: "${image}" }] } }`,
  );
  const spec = {
    bundle: output,
    hosts: [{ name: 'm1', address: '198.51.100.1', roles: ['master'] }],
    registries: [{ host: 'example.invalid', mirror: registry }],
    addons: [{ name: 'own', manifests: ['pod.yaml'] }],
  };
  writeFileSync(file, JSON.stringify({ apiVersion: 'trivet.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'a' }, spec }));
  const files = async () => JSON.parse(await manifestOf(output)).files;
  const expected = [...(await files()), { images: ['example.invalid/saved:1'] }, { path: 'binaries/helm' }, { images: [image] }];
  expect(await trivet(['bundle', 'create', '-f', file, '--helm', '--image', saved, ...servers.flags], { env })).toMatchObject({
    code: 0,
    stdout: `${output}\n`,
  });
  expect(await files()).toMatchObject(expected);
  const byPath = async () => Object.groupBy<string, { path: string }>(await files(), ({ path }) => path);
  const first = await byPath();
  expect([(await create()).code, await byPath()]).toEqual([0, first]);
  expect((await trivet(['bundle', 'push', `${registry}/more`, output], { env })).stdout).toContain('host: example.invalid');
  expect(await (await fetch(`${registry}/v2/more/saved/tags/list`)).json()).toMatchObject({ tags: ['1'] });
});
