import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { hasCurl } from '../../test/parts/local-mirror.ts';
import { defaultBundlePath, hostArchitecture } from '../bundle/bundle-paths.ts';
import { Failure } from '../model/failure.ts';
import { offerBundle, releasesFor } from './offer-bundle.ts';

const refusal = new Failure('BUNDLE_MISSING', 'no bundle', { findings: ['m1: containerd'], remedy: 'create one' });
const wanted = { version: 'v1.34.4', releases: ['trixie'] };
let directory = '';
let file = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-offer-'));
  vi.stubEnv('XDG_CACHE_HOME', join(directory, 'cache'));
  file = join(directory, 'cluster.yaml');
  writeFileSync(file, clusterFile({ masters: 1, workers: 0 }));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function created(): string {
  const path = defaultBundlePath('v1.34.4');
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'manifest.json'), JSON.stringify({ kubernetesVersion: 'v1.34.4', architecture: hostArchitecture() }));
  return path;
}

test('offerBundle: -y accepts the existing bundle, and the cluster file names it', async () => {
  const path = created();
  expect(await offerBundle(refusal, wanted, { file, yes: true })).toBe(path);
  expect(readFileSync(file, 'utf8')).toContain(`  bundle: ${path}\n`);
});

test('offerBundle: without a terminal or for hosts with another architecture, the refusal stands and the file is unchanged', async () => {
  created();
  const before = readFileSync(file, 'utf8');
  await expect(offerBundle(refusal, wanted, { file })).rejects.toMatchObject({
    code: 'BUNDLE_MISSING',
    remedy: 'trivet up -y gets a bundle; or create one',
  });
  await expect(offerBundle(refusal, { ...wanted, releases: [] }, { file, yes: true })).rejects.toBe(refusal);
  expect(readFileSync(file, 'utf8')).toBe(before);
});

test.skipIf(!hasCurl)('offerBundle: where the official servers do not respond, it names the mirror and the compiler', async () => {
  vi.stubEnv('TRIVET_MIRROR', 'http://127.0.0.1:1');
  vi.stubEnv('TRIVET_REGISTRY', 'http://127.0.0.1:1');
  await expect(offerBundle(refusal, { ...wanted, releases: ['bookworm'] }, { file, yes: true })).rejects.toMatchObject({
    code: 'BUNDLE_MISSING',
    findings: ['m1: containerd'],
    remedy: expect.stringMatching(/127\.0\.0\.1:1.* TRIVET_MIRROR .*bundle create --kubernetes 1\.34 --release bookworm/),
  });
});

test('releasesFor: the default bundle for any distribution, unless Debian hosts run their own programs', async () => {
  const spec = specOf(readFileSync(file, 'utf8'));
  const host = (id: string, codename: string) => ({ os: { id, codename, version: '', pretty: '' }, architecture: hostArchitecture() });
  const hosts = [host('rocky', ''), host('ubuntu', 'noble'), host('debian', 'bookworm')];
  expect(await releasesFor(spec, hosts)).toEqual(['trixie']);
  expect(await releasesFor({ ...spec, programs: 'host' }, hosts)).toEqual(['bookworm']);
  expect(await releasesFor(spec, [{ ...host('rocky', ''), architecture: undefined }])).toEqual([]);
});
