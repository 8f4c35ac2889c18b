import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { throwawayPki } from '../../../test/care/throwaway-pki.ts';
import { adminKubeconfig } from './admin-kubeconfig.ts';
import { readImported } from './import-kubeconfig.ts';

const pki = throwawayPki();
afterAll(pki.remove);

function fileOf(commonName: string, change = (text: string): string | Buffer => text): string {
  const { cert, key } = pki.client(commonName);
  const adminConf = stringify({
    clusters: [{ cluster: { 'certificate-authority-data': btoa(pki.ca) } }],
    users: [{ user: { 'client-certificate-data': btoa(cert), 'client-key-data': btoa(key), exec: { command: 'planted' } } }],
  });
  const servers = [1, 2].map((n) => ({ node: `m${n}`, url: `https://192.0.2.1${n}:6443` }));
  const config = adminKubeconfig({ adminConf, context: 'prod', serverName: 'api', servers, current: 1, user: 'prod-1', namespace: 'shop' });
  writeFileSync(join(pki.directory, 'given'), change(stringify(config)));
  return join(pki.directory, 'given');
}

const ana = 'trivet:ana:0123456789ab';

test.each([
  ['as written', undefined],
  ['saved by PowerShell', (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
])('a file of access add, %s, keeps its servers and namespace, and no program', async (_, change) => {
  const { name, make } = await readImported(fileOf(ana, change));
  expect(make(name)).toMatchObject({
    clusters: [{ cluster: { server: 'https://192.0.2.11:6443', 'tls-server-name': 'api' } }, { name: 'prod-ana@m2' }],
    contexts: [{ context: { user: 'prod-ana-user', namespace: 'shop' } }, {}],
    'current-context': 'prod-ana@m2',
  });
  expect(JSON.stringify(make(name))).not.toContain('planted');
});

test.each([
  ['it has no personal certificate', () => fileOf('kubernetes-admin')],
  ['incomplete', () => fileOf(ana, (text) => text.slice(0, text.indexOf('users:')))],
  ['no such file', () => join(pki.directory, 'missing')],
])('a file is refused: %s', async (why, path) => {
  await expect(readImported(path())).rejects.toThrow(new RegExp(`^cannot import .*${why}`));
});
