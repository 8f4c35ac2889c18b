import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { installedPackages } from './installed-packages.ts';

test.skipIf(spawnSync('dpkg', ['--version']).status !== 0).each([
  ['install ok installed', true],
  ['deinstall ok installed', true],
  ['install ok triggers-pending\nTriggers-Pending: /etc/dbus-1', true],
  ['install ok half-configured', true],
  ['hold ok unpacked', true],
  ['install reinstreq half-installed', true],
  ['purge ok half-installed', false],
  ['install ok config-files', false],
])('installedPackages: a package of which dpkg says %j is on the host: %s', (status, present) => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-dpkg-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const fields = 'Version: 1\nArchitecture: all\nMaintainer: none\nDescription: none';
  writeFileSync(join(directory, 'status'), `Package: dbus\nStatus: ${status}\n${fields}\n`);
  const env = { ...process.env, DPKG_ADMINDIR: directory };
  const { stdout, stderr } = spawnSync('sh', installedPackages.argv.slice(1), { env, encoding: 'utf8' });
  expect(stdout).toContain('dbus 1 ');
  expect(installedPackages.parse({ code: 0, stdout, stderr }).versions.has('dbus')).toBe(present);
});

test('installedPackages: excludes packages that a power loss may have damaged', () => {
  const stdout = 'release trixie\nrunc 1.1.15 installed\ncurl 8.14 installed\nunsynced runc\n';
  expect(installedPackages.parse({ code: 0, stdout, stderr: '' })).toEqual({ release: 'trixie', versions: new Map([['curl', '8.14']]) });
});

test('installedPackages: includes the names that a package provides: Docker’s containerd.io replaces containerd and runc', () => {
  const stdout = 'release trixie\ncontainerd.io 1.7.27-1 installed containerd, runc (= 1.2)\n';
  expect([...installedPackages.parse({ code: 0, stdout, stderr: '' }).versions.keys()]).toEqual(['containerd.io', 'containerd', 'runc']);
});
