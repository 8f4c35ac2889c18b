import { mkdtempSync, rmSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { hasCurl, type LocalMirror, place, serveMirror, sha256Of } from '../../../test/parts/local-mirror.ts';
import { runLocal } from '../../local/run-local.ts';
import { versionsToBuild } from '../../versions/versions.ts';
import type { BuildContext } from '../build-context.ts';
import { checksumIn, officialProgram, type Release, releases, runtimeReleases } from './official-programs.ts';
import { sourcesOf } from './sources.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-programs-'));
const files = join(scratch, 'mirror');
const messages: string[] = [];
const emit: BuildContext['emit'] = (event) => void (event.kind === 'progress' && messages.push(event.message));
let mirror: LocalMirror;
let context: BuildContext;

beforeAll(async () => {
  mirror = await serveMirror(files);
});
beforeEach(() => {
  context = { parts: mkdtempSync(join(scratch, 'parts-')), log: join(scratch, 'log'), emit, signal: undefined };
  messages.length = 0;
});
afterAll(async () => {
  await mirror.close();
  rmSync(scratch, { recursive: true });
});

function releaseOf(name: string): Release {
  const found = releases(versionsToBuild('1.34'), 'arm64').find((release) => release.name === name);
  if (found === undefined) throw new Error(name);
  return found;
}

test('releases: the addresses at which the projects publish them', () => {
  expect(releases(versionsToBuild('1.34'), 'arm64').flatMap(({ path, checksum }) => [path, checksum])).toEqual([
    ...['kubeadm', 'kubelet', 'kubectl'].flatMap((name) =>
      ['', '.sha256'].map((suffix) => `dl.k8s.io/release/v1.34.4/bin/linux/arm64/${name}${suffix}`),
    ),
    'github.com/etcd-io/etcd/releases/download/v3.6.5/etcd-v3.6.5-linux-arm64.tar.gz',
    'github.com/etcd-io/etcd/releases/download/v3.6.5/SHA256SUMS',
    ...['', '.sha256'].map(
      (suffix) => `github.com/kubernetes-sigs/cri-tools/releases/download/v1.34.0/crictl-v1.34.0-linux-arm64.tar.gz${suffix}`,
    ),
  ]);
});

test('runtimeReleases: the static programs, for any distribution', () => {
  expect(runtimeReleases('arm64').flatMap(({ path, checksum }) => [path, checksum])).toEqual([
    ...['', '.sha256sum'].map(
      (suffix) => `github.com/containerd/containerd/releases/download/v2.3.8/containerd-static-2.3.8-linux-arm64.tar.gz${suffix}`,
    ),
    ...['runc.arm64', 'runc.sha256sum'].map((file) => `github.com/opencontainers/runc/releases/download/v1.5.4/${file}`),
    ...['', '.sha256'].map(
      (suffix) => `github.com/containernetworking/plugins/releases/download/v1.9.1/cni-plugins-linux-arm64-v1.9.1.tgz${suffix}`,
    ),
  ]);
});

test.skipIf(!hasCurl)('officialProgram: unpacks only the programs of an archive, executable', async () => {
  const etcd = releaseOf('etcd');
  for (const name of ['etcd', 'etcdctl', 'etcdutl', 'README.md']) place(scratch, `etcd-v3.6.5-linux-arm64/${name}`, name);
  place(files, etcd.path, '');
  await runLocal(['tar', '--create', '--gzip', '--file', join(files, etcd.path), 'etcd-v3.6.5-linux-arm64'], { cwd: scratch });
  const other = `${'0'.repeat(64)}  etcd-v3.6.5-linux-amd64.tar.gz\n`;
  place(files, etcd.checksum, `${other}${sha256Of(join(files, etcd.path))}  etcd-v3.6.5-linux-arm64.tar.gz\n`);
  const part = await officialProgram(context, sourcesOf({ mirror: mirror.url }), etcd);
  expect(Object.keys(part.files)).toEqual(['etcd', 'etcdctl', 'etcdutl']);
  expect(await readFile(join(part.directory, 'etcdutl'), 'utf8')).toBe('etcdutl');
  expect((await stat(join(part.directory, 'etcd'))).mode & 0o777).toBe(0o755);
});

test.skipIf(!hasCurl)(
  "officialProgram: prefers the checksum of the project's own server, and says if it comes from the mirror",
  async () => {
    const kubelet = releaseOf('kubelet');
    place(files, kubelet.path, 'kubelet');
    place(files, kubelet.checksum, sha256Of(join(files, kubelet.path)));
    const sources = sourcesOf({ mirror: mirror.url });
    const silent = { ...sources, checksums: ['http://127.0.0.1:1/', ...sources.checksums] };
    expect(Object.keys((await officialProgram(context, silent, kubelet)).files)).toEqual(['kubelet']);
    expect(messages[0]).toContain('kubelet: its checksum comes from the mirror too');

    place(files, `own/${kubelet.checksum}`, '0'.repeat(64));
    const forged = { ...sources, checksums: [`${mirror.url}/own/`, ...sources.checksums] };
    const fresh = { ...context, parts: mkdtempSync(join(scratch, 'parts-')) };
    await expect(officialProgram(fresh, forged, kubelet)).rejects.toMatchObject({ message: expect.stringContaining('instead of 000') });
  },
);

test.skipIf(!hasCurl)('officialProgram: names a page that is no checksum', async () => {
  const kubectl = releaseOf('kubectl');
  place(files, kubectl.checksum, '<html>Log in to the network</html>');
  await expect(officialProgram(context, sourcesOf({ mirror: mirror.url }), kubectl)).rejects.toMatchObject({
    message: `${mirror.url}/${kubectl.checksum} does not contain the SHA-256 of kubectl`,
  });
});

const hash = 'ab'.repeat(32);

test.each([
  [hash, hash],
  [`${hash}\n`, hash],
  [`${hash}  kubelet\n`, hash],
  [`${hash} *kubelet\r\n`, hash],
  [`-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${hash} *kubelet\n-----BEGIN PGP SIGNATURE-----\n`, hash],
  [`${hash}  other\n`, undefined],
  [`${hash}\n${hash}\n`, undefined],
  ['<html>', undefined],
  ['', undefined],
])('checksumIn: %j', (text, expected) => {
  expect(checksumIn(text, 'kubelet')).toBe(expected);
});
