import { expect, test } from 'vitest';
import type { Certificate } from '../../components/certificates/host-certificates.ts';
import { renewedCertificates } from './renewed-certificates.ts';

function seen(certificates: Readonly<Record<string, string>>) {
  const of = ([path, sha256]: readonly [string, string]): Certificate => ({
    name: path,
    path,
    renewedBy: 'trivet',
    from: 0,
    until: 1,
    sha256,
  });
  return { certificates: Object.entries(certificates).map(of) };
}

test('renewedCertificates: compares the certificates, and names each file once', () => {
  const before = new Map([
    ['m1', seen({ '/pki/apiserver.crt': 'A1', '/admin.conf': 'B1', 'https://192.0.2.11:6443/livez': 'A1' })],
    ['m2', seen({ '/pki/apiserver.crt': 'A2' })],
  ]);
  expect(renewedCertificates(before, before)).toEqual([]);
  const after = new Map([
    ['m1', seen({ '/pki/apiserver.crt': 'A3', '/admin.conf': 'B1', 'https://192.0.2.11:6443/livez': 'A3' })],
    ['m2', seen({ '/pki/apiserver.crt': 'A2' })],
    // It was off before.
    ['m3', seen({ '/pki/apiserver.crt': 'A4' })],
  ]);
  expect(renewedCertificates(before, after)).toEqual(['m1:/pki/apiserver.crt']);
});
