/** Opens a connection to a backend, with TLS if the check uses it. */

import { connect, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { messageOf } from '../../model/failure.ts';
import type { Address } from '../address.ts';
import type { HealthCheck } from '../settings.ts';
import type { Identity } from './identity.ts';
import { inTime } from './in-time.ts';
import { type Outcome, outcomeOfError } from './outcome.ts';
import type { Trust } from './trust.ts';

export type Opened =
  | { readonly kind: 'open'; readonly socket: Socket; readonly protocol: 'h2' | 'http/1.1' }
  /** The stage at which it failed. */
  | { readonly kind: 'not'; readonly stage: 'connect' | 'handshake'; readonly outcome: Outcome };

export interface TransportInput {
  readonly address: Address;
  readonly check: HealthCheck;
  readonly trust: Trust;
  /** The client certificate to present; undefined: none. */
  readonly identity: Identity | undefined;
  /** Offered by ALPN, preferred first. */
  readonly protocols: readonly ('h2' | 'http/1.1')[];
  /** For the TCP connection alone, milliseconds. */
  readonly connectMs: number;
  /** For the TLS handshake after it. */
  readonly handshakeMs: number;
}

/** Closes the socket if it fails. */
export async function openTransport(input: TransportInput): Promise<Opened> {
  const opened = await openConnection(input.address, input.connectMs);
  if (opened.kind === 'not' || input.check.kind !== 'https') return opened;
  return await handshake(opened.socket, input.check.serverName, input);
}

/** Opens a new TCP connection. */
export async function openConnection(address: Address, timeoutMs: number): Promise<Opened> {
  const socket = connect({ host: address.ip, port: address.port, noDelay: true });
  const opened = await inTime<Opened>(
    timeoutMs,
    () => not('connect', { result: 'missed', detail: `no connection within ${timeoutMs} ms` }),
    (settle) => {
      socket.on('error', (error) => settle(not('connect', outcomeOfError(error, 'connect'))));
      socket.once('connect', () => settle({ kind: 'open', socket, protocol: 'http/1.1' }));
    },
  );
  if (opened.kind === 'not') socket.destroy();
  return opened;
}

async function handshake(raw: Socket, name: string | undefined, input: TransportInput): Promise<Opened> {
  const { trust, identity, protocols, handshakeMs: timeoutMs } = input;
  const { ip } = input.address;
  const { verified, context: secureContext } = trust.now(identity);
  const socket: TLSSocket = connectTls({
    socket: raw,
    host: ip,
    ...(name === undefined ? {} : { servername: name }),
    secureContext,
    ALPNProtocols: [...protocols],
    // Verified below, to tell a wrong certificate from a broken connection.
    rejectUnauthorized: false,
  });
  const opened = await inTime<Opened>(
    timeoutMs,
    () => not('handshake', { result: 'missed', detail: `no TLS handshake within ${timeoutMs} ms` }),
    (settle) => {
      socket.on('error', (error) => settle(not('handshake', outcomeOfError(error, 'TLS handshake'))));
      socket.once('close', () =>
        settle(not('handshake', { result: 'closed', detail: 'the connection was closed during the TLS handshake' })),
      );
      socket.once('secureConnect', () => {
        if (!verified || socket.authorized) {
          settle({ kind: 'open', socket, protocol: socket.alpnProtocol === 'h2' ? 'h2' : 'http/1.1' });
        } else settle(not('handshake', { result: 'untrusted', detail: distrust(socket.authorizationError, name ?? ip) }));
      });
    },
  );
  if (opened.kind === 'not') socket.destroy();
  return opened;
}

function distrust(reason: unknown, name: string): string {
  const text = messageOf(reason);
  if (text.includes('ALTNAME')) return `its certificate is not valid for ${name}`;
  if (/SELF_SIGNED|UNABLE_TO|ISSUER|SIGNATURE/.test(text)) return `its certificate is signed by another CA (${text})`;
  return `its certificate is not valid: ${text}`;
}

function not(stage: 'connect' | 'handshake', outcome: Outcome): Opened {
  return { kind: 'not', stage, outcome };
}
