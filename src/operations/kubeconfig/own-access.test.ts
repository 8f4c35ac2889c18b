import { X509Certificate } from 'node:crypto';
import { afterAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { throwawayPki } from '../../../test/care/throwaway-pki.ts';
import { adminKubeconfig } from './admin-kubeconfig.ts';
import { mergeKubeconfig } from './merge-kubeconfig.ts';
import { ownAccess } from './own-access.ts';

const pki = throwawayPki();
const other = throwawayPki();
afterAll(() => {
  pki.remove();
  other.remove();
});

function kubeconfigOf({ ca, client }: typeof pki, context: string) {
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  const adminConf = stringify({
    clusters: [{ name: 'kubernetes', cluster: { server: 'https://a', 'certificate-authority-data': base64(ca) } }],
    users: [{ name: 'kubernetes-admin', user: { 'client-certificate-data': base64(client('admin').cert), 'client-key-data': '' } }],
  });
  const servers = ['m1', 'm2'].map((node) => ({ node, url: `https://${node}:6443` }));
  return adminKubeconfig({ adminConf, context, serverName: undefined, servers, current: 0 });
}

test('ownAccess finds the contexts of a cluster by its CA, once for each user', () => {
  const text = mergeKubeconfig(stringify(kubeconfigOf(other, 'other')), kubeconfigOf(pki, 'lab'));
  const found = ownAccess(text, new X509Certificate(pki.ca).fingerprint256);
  expect(found).toEqual([{ context: 'lab@m1', until: expect.any(Number) }]);
  expect((found[0]?.until ?? 0) - Date.now()).toBeLessThanOrEqual(86_400_000);
  expect(ownAccess('not: [a kubeconfig', 'x')).toEqual([]);
  expect(ownAccess('', 'x')).toEqual([]);
});
