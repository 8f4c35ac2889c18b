/** Certificates as PEM. */

import { X509Certificate } from 'node:crypto';

/** Node reads only the first certificate of a text. None if one is damaged. */
export function certificatesIn(text = ''): readonly X509Certificate[] {
  try {
    return (text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? []).map((pem) => new X509Certificate(pem));
  } catch {
    return [];
  }
}

/** As kubeconfigs and the API have them. */
export function certificatesInBase64(text = ''): readonly X509Certificate[] {
  return certificatesIn(Buffer.from(text, 'base64').toString());
}
