import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { hostArchitecture } from './bundle-paths.ts';
import { createdBundle, findBundle } from './find-bundle.ts';
import { writeTar } from './write-tar.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-find-bundle-'));
  vi.stubEnv('XDG_CACHE_HOME', join(directory, 'cache'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function bundle(path: string, kubernetesVersion: string): string {
  const place = join(directory, path);
  mkdirSync(place, { recursive: true });
  writeFileSync(join(place, 'manifest.json'), JSON.stringify({ kubernetesVersion, architecture: hostArchitecture() }));
  return place;
}

test('findBundle: the neighbour of the present bundle, which is for the same release, before those in the cache', async () => {
  const current = bundle('own/v1.34.4-bookworm-amd64', 'v1.34.4');
  const cached = bundle('cache/trivet/bundles/v1.35.12-trixie-amd64', 'v1.35.12');
  expect(await findBundle('v1.34.4', current)).toBe(current);
  expect(await findBundle('v1.35.12', current)).toBe(cached);
  const neighbour = bundle('own/v1.35.12-bookworm-amd64', 'v1.35.12');
  expect(await findBundle('v1.35.12', current)).toBe(neighbour);
  expect(await findBundle('v1.35.12', undefined)).toBe(cached);
});

test('findBundle: the present bundle, if it has the other version too, also as a tar', async () => {
  const both = bundle('own/both', 'v1.34.4');
  const manifest = { formatVersion: 2, versions: [{ kubernetesVersion: 'v1.34.4' }, { kubernetesVersion: 'v1.35.12' }] };
  writeFileSync(join(both, 'manifest.json'), JSON.stringify(manifest));
  const tar = join(directory, 'both.tar');
  await writeTar(tar, [{ kind: 'file', path: 'manifest.json', source: join(both, 'manifest.json'), mode: 0o644 }]);
  bundle('cache/trivet/bundles/v1.35.12-trixie-amd64', 'v1.35.12');
  expect(await findBundle('v1.35.12', both)).toBe(both);
  expect(await findBundle('v1.35.12', tar)).toBe(tar);
});

test('createdBundle: only for the wanted releases', async () => {
  const name = `v1.34.4-v1.35.12-bookworm-${hostArchitecture()}`;
  const both = bundle(`cache/trivet/bundles/${name}`, 'v1.35.12');
  expect(await createdBundle('v1.35.12')).toBeUndefined();
  expect(await createdBundle('v1.35.12', ['bookworm'])).toBe(both);
  expect(await createdBundle('v1.36.7', ['bookworm'])).toBeUndefined();
});

test('findBundle: names the command that creates a missing one, for the release of the hosts', async () => {
  // Its name is not what it contains.
  bundle('cache/trivet/bundles/v1.36.8-trixie-amd64', 'v1.36.1');
  await expect(findBundle('v1.36.8', '/bundles/v1.34.4-bookworm-amd64')).rejects.toMatchObject({
    code: 'BUNDLE',
    message: 'there is no bundle of Kubernetes v1.36.8, which the upgrade needs; nothing was changed',
    remedy: expect.stringContaining('trivet bundle create --kubernetes 1.36 --release bookworm;'),
  });
});
