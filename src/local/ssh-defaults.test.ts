import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { setsCiphers, sshDefaults } from './ssh-defaults.ts';

let file = '';
beforeEach(() => {
  file = join(mkdtempSync(join(tmpdir(), 'trivet-ssh-config-')), 'config');
});
afterEach(() => rmSync(join(file, '..'), { recursive: true }));

test('sshDefaults: user and port of the addresses that ssh_config names; root and 22 for others', () => {
  writeFileSync(file, 'Host 192.0.2.*\n  User operator\n  Port 2222\nHost 198.51.100.7\n  Port 2200\n');
  const defaults = sshDefaults(file);
  expect(defaults?.('192.0.2.11')).toEqual({ user: 'operator', port: 2222 });
  expect(defaults?.('198.51.100.7')).toEqual({ user: 'root', port: 2200 });
  expect(defaults?.('203.0.113.1')).toEqual({ user: 'root', port: 22 });
});

test('sshDefaults: does not start ssh if no configuration names a user or a port', () => {
  writeFileSync(file, 'Host *\n  IdentityFile ~/.ssh/other\n');
  expect(sshDefaults(file)).toBeUndefined();
  expect(sshDefaults(join(file, 'missing'))).toBeUndefined();
});

test.each([
  ['Include /etc/ssh/ssh_config.d/*.conf\nHost *\n#   Ciphers aes128-ctr\n', false],
  ['Host old\n  ciphers=aes128-ctr\n', true],
  ['Match final all\n\tInclude /etc/crypto-policies/back-ends/openssh.config\n', true],
])('setsCiphers: %j gives %s', (text, expected) => {
  writeFileSync(file, text);
  expect(setsCiphers([file, `${file}-missing`])).toBe(expected);
});
