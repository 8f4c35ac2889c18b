import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withoutPasswords } from '../../spec/problem.ts';
import { readExtras } from './read-extras.ts';

function saved(text: string) {
  const path = join(mkdtempSync(join(tmpdir(), 'trivet-extras-')), 'file');
  writeFileSync(path, text);
  return path;
}
const pem = (kind: string) => `-----BEGIN ${kind}-----\nAAAA\n-----END ${kind}-----\n`;

test("hosts get only the certificates of the proxy's CA file", async () => {
  const read = (text: string) => readExtras({ proxy: { url: 'http://proxy', caFile: saved(text) } });
  expect((await read(pem('PRIVATE KEY') + pem('CERTIFICATE'))).proxyCa).toBe(pem('CERTIFICATE'));
  await expect(read(pem('CERTIFICATE').slice(0, 32))).rejects.toThrow('has no certificate');
});

test.each(['#!/bin/sh\r\n', '\ufeff#!/bin/sh\n'])('a script that Linux cannot start is refused: %j', async (text) => {
  await expect(readExtras({ files: [{ path: '/a', source: saved(text), mode: '0755' }] })).rejects.toThrow('saved for Windows');
});

test.each(['url: "ana:S3cr@proxy:3128"', 'url: http://ana:S3cr@proxy', 'login: ana:S3cr'])('errors hide the password of %s', (line) => {
  expect(withoutPasswords(line)).toBe(line.replace('S3cr', '****'));
});

test('a hook that bash cannot parse is refused, and no hook runs on this computer', async () => {
  const path = saved('kept');
  const good = [{ run: `rm ${path}` }, { run: 'shopt -s extglob\nls !(a) |& cat' }];
  await expect(readExtras({ hooks: { beforeJoin: good, afterUncordon: [{ run: 'echo "a' }] } })).rejects.toMatchObject({
    message: 'bash cannot parse spec.hooks.afterUncordon[0].run',
    findings: expect.arrayContaining([expect.stringContaining('line 1')]),
  });
  expect(existsSync(path)).toBe(true);
});
