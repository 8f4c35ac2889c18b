import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { unpackedDirectory } from './bundle-paths.ts';
import { packTar } from './bundle-tar.ts';
import { sha256 } from './hash-file.ts';
import { mergeBundles } from './merge-bundles.ts';
import { openBundle } from './open-bundle.ts';
import { sampleContents, sampleManifest, writeSampleBundle } from './sample-bundle.ts';
import { verifyBundle } from './verify-bundle.ts';
import { writeTar } from './write-tar.ts';

let scratch = '';
let bundle = '';
let tar = '';

beforeEach(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'trusted-bundle-'));
  vi.stubEnv('XDG_CACHE_HOME', join(scratch, 'cache'));
  bundle = join(scratch, 'bundle');
  tar = join(scratch, 'bundle.tar');
  await writeSampleBundle(bundle);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(scratch, { recursive: true });
});

/** Signs as `minisign -l` does. */
function signer() {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const raw = Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url');
  const start = Buffer.from('Ed12345678');
  return {
    publicKey: Buffer.concat([start, raw]).toString('base64'),
    signatureOf: (message: string) => {
      const signature = sign(null, Buffer.from(message), privateKey);
      const global = sign(null, Buffer.concat([signature, Buffer.from('x')]), privateKey);
      return `untrusted comment: \n${Buffer.concat([start, signature]).toString('base64')}\ntrusted comment: x\n${global.toString('base64')}\n`;
    },
  };
}

const manifest = () => readFile(join(bundle, 'manifest.json'), 'utf8');

test('openBundle: accepts a signed bundle, also as a tar and after another signature', async () => {
  const { publicKey, signatureOf } = signer();
  await packTar(bundle, tar);
  const trust = { publicKey };
  for (const path of [bundle, tar]) {
    await expect(openBundle(path, { trust })).rejects.toMatchObject({ code: 'BUNDLE', message: expect.stringContaining('is not signed') });
  }
  // The unsigned tar was not unpacked.
  expect(await readdir(unpackedDirectory()).catch(() => [])).toEqual([]);
  await writeFile(join(bundle, 'manifest.json.minisig'), signatureOf(await manifest()));
  await packTar(bundle, tar);
  for (const path of [bundle, tar]) {
    expect((await openBundle(path, { trust })).manifest).toEqual(sampleManifest());
    expect((await verifyBundle(path, { trust })).versions).toEqual([sampleManifest()]);
    await expect(openBundle(path, { trust: { publicKey: signer().publicKey } })).rejects.toMatchObject({ code: 'BUNDLE' });
  }
});

test('openBundle: refuses a changed manifest with the former signature, and a changed file with a valid one', async () => {
  const { publicKey, signatureOf } = signer();
  const signature = signatureOf(await manifest());
  await writeFile(join(bundle, 'manifest.json.minisig'), signature);
  await writeFile(join(bundle, sampleContents.kube.path), 'other');
  const trust = { publicKey };
  await expect(openBundle(bundle, { trust })).rejects.toThrow(/binaries\/kube: 5 bytes/);
  const text = (await manifest()).replace(sha256(sampleContents.kube.text), sha256('other')).replace('"bytes":18', '"bytes":5');
  await writeFile(join(bundle, 'manifest.json'), text);
  expect((await openBundle(bundle)).manifest.files[0]?.bytes).toBe(5);
  await expect(openBundle(bundle, { trust })).rejects.toThrow(/does not match/);
});

test('openBundle: accepts only the pinned digest, which is the same for a directory and a tar', async () => {
  await packTar(bundle, tar);
  const { digest } = await verifyBundle(tar);
  for (const path of [bundle, tar]) {
    expect((await openBundle(path, { trust: { digest } })).manifest).toEqual(sampleManifest());
    await expect(openBundle(path, { trust: { digest: '0'.repeat(64) } })).rejects.toMatchObject({
      code: 'BUNDLE',
      message: `${path} has the digest sha256:${digest}, but spec.bundle.digest is sha256:${'0'.repeat(64)}; nothing from it was used`,
    });
  }
});

test('mergeBundles: opens each version of the new bundle, and names those that it does not have', async () => {
  const other = join(scratch, 'v1.35.12');
  const newer = JSON.parse((await manifest()).replaceAll('v1.34.4', 'v1.35.12'));
  await writeSampleBundle(other, newer);
  const output = join(scratch, 'both.tar');
  const { contents } = await mergeBundles([bundle, other], { output, emit: () => undefined });
  // The programs and packages of both are equal here; only the list of images differs, not their archive.
  expect(contents.files.map(({ path }) => path)).toContain(sampleContents.runc.path);
  for (const version of ['v1.34.4', 'v1.35.12']) {
    const opened = await openBundle(output, { version });
    expect(opened.manifest.kubernetesVersion).toBe(version);
    expect(await readFile(join(opened.directory, opened.manifest.files[0]?.path ?? ''), 'utf8')).toBe(sampleContents.kube.text);
  }
  await expect(openBundle(output, { version: 'v1.36.7' })).rejects.toMatchObject({
    code: 'BUNDLE',
    message: `the bundle ${output} contains Kubernetes v1.34.4 and v1.35.12, but not v1.36.7`,
  });
});

test('mergeBundles: does not delete a corrupt bundle', async () => {
  await writeFile(join(bundle, sampleContents.kube.path), 'other');
  await expect(mergeBundles([bundle], { output: join(scratch, 'new'), emit: () => undefined })).rejects.toMatchObject({ code: 'BUNDLE' });
  expect(await readFile(join(bundle, sampleContents.kube.path), 'utf8')).toBe('other');
});

test('mergeBundles: keeps a directory that has the manifest.json of another program', async () => {
  const output = join(scratch, 'site');
  await mkdir(join(output, 'images'), { recursive: true });
  await writeFile(join(output, 'manifest.json'), '{"name":"shop"}');
  await writeFile(join(output, 'index.html'), 'mine');
  await expect(mergeBundles([bundle], { output, emit: () => undefined })).rejects.toMatchObject({
    code: 'BUNDLE_BUILD',
    message: `${output} is not empty and does not contain a bundle`,
  });
  expect((await readdir(output)).sort()).toEqual(['images', 'index.html', 'manifest.json']);
});

test.for(['manifest.json', 'binaries'])('mergeBundles: replaces a bundle whose %s is damaged', async (name) => {
  const output = join(scratch, 'damaged');
  await writeSampleBundle(output);
  await (name === 'binaries' ? rm(join(output, name), { recursive: true }) : writeFile(join(output, name), ''));
  await mergeBundles([bundle], { output, emit: () => undefined });
  await expect(verifyBundle(output)).resolves.toBeDefined();
});

test('mergeBundles: keeps the files that a user has put into a bundle', async () => {
  const output = join(scratch, 'used');
  await writeSampleBundle(output);
  await writeFile(join(output, 'images', 'shop.tar'), 'mine');
  await expect(mergeBundles([bundle], { output, emit: () => undefined })).rejects.toMatchObject({
    message: `${output} has files that are not part of a bundle: images/shop.tar`,
  });
  expect(await readFile(join(output, 'images', 'shop.tar'), 'utf8')).toBe('mine');
});

test('mergeBundles: replaces a tar only if it is a bundle, even a truncated one', async () => {
  const merge = () => mergeBundles([bundle], { output: tar, emit: () => undefined });
  await writeFile(join(scratch, 'saved'), '[{"RepoTags":["shop:1"]}]');
  await writeTar(tar, [{ kind: 'file', path: 'manifest.json', source: join(scratch, 'saved'), mode: 0o644 }]);
  const saved = await readFile(tar);
  await expect(merge()).rejects.toMatchObject({ message: `${tar} exists and is not a bundle` });
  expect(await readFile(tar)).toEqual(saved);
  await packTar(bundle, tar);
  await truncate(tar, (await readFile(tar)).length - 2000);
  await merge();
  await expect(verifyBundle(tar)).resolves.toBeDefined();
});
