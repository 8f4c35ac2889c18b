import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host, PasswordSource } from '../model/host.ts';
import { Secret } from '../model/secret.ts';
import { type PasswordInput, readPasswords } from './read-passwords.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-test-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

function hostWith(password: PasswordSource | undefined): Host {
  const ssh = { user: 'root', port: 22, keyFile: undefined, password, knownHosts: undefined };
  return {
    name: 'm1',
    address: '192.0.2.11',
    internalAddress: '192.0.2.11',
    roles: ['master'],
    ssh,
    labels: {},
    taints: [],
    interface: undefined,
  };
}

const input: PasswordInput = { environment: {}, ask: undefined, warn: () => undefined };

test('readPasswords: prompts once for all hosts', async () => {
  let prompts = 0;
  const ask = async () => {
    prompts += 1;
    return new Secret('typed');
  };
  const passwords = readPasswords({ ...input, ask });
  const found = await Promise.all([passwords(hostWith({ kind: 'prompt' })), passwords(hostWith({ kind: 'prompt' }))]);
  expect(found.map((secret) => secret?.reveal())).toEqual(['typed', 'typed']);
  expect(prompts).toBe(1);
});

test('readPasswords: reads the line of a file, and warns if others can read it', async () => {
  const path = join(directory, 'password');
  writeFileSync(path, 'p w\n', { mode: 0o600 });
  const warnings: string[] = [];
  const read = async () =>
    (await readPasswords({ ...input, warn: (text) => warnings.push(text) })(hostWith({ kind: 'file', path })))?.reveal();
  expect(await read()).toBe('p w');
  expect(warnings).toEqual([]);
  chmodSync(path, 0o644);
  await read();
  expect(warnings).toEqual([`the password file ${path} is readable by other users: chmod 600 ${path}`]);
});

test.each([{ kind: 'environment', variable: 'NOT_SET' }, { kind: 'file', path: '/no/such/file' }, { kind: 'prompt' }] as const)(
  'readPasswords: throws PASSWORD_MISSING for a missing $kind',
  async (source) => {
    await expect(readPasswords(input)(hostWith(source))).rejects.toMatchObject({ code: 'PASSWORD_MISSING' });
  },
);

test('readPasswords: undefined for a host without a source', async () => {
  expect(await readPasswords(input)(hostWith(undefined))).toBeUndefined();
});

test('readPasswords: reads a file as editors save it, and refuses an encoding that it would misread', async () => {
  const path = join(directory, 'saved');
  const read = async (bytes: Buffer | string) => {
    writeFileSync(path, bytes, { mode: 0o600 });
    return (await readPasswords(input)(hostWith({ kind: 'file', path })))?.reveal();
  };
  const wide = [Buffer.from('\uFEFFpä\r\n', 'utf16le'), Buffer.from('\uFEFFpä', 'utf16le').swap16()];
  for (const bytes of ['\uFEFFpä', 'pä\r', 'pä\n\n', ...wide]) expect(await read(bytes)).toBe('pä');
  for (const bytes of [Buffer.from('pä', 'latin1'), Buffer.from('pa', 'utf16le')])
    await expect(read(bytes)).rejects.toThrow('neither UTF-8');
});
