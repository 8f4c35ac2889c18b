import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { accessWish } from './access.ts';
import { signingRequest } from './signing-request.ts';

test.each(['a', `${'张'.repeat(40)}/O=system:masters`])('signingRequest: openssl verifies it, and %s is one common name', (name) => {
  const args = ['req', '-verify', '-noout', '-subject', '-nameopt', 'sep_multiline,utf8'];
  const { stdout, stderr } = spawnSync('openssl', args, { input: signingRequest(name).request, encoding: 'utf8' });
  expect(stdout + stderr).toContain('verify OK');
  expect(stdout.match(/^ +.*/gm)).toEqual([`    CN=${name}`]);
});

test.each([
  ['', 'view', undefined, '8h'],
  ['a\nb', 'view', undefined, '8h'],
  ['a', 'cluster-admin', undefined, '8h'],
  ['a', 'edit', undefined, '8h'],
  ['a', 'view', '', '8h'],
  ['a', 'view', '../nodes', '8h'],
  ['a', 'view', undefined, '8'],
  ['a', 'view', undefined, '9m'],
  ['a', 'view', undefined, '366d'],
])('accessWish refuses %j as %s in %j for %s', (name, role, namespace, time) => {
  expect(() => accessWish(name, role, namespace, time)).toThrow(expect.objectContaining({ code: 'USAGE' }));
});
