/** The logic of `npm run build:release`, without its large builds. install.sh installs an archive with a stand-in for trivet. */

import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checksums, installScript } from '../../../build/release/checksums.ts';
import { control } from '../../../build/release/debian-package.ts';
import { packagesOf, shippedMaterials } from '../../../build/release/third-party.ts';
import { packageRoot } from '../../../src/local/package-root.ts';

function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-release-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('packagesOf: nested and scoped packages, without own files', () => {
  expect(packagesOf(['src/a.ts', 'node_modules/yaml/x.js', 'node_modules/yaml/y.js', 'node_modules/a/node_modules/@b/c/d.js'])).toEqual([
    'node_modules/a/node_modules/@b/c',
    'node_modules/yaml',
  ]);
});

test('shippedMaterials: only what is shipped, and Node; a package that npm does not list is an error', () => {
  const component = (name: string) => ({ 'bom-ref': `${name}@1`, name, properties: [{ name: 'cdx:npm:package:development' }] });
  const all = {
    bomFormat: 'CycloneDX',
    metadata: { component: { 'bom-ref': 'trivet@0.1.0', name: 'directory' } },
    components: [component('yaml'), component('vitest')],
    dependencies: [{ ref: 'yaml@1', dependsOn: ['vitest@1'] }, { ref: 'vitest@1' }],
  };
  const versions = { node: '24.0.0', openssl: '3.5.1', nghttp3: '', modules: '137' };
  expect(shippedMaterials(all, ['yaml@1'], versions)).toMatchObject({
    bomFormat: 'CycloneDX',
    metadata: { component: { name: 'trivet' } },
    components: [
      { name: 'yaml', properties: [] },
      { name: 'node', version: '24.0.0', components: [{ name: 'openssl', version: '3.5.1' }] },
    ],
    dependencies: [
      { ref: 'trivet@0.1.0', dependsOn: ['yaml@1', 'node@24.0.0'] },
      { ref: 'yaml@1', dependsOn: [] },
    ],
  });
  expect(() => shippedMaterials(all, ['zod@4'], versions)).toThrow('npm sbom does not list zod@4');
});

test('control: a preview is older than its release', () => {
  const text = control({ version: '1.0.0-rc.1', architecture: 'arm64', description: 'x' }, 1);
  expect(text).toMatch(/^Package: trivet\nVersion: 1\.0\.0~rc\.1\nArchitecture: arm64\n/);
});

/** Builds a release whose trivet is a shell script, and returns a function that runs its install.sh on a computer of that kind. */
async function smallRelease(architecture: 'amd64' | 'arm64' = 'amd64') {
  const scratch = scratchDirectory();
  const files = { 'bin/trivet': '#!/bin/sh\necho 1.2.3\n', 'share/man/man1/trivet.1': '.TH', 'share/doc/trivet/copyright': 'x' };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(scratch, 'trivet-1.2.3', path)), { recursive: true });
    writeFileSync(join(scratch, 'trivet-1.2.3', path), text, { mode: 0o755 });
  }
  const [release = '', fakes = '', prefix = ''] = ['release', 'fakes', 'prefix'].map((name) => join(scratch, name));
  for (const directory of [release, fakes]) mkdirSync(directory);
  const archive = join(release, `trivet-1.2.3-linux-${architecture}.tar.gz`);
  execFileSync('tar', ['-czf', archive, '-C', scratch, 'trivet-1.2.3']);
  writeFileSync(join(fakes, 'uname'), '#!/bin/sh\necho Linux x86_64\n', { mode: 0o755 });
  const script = await installScript(packageRoot(), release, { version: '1.2.3', [architecture]: archive });
  await checksums(release, [archive, script]);
  const install = (...args: readonly string[]) => {
    const env = { PATH: `${fakes}:/usr/bin:/bin` };
    return spawnSync('sh', [script, '--prefix', prefix, ...args], { env, cwd: '/', encoding: 'utf8' });
  };
  return { release, archive, prefix, install, script, fakes };
}

test('install.sh: installs from its own directory, and removes what it has installed', async () => {
  const { release, prefix, install } = await smallRelease();
  expect(install()).toMatchObject({ status: 0, stderr: '', stdout: expect.stringContaining('installed trivet 1.2.3') });
  expect(execFileSync(join(prefix, 'bin', 'trivet'), { encoding: 'utf8' })).toBe('1.2.3\n');
  expect(readdirSync(prefix).toSorted()).toEqual(['bin', 'share']);
  expect(spawnSync('sha256sum', ['-c', 'SHA256SUMS'], { cwd: release }).status).toBe(0);
  expect(install('--uninstall').status).toBe(0);
  expect(execFileSync('find', [prefix, '-type', 'f'], { encoding: 'utf8' })).toBe('');
});

test('install.sh: removes nothing where it has installed nothing, and says so', async () => {
  const { prefix, install } = await smallRelease();
  mkdirSync(join(prefix, 'bin'), { recursive: true });
  writeFileSync(join(prefix, 'bin/trivet'), 'a wrapper of the user');
  expect(install('--uninstall')).toMatchObject({ status: 0, stdout: expect.stringContaining('nothing was removed') });
  expect(readdirSync(join(prefix, 'bin'))).toEqual(['trivet']);
});

test('install.sh: a failed download is named without its password', async () => {
  const { install, fakes } = await smallRelease();
  writeFileSync(join(fakes, 'curl'), '#!/bin/sh\nexit 22\n', { mode: 0o755 });
  expect(install('--from', 'https://ana:S3c@ret@server.invalid').stderr).toContain('cannot download https://server.invalid/trivet-1.2.3');
});

test('install.sh: a changed archive is refused, and nothing is installed', async () => {
  const { archive, prefix, install } = await smallRelease();
  appendFileSync(archive, 'x');
  expect(install()).toMatchObject({ status: 1, stderr: expect.stringContaining('nothing was installed') });
  expect(readdirSync(prefix)).toEqual([]);
});

test('install.sh: an architecture without an executable gets the npm package', async () => {
  const { prefix, install } = await smallRelease('arm64');
  expect(install()).toMatchObject({ status: 1, stderr: expect.stringMatching(/no executable for Linux x86_64\nnext: .*npm install/) });
  expect(existsSync(prefix)).toBe(false);
});

test('install.sh: names a missing program, and does not report success', async () => {
  const { prefix, script, fakes } = await smallRelease();
  for (const tool of ['tar', 'gzip', 'cut', 'sha256sum'])
    symlinkSync(execFileSync('which', [tool], { encoding: 'utf8' }).trim(), join(fakes, tool));
  const result = spawnSync('/bin/sh', [script, '--prefix', prefix], { env: { PATH: fakes }, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('find is not installed') });
  expect(existsSync(prefix)).toBe(false);
});
