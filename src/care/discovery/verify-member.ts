/** Verifies a discovered member by a TLS handshake against the cluster's CA before it gets any traffic. */

import { connect } from 'node:tls';
import { messageOf } from '../../model/failure.ts';
import type { Address } from '../address.ts';

export interface VerifyOptions {
  /** PEM of the cluster's CA. */
  readonly ca: string;
  /** The expected name in the apiservers' certificates; undefined: their IP. */
  readonly serverName: string | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export type Verification = { readonly kind: 'verified' } | { readonly kind: 'unverified'; readonly why: string };

/** Never throws. Only makes the handshake: sends no request and no credentials. */
export async function verifyMember(member: Address, options: VerifyOptions): Promise<Verification> {
  try {
    await shakeHands(member, options);
    return { kind: 'verified' };
  } catch (error) {
    return { kind: 'unverified', why: messageOf(error) };
  }
}

function shakeHands({ ip, port }: Address, { ca, serverName, timeoutMs, signal }: VerifyOptions): Promise<void> {
  signal.throwIfAborted();
  const socket = connect({ host: ip, port, ca, ...(serverName === undefined ? {} : { servername: serverName }) });
  const stop = () => socket.destroy(new Error('stopped'));
  const late = setTimeout(() => socket.destroy(new Error(`no TLS handshake within ${timeoutMs} ms`)), timeoutMs);
  signal.addEventListener('abort', stop, { once: true });
  return new Promise<void>((resolve, reject) => {
    socket.once('secureConnect', resolve);
    // Keep this listener: a destroyed socket may report another error.
    socket.on('error', reject);
    socket.once('close', () => reject(new Error('the connection was closed before its TLS handshake')));
  }).finally(() => {
    clearTimeout(late);
    signal.removeEventListener('abort', stop);
    socket.destroy();
  });
}
