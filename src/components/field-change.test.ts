import { expect, test } from 'vitest';
import { fieldLines } from '../model/change.ts';
import type { Json } from '../model/json.ts';
import { differences } from './differences.ts';
import { fieldChange } from './field-change.ts';

const shown = (from: Json | undefined, to: Json, values: readonly string[] = []) =>
  differences(from, to)
    .flatMap((one) => fieldLines(fieldChange(one, { values })))
    .join('\n');

test.each<[string, Json]>([
  ['a key', { db: { password: 'hunter2!' } }],
  ['a number', { adminPass: 20_202_020 }],
  ['a new variable', { env: [{ name: 'DB_PASSWORD', value: 'hunter2!' }] }],
  ['a variable of a new container', { containers: [{ name: 'a', env: [{ name: 'API_TOKEN', value: 'hunter2!' }] }] }],
  ['any variable of the control plane', { extraEnvs: [{ name: 'HTTPS_PROXY', value: 'hunter2!' }] }],
  ['an argument', { args: ['--db-password=hunter2!'] }],
  ['the word after a flag', { args: ['--token', 'hunter2!'] }],
  ['a command', { run: 'mysql --password hunter2! shop' }],
  ['the argument of a program', { run: '/usr/bin/set-password hunter2!' }],
  ['a URL', { url: 'postgres://shop:hunter2!@db/shop' }],
  ['a file', { 'app.ini': '[db]\npassword = hunter2!\n' }],
  ['a key in PEM', { tls: '-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----\n' }],
  ['the digest of a Secret', { annotations: { 'checksum/config': 'hunter2' } }],
  ['the value of a Secret in another place', { greeting: 'hello swordfish' }],
])('fieldChange hides %s', (_, to) => {
  expect(shown({}, to, ['swordfish'])).toContain('«secret»');
  expect(shown({}, to, ['swordfish'])).not.toMatch(/hunter2|swordfish|20202020/);
});

test('fieldChange hides a changed variable, and shows what only sounds secret', () => {
  const env = (value: string) => ({
    env: [
      { name: 'TOKEN', value },
      { name: 'LOG', value },
    ],
  });
  expect(shown(env('a'), env('b'))).toBe('env[TOKEN].value: «secret» → «secret»\nenv[LOG].value: a → b');
  expect(shown({}, { secret: { secretName: 'db' }, automountServiceAccountToken: false, passive: 'yes' })).not.toContain('«secret»');
});

test('fieldChange shows the lines that differ, the part of a long text that does, and no control character', () => {
  expect(shown({ a: 'one\ntwo\n' }, { a: 'one\n\u001b[2Jthree\n' })).toBe('a:\n  - two\n  + ?[2Jthree');
  expect(shown({ a: `${'x'.repeat(900)}old` }, { a: `${'x'.repeat(900)}new` })).toMatch(/^a: …x{40}old → …x{40}new$/);
});
