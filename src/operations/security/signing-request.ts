/** A new key with its PKCS #10 request (RFC 2986), which Node cannot write. */

import { generateKeyPairSync, sign } from 'node:crypto';
import { Secret } from '../../model/secret.ts';

/** Both as PEM. The subject has only this common name, and so no group. */
export function signingRequest(name: string): { readonly key: Secret; readonly request: string } {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [commonName, ecdsaWithSha256] = [Buffer.from('0603550403', 'hex'), Buffer.from('06082a8648ce3d040302', 'hex')];
  const subject = der(0x30, der(0x31, der(0x30, commonName, der(0x0c, Buffer.from(name)))));
  const content = der(0x30, der(0x02, Buffer.of(0)), subject, publicKey.export({ type: 'spki', format: 'der' }), der(0xa0));
  const signed = der(0x30, content, der(0x30, ecdsaWithSha256), der(0x03, Buffer.of(0), sign('sha256', content, privateKey)));
  return {
    key: new Secret(privateKey.export({ type: 'sec1', format: 'pem' }).toString()),
    request: `-----BEGIN CERTIFICATE REQUEST-----\n${signed.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END CERTIFICATE REQUEST-----\n`,
  };
}

/** For less than 64 kB. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const { length } = Buffer.concat(parts);
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.of(tag, ...size), ...parts]);
}
