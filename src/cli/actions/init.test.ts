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

test.each([
  [['admin@192.0.2.11:2222'], {}, 'admin:2222 admin:22'],
  [['192.0.2.11:2222'], { user: 'admin' }, 'admin:2222 admin:22'],
  [['192.0.2.11'], { node: ['debian@192.0.2.21'] }, 'root:22 debian:22'],
  [['admin@192.0.2.11'], { node: ['db=debian@192.0.2.21'], port: '2222' }, 'admin:2222 debian:2222'],
  [['me@example.org@192.0.2.11'], {}, 'me@example.org:22 me@example.org:22'],
])('init: users and ports of %j %j', async (addresses, flags, logins) => {
  const output = join(directory, 'cluster.yaml');
  await init(addresses, { node: ['192.0.2.21'], ...flags, output });
  const { hosts } = specOf(await readFile(output, 'utf8'));
  expect(hosts.map(({ ssh }) => `${ssh.user}:${ssh.port}`).join(' ')).toBe(logins);
});

test('init: without workers, the control-plane nodes run pods too', async () => {
  const output = join(directory, 'cluster.yaml');
  await init(['192.0.2.11-13'], { output });
  expect((await readFile(output, 'utf8')).match(/roles: \[ master, worker \]/g)).toHaveLength(3);
});

test('init: refuses a password before @ without printing it', async () => {
  const failure = await init(['root:hunter2@192.0.2.11'], { output: '-' }).catch((error: unknown) => error);
  expect(failure).toMatchObject({ findings: [expect.stringMatching(/^--master root:\*\*\*@192.0.2.11: a password does not belong/)] });
});

test('init: warns of a version without a bundle, and refuses a format or a missing directory as -o', async () => {
  await init(['192.0.2.11'], { version: 'v1.20.3', output: join(directory, 'cluster.yaml') });
  expect(process.stderr.write).toHaveBeenCalledWith(expect.stringContaining('cannot create a bundle of Kubernetes v1.20.3'));
  await expect(init(['192.0.2.11'], { output: 'json' })).rejects.toThrow('here -o names a file');
  await expect(init(['192.0.2.11'], { output: join(directory, 'a/b') })).rejects.toThrow('there is no directory');
});

test('init: --version takes a minor, and the file gets its patch', async () => {
  const output = join(directory, 'cluster.yaml');
  await init(['192.0.2.11'], { version: '1.36', output });
  expect(await readFile(output, 'utf8')).toMatch(/version: v1\.36\.\d+\n/);
});

test('init: creates no file from flags with problems, and names the missing control-plane nodes', async () => {
  const output = join(directory, 'cluster.yaml');
  await expect(init([], { vip: '192.0.2.100', output })).rejects.toMatchObject({
    code: 'USAGE',
    findings: [expect.stringMatching(/^--master: missing/)],
  });
  await expect(readFile(output)).rejects.toMatchObject({ code: 'ENOENT' });
});
