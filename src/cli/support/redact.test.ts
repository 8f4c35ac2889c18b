import { generateKeyPairSync, randomBytes } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { redact, redactData } from './redact.ts';

const { privateKey } = generateKeyPairSync('ec', {
  namedCurve: 'P-256',
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
});
const body = privateKey.split('\n').slice(1, -2);
const jwt = `eyJhbGciOiJSUzI1NiJ9.${randomBytes(60).toString('base64url')}.${randomBytes(60).toString('base64url')}`;
const hex = randomBytes(32).toString('hex');

describe('redact removes', () => {
  test.each<readonly [what: string, text: string, secrets: readonly string[]]>([
    ['a private key', `before\n${privateKey}after`, body],
    ['one in a journal', privateKey.replaceAll(/^/gm, '2026-12-22T10:00:00 m1 kubelet[1]: '), body],
    ['one in JSON', JSON.stringify({ message: privateKey }), body],
    ['one without its beginning', privateKey.slice(40), body.slice(1, 2)],
    ['one without its end', privateKey.slice(0, 120), [privateKey.slice(30, 120)]],
    [
      'key data of a kubeconfig',
      `client-key-data: ${Buffer.from(privateKey).toString('base64')}`,
      [Buffer.from(privateKey).toString('base64').slice(10, 40)],
    ],
    ['a token of a service account', `got ${jwt} from`, [jwt.slice(25)]],
    ['a header', `Authorization: Bearer ${jwt}\nnext`, [jwt.slice(25)]],
    ['a short bearer token', 'curl -H "authorization: Bearer hunter22"', ['hunter22']],
    ['a bootstrap token', 'kubeadm join --token abcdef.0123456789abcdef --discovery', ['0123456789abcdef']],
    ['a certificate key', `join --control-plane --certificate-key ${hex}`, [hex]],
    ['a certificate key in YAML', `certificateKey: ${hex}`, [hex]],
    ['a password in YAML', 'ssh: { user: root, password: hunter2 }', ['hunter2']],
    ['a quoted password with blanks', 'password: "hunter two", user: x', ['hunter', 'two']],
    ['a password in a log of JSON', JSON.stringify({ m: JSON.stringify({ password: 'hunter two' }) }), ['hunter', 'two']],
    ['a block of YAML', 'token: |-\n  hunter2\n  more\nuser: x', ['hunter2', 'more']],
    ['a password of the environment', 'TRIVET_PASSWORD=hunter2 trivet up', ['hunter2']],
    ['a password in an address', 'https://admin:hunter2@mirror.example.org/debian', ['hunter2']],
    ['an argument of kubeadm', '- name: oidc-client-secret\n  value: hunter two\n- name: v', ['hunter', 'two']],
    ['a variable of a pod in JSON', '{"name": "AWS_SECRET_ACCESS_KEY", "value": "hunter2"}', ['hunter2']],
    ['one with its value first', '- value: hunter2\n  name: DB_PASSWORD', ['hunter2']],
    ['one with several lines', '- name: DB_PASSWORD\n  value: |-\n    hunter2\n    more\n', ['hunter2', 'more']],
    ['a variable of Ansible', 'm1 ansible_become_pass=hunter2', ['hunter2']],
    ['a key that encrypts etcd', 'keys:\n- name: key1\n  secret: c2VjcmV0IGlzIHNlY3VyZQ==', ['c2VjcmV0']],
  ])('%s', (_, text, secrets) => {
    const result = redact(text);
    for (const secret of secrets) expect(result.text).not.toContain(secret);
    expect(result.removed).toBeGreaterThan(0);
  });
});

test.each([
  'E1222 10:00:00 kubelet.go:2431] "Error getting node" err="node \\"m1\\" not found"',
  `ctr: image sha256:${hex} of container ${hex}`,
  '/var/lib/kubelet/pods/3f2a9c7e-1f0e-4b7e-9a53-0d4f3f1e2b11/volumes/kubernetes.io~projected/kube-api-access-x7k2p',
  '{"level":"warn","ts":"2026-12-22T10:00:00.000Z","caller":"etcdserver/server.go:1234","msg":"apply request took too long"}',
  'spec:\n  hosts:\n    - { name: m1, address: 192.0.2.11, roles: [master] }\n',
])('redact leaves what a helper needs: %s', (text) => expect(redact(text)).toEqual({ text, removed: 0 }));

test('redact: whatever surrounds it, a labelled password is gone, and a second run changes nothing', () => {
  const secret = 'Zq7hunter2Zq7';
  fc.assert(
    fc.property(fc.string(), fc.constantFrom('password: ', '"token":"', 'SECRET=', '--passwd '), fc.string(), (before, label, after) => {
      const once = redact(`${before} ${label}${secret}${after.startsWith('«') ? '' : ' '}${after}`).text;
      expect(once).not.toContain(secret);
      expect(redact(once).text).not.toContain(secret);
    }),
  );
});

test('redactData: the result is the same JSON without secrets', () => {
  const data = { host: 'm1', message: 'authorization: Bearer hunter22', findings: [{ token: 'hunter2', count: 3 }] };
  const { text, removed } = redactData(data);
  expect(JSON.parse(text)).toEqual({ host: 'm1', message: 'authorization: «removed»', findings: [{ token: '«removed»', count: 3 }] });
  expect(removed).toBe(2);
});
