/**
 * The client certificate that checks present. Apiservers close the HTTP/2 session of an anonymous client after one request, so that
 * without a certificate each check costs a TLS handshake (docs/decisions/0019).
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { messageOf } from '../../model/failure.ts';
import type { Secret } from '../../model/secret.ts';
import { readCredentials } from '../discovery/credentials.ts';
import type { CareLog } from '../log.ts';

export interface Identity {
  /** PEM. */
  readonly cert: string;
  readonly key: Secret;
  /** Of the certificate: differs after each renewal. */
  readonly fingerprint: string;
}

/** undefined: checks are anonymous. */
export type CurrentIdentity = () => Identity | undefined;

export interface IdentityInput {
  /** Names the certificate and its key; the kubelet renews them. */
  readonly kubeconfig: string;
  readonly log: CareLog;
  /** Wall-clock milliseconds. */
  readonly now?: () => number;
  /** Between two reads of the files, in milliseconds. Default 10 000. */
  readonly rereadMs?: number;
}

interface ReadIdentity extends Identity {
  readonly expiresMs: number;
}

/** Resolves after the first read. Later reads happen in the background, so that a disk that hangs delays no check. Never throws. */
export async function openIdentity({ kubeconfig, log, now = Date.now, rereadMs = 10_000 }: IdentityInput): Promise<CurrentIdentity> {
  let known: ReadIdentity | undefined;
  let readMs = now();
  let reported: string | undefined;

  const report = (message: string, warning?: { readonly remedy: string }): void => {
    if (reported !== message) log(warning === undefined ? 'info' : 'warn', message, { subject: 'checks', ...warning });
    reported = message;
  };
  const read = async (): Promise<void> => {
    try {
      known = await readIdentity(kubeconfig, known);
      if (known !== undefined && known.expiresMs > now()) report(`checks present the client certificate of ${kubeconfig}`);
    } catch (error) {
      // A certificate that was read before stays in use.
      const remedy = `check the user of the current context: kubectl config view --kubeconfig ${kubeconfig}`;
      report(`cannot use the client certificate of ${kubeconfig}: ${messageOf(error)}`, { remedy });
    }
  };
  await read();
  return () => {
    // A clock that was set back also leads to a read.
    if (Math.abs(now() - readMs) >= rereadMs) {
      readMs = now();
      void read();
    }
    if (known === undefined || known.expiresMs > now()) return known;
    report(`the client certificate of ${kubeconfig} has expired; checks are anonymous`, {
      remedy: 'see why the kubelet does not renew it: journalctl -u kubelet | grep -i certificate',
    });
    return undefined;
  };
}

/** undefined: no kubeconfig yet (before the join), or one with a token only. */
async function readIdentity(kubeconfig: string, before: ReadIdentity | undefined): Promise<ReadIdentity | undefined> {
  const client = (await readCredentials(kubeconfig))?.client;
  if (client === undefined || client.cert === before?.cert) return client === undefined ? undefined : before;
  const certificate = new X509Certificate(client.cert);
  if (!certificate.checkPrivateKey(createPrivateKey(client.key.reveal()))) throw new Error('its key belongs to another certificate');
  return { ...client, fingerprint: certificate.fingerprint256, expiresMs: Date.parse(certificate.validTo) };
}
