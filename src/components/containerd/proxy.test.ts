import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { Secret } from '../../model/secret.ts';
import { proxyEnvironment } from './proxy.ts';

function environment(workers: number, login: string) {
  const cluster = bind(specOf(clusterFile({ masters: 3, workers })), undefined);
  const extras = { proxyLogin: new Secret(login), proxyCa: undefined, files: [] };
  return proxyEnvironment({ ...cluster, extras, proxy: { url: 'http://proxy:3128', noProxy: ['.corp'] } }).reveal();
}

test('proxyEnvironment has no character that systemd or a shell would read, and keeps the password', () => {
  const password = `50% $& "it's" #@:/\\密`;
  const text = environment(1, `CORP\\ana:${password}`);
  expect(text).toMatch(/^(\w+=[\w%:/@.,-]+\n)+$/);
  const url = new URL(/^HTTPS_PROXY=(.*)/m.exec(text)?.[1] ?? '');
  expect([url.username, url.password].map(decodeURIComponent)).toEqual(['CORP\\ana', password]);
});

test('proxyEnvironment excepts the cluster, and stays the same when a host joins', () => {
  expect(environment(1, 'a:b')).toMatch(/^NO_PROXY=.*\.svc,.*10\.96\.0\.0.*192\.0\.2\.0\/24,\.corp$/m);
  expect(environment(5, 'a:b')).toBe(environment(1, 'a:b'));
});
