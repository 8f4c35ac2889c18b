/** Connects to the API like a client with several addresses. */

import { connect, createSecureContext, type TLSSocket } from 'node:tls';
import { monotonicMs } from './monotonic.ts';

export interface ApiEndpoint {
  readonly address: string;
  readonly port: number;
}

/** How probes reach the API. */
export interface ApiTarget {
  /** Tried one after another, beginning with the last one that accepted a connection. */
  readonly endpoints: readonly ApiEndpoint[];
  /** Name to verify in the server's certificate; undefined: the address. */
  readonly serverName?: string;
  /** PEM. */
  readonly ca: string;
  /** A bearer token; without one the client is anonymous. */
  readonly token?: string;
  /**
   * Resumes TLS sessions on new connections, which halves the cost on both sides. Another apiserver does not accept the ticket, and a full
   * handshake follows within the same attempt.
   */
  readonly resume?: boolean;
  /** After this time the next endpoint is tried too, so that a dead one does not use up the whole time. Default 300. */
  readonly dialMs?: number;
}

export interface ApiDialer {
  /** Authentication, to be sent with every request. */
  readonly headers: Readonly<Record<string, string>>;
  /** Opens a TLS connection within the timeout. Throws the error of the last endpoint. */
  readonly dial: (protocol: 'http/1.1' | 'h2', timeoutMs: number) => Promise<TLSSocket>;
  /** Call it if the server of this connection did not answer or does not serve. The next dial starts with the next endpoint. */
  readonly distrust: (socket: TLSSocket) => void;
}

/** Opens no connection yet. Parses the certificate only once, as that costs more than a handshake. */
export function apiDialer(target: ApiTarget): ApiDialer {
  const { endpoints, serverName, ca, token, resume, dialMs = 300 } = target;
  /** Session tickets by endpoint and protocol. */
  const tickets = new Map<string, Buffer>();
  const secureContext = createSecureContext({
    ca,
    // Without OpenSSL's default hybrid with ML-KEM, which is a seventh of the cost of a connection (4.3 instead of 3.7 % of a core at 20/s).
    ecdhCurve: 'X25519:P-256',
  });
  let preferred = 0;
  const dialled = new WeakMap<TLSSocket, number>();

  async function dial(protocol: 'http/1.1' | 'h2', timeoutMs: number): Promise<TLSSocket> {
    const endMs = monotonicMs() + timeoutMs;
    const first = preferred;
    const sockets: TLSSocket[] = [];
    const attempts: Promise<TLSSocket>[] = [];
    for (let tried = 0; tried < endpoints.length; tried++) {
      const index = (first + tried) % endpoints.length;
      const endpoint = endpoints[index];
      const leftMs = endMs - monotonicMs();
      if (endpoint === undefined || leftMs <= 0) break;
      const attempt = handshake(endpoint, protocol, leftMs, (socket) => {
        sockets.push(socket);
        dialled.set(socket, index);
      });
      attempts.push(attempt);
      // Earlier attempts go on: if all servers are slow, starting again would reach none.
      const patience = Promise.withResolvers<undefined>();
      const timer = setTimeout(patience.resolve, dialMs, undefined);
      const connected = await Promise.race([Promise.any(attempts), attempt, patience.promise]).catch(() => undefined);
      clearTimeout(timer);
      if (connected !== undefined) break;
    }
    const socket = await Promise.any(attempts).catch(({ errors }: AggregateError) => {
      throw errors.at(-1) ?? new Error(`no connection within ${timeoutMs} ms`);
    });
    for (const other of sockets) if (other !== socket) other.destroy();
    // Another dial may have changed it meanwhile.
    if (preferred === first) preferred = dialled.get(socket) ?? first;
    return socket;
  }

  function handshake(
    { address, port }: ApiEndpoint,
    protocol: string,
    timeoutMs: number,
    opened: (socket: TLSSocket) => void,
  ): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const of = `${address} ${port} ${protocol}`;
      const session = resume ? tickets.get(of) : undefined;
      const options = { host: address, port, secureContext, servername: serverName ?? '', ALPNProtocols: [protocol] };
      const socket = connect(session === undefined ? options : { ...options, session });
      opened(socket);
      if (resume) socket.on('session', (ticket) => tickets.set(of, ticket));
      const timer = setTimeout(() => socket.destroy(new Error(`no connection within ${timeoutMs.toFixed(0)} ms`)), timeoutMs);
      socket.once('close', () => clearTimeout(timer)).once('error', reject);
      socket.once('secureConnect', () => {
        clearTimeout(timer);
        socket.removeAllListeners('error');
        resolve(socket);
      });
    });
  }

  return {
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    dial,
    distrust(socket) {
      // If several connections to the same endpoint fail, advance only once, so that no endpoint is skipped.
      if (preferred === dialled.get(socket)) preferred = (preferred + 1) % endpoints.length;
    },
  };
}
