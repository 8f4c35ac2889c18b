/** The bundle's rclone against a directory and an SFTP server on loopback; test/matrix/time-machine.test.ts has S3. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { beforeAll, expect, test } from 'vitest';
import { storageAccess } from '../../src/archive/storage/access.ts';
import { type BackupKey, newKeyText, parseSeal, readBackupKey, sealText } from '../../src/archive/storage/keys.ts';
import { type Store, withRclone } from '../../src/archive/storage/rclone.ts';
import { allFolders, encrypterFor, getSealed, listSealed, putSealed } from '../../src/archive/storage/sealed-files.ts';
import { tryRights } from '../../src/archive/storage/try-rights.ts';
import { wholeBackups } from '../../src/archive/timeline.ts';
import { localProgram } from '../../src/bundle/local-program.ts';
import { openBundle } from '../../src/bundle/open-bundle.ts';
import { withStorage } from '../../src/cli/backup/with-storage.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { emit, testBundle } from './on-lab.ts';

const root = mkdtempSync(join(tmpdir(), 'storage-'));
const write = (name: string, content: string | Buffer) => {
  writeFileSync(join(root, name), content);
  return join(root, name);
};
const what = { folder: 'backups', cluster: 'demo', ca: '0123456789ab', at: 1e12, label: 'm1', first: 7, last: 7 } as const;
const content = randomBytes(3_000_000);
let rclone: string;
let key: BackupKey;

beforeAll(async () => {
  rclone = (await localProgram(await openBundle(await testBundle(), { emit }), 'rclone', join(root, 'bin'))) ?? '';
  key = await readBackupKey(write('backup.key', await newKeyText()));
  return () => rmSync(root, { recursive: true });
});

async function readBack(store: Store, reader = key) {
  const found = await Promise.all((await listSealed(store, allFolders, {})).map((file) => buffer(getSealed(store, reader, file))));
  return Buffer.concat(found).equals(content);
}

test('a wrong key, and a file that is cut, renamed or forged, are named', async () => {
  const place = mkdtempSync(join(root, '备份 '));
  await withRclone(rclone, await storageAccess(place, undefined), async (store) => {
    const path = join(place, await putSealed(store, parseSeal(sealText(key), ''), what, () => [content]));
    expect([await readBack(store), readFileSync(path).includes(content.subarray(0, 16))]).toEqual([true, false]);
    await expect(readBack(store, await readBackupKey(write('other.key', await newKeyText())))).rejects.toThrow('is the wrong key');
    const renamed = path.replace('_7-7_', '_8-8_');
    renameSync(path, renamed);
    await expect(readBack(store)).rejects.toThrow('is forged or renamed');
    renameSync(renamed, path);
    writeFileSync(path, await encrypterFor(key).encrypt(randomBytes(content.length)));
    await expect(readBack(store)).rejects.toThrow('is forged or renamed');
    truncateSync(path, 100_000);
    await expect(readBack(store)).rejects.toThrow('is cut or damaged');
    expect(await listSealed(store, allFolders, {})).toMatchObject([{ ...what, isWhole: false }]);
    renameSync(path, path.replace('_trivet1_', '_trivet2_'));
    await expect(readBack(store)).rejects.toMatchObject({ code: 'NEWER_FORMAT' });
  });
});

test('a full storage is named, and what it has taken does not count', async ({ onTestFinished }) => {
  const place = mkdtempSync(join(root, 'small'));
  expect((await runLocal(['mount', '-t', 'tmpfs', '-o', 'size=1m', 'small', place])).code).toBe(0);
  onTestFinished(async () => void (await runLocal(['umount', '-l', place])));
  await withRclone(rclone, await storageAccess(place, undefined), async (store) => {
    await expect(putSealed(store, key, what, () => [content])).rejects.toThrow(/no space left|remaining disk space/);
    expect(wholeBackups(await listSealed(store, allFolders, {}))).toEqual([]);
  });
});

test('SFTP takes a key or a password from a file that Windows has saved, and only from the right server', async ({ onTestFinished }) => {
  for (const name of ['host', 'user']) await runLocal(['ssh-keygen', '-qt', 'ed25519', '-N', '', '-f', join(root, name)]);
  const flags = ['--addr=127.0.0.1:0', '--config=', '--key=host', '--authorized-keys=user.pub', '--user=u', '--pass=a #b$'];
  const server = spawn(rclone, ['serve', 'sftp', mkdtempSync(join(root, 'served')), ...flags], { cwd: root });
  onTestFinished(() => void server.kill());
  let port: string | undefined;
  while (port === undefined) port = /listening on 127.0.0.1:(\d+)/.exec(String(await once(server.stderr, 'data')))?.[1];
  const copy = async (login: string, known = 'host') => {
    const text = `\ufeff${login}\n[127.0.0.1]:${port} ${readFileSync(join(root, `${known}.pub`))}`.replaceAll('\n', '\r\n');
    return withRclone(
      rclone,
      await storageAccess(`sftp://u@127.0.0.1:${port}/a b`, write('login', Buffer.from(text, 'utf16le'))),
      async (store) => {
        const path = await putSealed(store, key, what, () => [content]);
        return readBack(store).finally(() => store.remove(path));
      },
    );
  };
  expect([await copy('password = "a #b$"  # of the server'), await copy(readFileSync(join(root, 'user'), 'utf8'))]).toEqual([true, true]);
  await expect(copy('password=wrong')).rejects.toThrow('unable to authenticate');
  await expect(copy('password=a #b$', 'user')).rejects.toThrow('key mismatch');
  server.kill();
  await once(server, 'close');
  await expect(copy('password=a #b$')).rejects.toThrow('connection refused');
});

/** As much of S3 as rclone needs. It answers 403 where METHOD URL matches. */
async function bucket(denied: RegExp) {
  const files = new Map<string, Buffer>();
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://bucket');
    const [path, body] = [pathname.slice('/backups/'.length), await buffer(request)];
    // As with Object Lock, an upload needs its checksum.
    if (denied.test(`${request.method} ${request.url}`) || (request.method === 'PUT' && !request.headers['content-md5']))
      return void response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
    if (request.method === 'PUT') files.set(path, body);
    if (request.method === 'DELETE') files.delete(path);
    const entries = [...files]
      .filter(([name]) => name.startsWith(searchParams.get('prefix') ?? ''))
      .map(([name, { length }]) => `<Contents><Key>${name}</Key><Size>${length}</Size></Contents>`);
    const read = path === '' ? `<ListBucketResult>${entries.join('')}</ListBucketResult>` : files.get(path);
    const answer = /GET|HEAD/.test(request.method ?? '') ? read : '';
    response.writeHead(answer === undefined ? 404 : 200, { 'content-length': answer?.length ?? 0 }).end(answer);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const storage = `s3://backups/prod?endpoint=http://127.0.0.1:${Object(server.address()).port}`;
  const credentials = write('s3.env', 'AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret\n');
  return { files, storage, credentials, access: await storageAccess(storage, credentials) };
}

test.each([
  ['read', /^(GET|HEAD|DELETE) \/backups\/prod\/./],
  ['delete', /^DELETE/],
])('an account that may write but not %s is named', async (verb, denied) => {
  await expect(withRclone(rclone, (await bucket(denied)).access, (store) => tryRights(store, 'm1'))).rejects.toThrow(
    `but not ${verb} there`,
  );
});

test('backups are found although the changes cannot be listed, but are not taken for the newest state', async () => {
  const { files, access, ...flags } = await bucket(/prefix=prod%2Frecent/);
  const path = await withRclone(rclone, access, (store) =>
    tryRights(store, 'm1').then(() => putSealed(store, key, what, () => [Buffer.of(1)])),
  );
  expect([...files.keys()]).toEqual([`prod/${path}`]);
  const pkg = await testBundle();
  const open = (backupsSuffice: boolean) => withStorage({ ...flags, pkg, backupsSuffice }, undefined, async (archive) => archive.files);
  expect(await open(true)).toMatchObject([what]);
  await expect(open(false)).rejects.toThrow('the archived changes cannot be listed');
});
