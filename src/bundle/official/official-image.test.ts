import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { place, sha256Of } from '../../../test/parts/local-mirror.ts';
import { runLocal } from '../../local/run-local.ts';
import type { BuildContext } from '../build-context.ts';
import { sha256 } from '../hash-file.ts';
import { digestOf, writeOciArchive } from './oci-archive.ts';
import { officialImage } from './official-image.ts';
import { sourcesOf } from './sources.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-image-'));
const pathBefore = process.env.PATH;
const sources = sourcesOf({ registry: 'http://127.0.0.1:5000/google_containers' });
const config = '{"architecture":"amd64"}';
const layer = 'a layer';
const manifest = JSON.stringify({
  schemaVersion: 2,
  mediaType: 'application/vnd.docker.distribution.manifest.v2+json',
  config: { digest: `sha256:${sha256(config)}` },
  layers: [{ digest: `sha256:${sha256(layer)}` }],
});
const pause = 'registry.k8s.io/pause:3.10.1';
let context: BuildContext;

/** Copies the same image for every name, unless refusals/NAME:TAG has a message of skopeo. */
const skopeo = `#!/bin/sh
for word; do source=$target target=$word; done
echo "$*" >> ${scratch}/calls
refusal=${scratch}/refusals/\${source##*google_containers/}
if [ -e "$refusal" ]; then
  echo "time=\\"2026-12-22T20:18:56Z\\" level=fatal msg=$(cat "$refusal")" >&2
  exit 1
fi
cp ${scratch}/image/* "\${target#dir:}/"
`;

beforeAll(() => {
  place(scratch, 'bin/skopeo', '');
  writeFileSync(join(scratch, 'bin/skopeo'), skopeo);
  place(scratch, 'image/manifest.json', manifest);
  place(scratch, `image/${sha256(config)}`, config);
  place(scratch, `image/${sha256(layer)}`, layer);
});
beforeEach(async () => {
  process.env.PATH = `${scratch}/bin:${pathBefore}`;
  await runLocal(['chmod', '755', join(scratch, 'bin/skopeo')]);
  context = { parts: mkdtempSync(join(scratch, 'parts-')), log: join(scratch, 'log'), emit: () => undefined, signal: undefined };
  writeFileSync(join(scratch, 'calls'), '');
  rmSync(join(scratch, 'refusals'), { recursive: true, force: true });
});
afterAll(() => {
  process.env.PATH = pathBefore;
  rmSync(scratch, { recursive: true });
});

const refuse = (image: string, message: string) => place(scratch, `refusals/${image}`, JSON.stringify(message));

describe('officialImage', () => {
  test('copies an image once, for the architecture of the hosts', async () => {
    await officialImage(context, sources, pause, 'amd64');
    await officialImage(context, sources, pause, 'amd64');
    expect(await readFile(join(scratch, 'calls'), 'utf8')).toMatch(
      /^--version\n--override-os linux --override-arch amd64 copy .*--src-tls-verify=false docker:\/\/127\.0\.0\.1:5000\/google_containers\/pause:3\.10\.1 dir:\S+\n$/,
    );
  });

  test('finds coredns in mirrors for kubeadm, which have no folder for it', async () => {
    refuse('coredns/coredns:v1.12.1', 'initializing source docker://x: reading manifest v1.12.1 in x: denied');
    await officialImage(context, sources, 'registry.k8s.io/coredns/coredns:v1.12.1', 'amd64');
    expect(await readFile(join(scratch, 'calls'), 'utf8')).toContain('google_containers/coredns:v1.12.1 ');
  });

  test('rejects an image for another architecture', async () => {
    await expect(officialImage(context, sources, pause, 'arm64')).rejects.toMatchObject({
      message: '127.0.0.1:5000/google_containers/pause:3.10.1 is an image for amd64, not for arm64',
    });
  });

  test.each([
    ['reading manifest 3.10.1 in 127.0.0.1:5000/pause: manifest unknown: manifest unknown', 'BUNDLE_BUILD', /--kubernetes or --registry/],
    ['reading manifest 3.10.1 in x: unauthorized: authentication required', 'BUNDLE_BUILD', /skopeo login 127\.0\.0\.1:5000/],
    ['pinging container registry x: Get "https://x/v2/": http: server gave HTTP response to HTTPS client', 'BUNDLE_BUILD', /http:\/\/127/],
    ['pinging container registry x: Get "https://x/v2/": dial tcp 127.0.0.1:1: connect: connection refused', 'BUNDLE_BUILD', /HTTPS_PROXY/],
    ['writing blob: write /parts/dir-put-blob1: no space left on device', 'DISK_FULL', /df -h/],
  ])('says why: %s', async (reason, code, remedy) => {
    refuse('pause:3.10.1', `initializing source docker://127.0.0.1:5000/google_containers/pause:3.10.1: ${reason}`);
    await expect(officialImage(context, sources, pause, 'amd64')).rejects.toMatchObject({
      code,
      message: `cannot copy the image 127.0.0.1:5000/google_containers/pause:3.10.1: ${reason}`,
      remedy: expect.stringMatching(remedy),
    });
  });
});

test('writeOciArchive: keeps the digest of the registry, and writes shared layers once', async () => {
  const references = [pause, 'registry.k8s.io/kube-proxy:v1.34.4'];
  const images = await Promise.all(
    references.map(async (reference) => ({ reference, part: await officialImage(context, sources, reference, 'amd64') })),
  );
  const file = join(scratch, 'images.tar');
  mkdirSync(join(scratch, 'images'));
  await writeOciArchive(file, 'amd64', images);
  await runLocal(['tar', '-xf', file, '-C', join(scratch, 'images')]);
  const { manifests } = JSON.parse(await readFile(join(scratch, 'images/index.json'), 'utf8'));
  expect(images.map(digestOf)).toEqual([`sha256:${sha256(manifest)}`, `sha256:${sha256(manifest)}`]);
  expect(manifests).toEqual(
    references.map((reference) =>
      expect.objectContaining({
        mediaType: 'application/vnd.docker.distribution.manifest.v2+json',
        digest: `sha256:${sha256(manifest)}`,
        size: manifest.length,
        annotations: expect.objectContaining({ 'io.containerd.image.name': reference }),
      }),
    ),
  );
  const { stdout } = await runLocal(['tar', '--list', '--file', file]);
  expect(stdout.match(/blobs\/sha256\/\w+/g)).toHaveLength(3);
  for (const hash of [sha256(manifest), sha256(config), sha256(layer)])
    expect(sha256Of(join(scratch, 'images/blobs/sha256', hash))).toBe(hash);
});
