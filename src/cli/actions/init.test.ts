import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { specOf } from '../../../test/fake-host/rehearsal.ts';
import { init } from './init.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-init-'));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true });
});

test('init: creates the file, and never overwrites one', async () => {
  const output = join(directory, 'cluster.yaml');
  await init(['root@192.0.2.11-13'], { node: ['192.0.2.21'], output });
  expect(await readFile(output, 'utf8')).toContain('{ name: w1, address: 192.0.2.21, roles: [ worker ] }');
  await writeFile(output, 'mine');
  await expect(init(['192.0.2.11'], { output })).rejects.toMatchObject({ code: 'USAGE', message: `${output} already exists` });
  expect(await readFile(output, 'utf8')).toBe('mine');
});

test('init: each host keeps its own user and port', async () => {
  const output = join(directory, 'cluster.yaml');
  await init(['admin@192.0.2.11', 'admin@192.0.2.12', 'admin@192.0.2.13:2222'], { node: ['db=debian@192.0.2.21'], output });
  const logins = specOf(await readFile(output, 'utf8')).hosts.map(({ name, ssh }) => `${name} ${ssh.user}:${ssh.port}`);
  expect(logins).toEqual(['m1 admin:22', 'm2 admin:22', 'm3 admin:2222', 'db debian:22']);
});

test('init: --version takes a minor, and the file gets its patch', async () => {
  const output = join(directory, 'cluster.yaml');
  await init(['192.0.2.11'], { version: '1.36', output });
  expect(await readFile(output, 'utf8')).toMatch(/version: v1\.36\.\d+\n/);
});

test('init: creates no file from flags with problems, and names the missing control-plane nodes', async () => {
  const output = join(directory, 'cluster.yaml');
  await expect(init([], { vip: '192.0.2.100', output })).rejects.toMatchObject({
    code: 'CLUSTER_FILE',
    findings: [expect.stringMatching(/^--master: missing/)],
  });
  await expect(readFile(output)).rejects.toMatchObject({ code: 'ENOENT' });
});
