import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { debianRelease } from './debian-release.ts';

afterEach(() => vi.unstubAllEnvs());

const fakeApt = `#!/bin/sh
case "$*" in
  dump*) echo 'Acquire::http::Proxy "http://me:s3cr3t@proxy.invalid";' ;;
  indextargets*) echo 'Debian http://me:s3cr3t@mirror.invalid/' ;;
  *dumpavail) echo 'Package: one'; echo 'W: a warning' >&2 ;;
  *) echo Fetched ;;
esac
`;

test('the log has the progress and warnings of apt, but neither its passwords nor its lists', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-apt-'));
  for (const name of ['apt-config', 'apt-get', 'apt-cache']) await writeFile(join(directory, name), fakeApt, { mode: 0o755 });
  vi.stubEnv('PATH', `${directory}:${process.env.PATH}`);
  const context = { parts: directory, log: join(directory, 'build.log'), emit: () => undefined, signal: undefined };
  const read = (path: string) => readFile(join(directory, path), 'utf8');
  const apt = await debianRelease(context, directory, 'trixie', 'amd64');
  expect(await apt.run(['apt-cache', 'dumpavail'])).toBe('Package: one\n');
  for (const path of ['apt.conf', 'etc/sources.list']) expect(await read(path)).toContain('s3cr3t');
  await expect.poll(() => read('build.log'), { timeout: 30_000 }).toMatch(/(?=.*Fetched).*a warning/s);
  expect(await read('build.log')).not.toMatch(/s3cr3t|Package: one/);
});
