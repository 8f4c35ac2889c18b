import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allowedNames } from './approver.ts';

test.each([
  [0, 'w1', 'w1', 'DNS:w1,IP:192.0.2.21'],
  [0, 'w1', 'w1', 'IP:198.51.100.1'],
  [1, 'w1', 'w1', 'DNS:w1,IP:192.0.2.11'],
  [1, 'w1', 'w1', 'DNS:kubernetes,DNS:w1'],
  [1, 'w1', 'w1', 'DNS:w10'],
  [1, 'w1', 'm1', 'DNS:w1'],
  [1, 'w2', 'w1', 'DNS:w1'],
  [1, 'w2', 'w2', 'DNS:w2'],
])('approver.sh exits with %i if %s asks as %s for %s', (status, user, subject, names) => {
  const cwd = mkdtempSync(join(tmpdir(), 'approver-'));
  writeFileSync(join(cwd, 'nodes'), allowedNames({ name: 'w1', internalAddress: '192.0.2.21', address: '198.51.100.1' }));
  const args = `req -new -newkey ed25519 -nodes -keyout key -subj /O=system:nodes/CN=system:node:${subject} -addext subjectAltName=${names}`;
  const request = execFileSync('openssl', args.split(' '), { cwd, stdio: 'pipe' }).toString('base64');
  expect(spawnSync('sh', [join(import.meta.dirname, 'approver.sh'), `system:node:${user}`, request], { cwd }).status).toBe(status);
});
