/** etcd's gRPC over node:http2. */

import { type ClientHttp2Session, connect, type IncomingHttpHeaders, type SecureClientSessionOptions } from 'node:http2';
import { bytesField, encode, integerField } from './protobuf.ts';

export interface EtcdClient {
  /** `method`: KV/Range. A call that takes longer than `seconds` ends all others too: a frozen member sends no error. */
  readonly call: (method: string, request: Uint8Array, seconds?: number) => Promise<Uint8Array>;
  readonly stream: (method: string, requests: readonly Uint8Array[], signal?: AbortSignal) => AsyncGenerator<Uint8Array>;
  /** By a linearizable read. */
  readonly revision: () => Promise<number>;
  readonly close: () => void;
}

/** The key and the end of the range of all keys. */
export const everyKey = { 1: Buffer.of(0), 2: Buffer.of(0) };

/** After a failure, the next call connects to the next endpoint, with new `options`: certificates are renewed. */
export function etcdClient(endpoints: readonly string[], options: () => SecureClientSessionOptions): EtcdClient {
  let session: ClientHttp2Session | undefined;
  let turn = 0;
  async function* stream(method: string, requests: readonly Uint8Array[], signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    if (session === undefined || session.destroyed || session.closed) {
      session = connect(endpoints[turn++ % endpoints.length] ?? '', { ...options(), settings: { initialWindowSize: 1 << 20 } });
      session.on('error', () => undefined).once('connect', (opened) => opened.setLocalWindowSize(1 << 22));
    }
    const headers = {
      ':method': 'POST',
      ':path': `/etcdserverpb.${method}`,
      'content-type': 'application/grpc',
      te: 'trailers',
      hasleader: 'true',
    };
    const call = session.request(headers, { signal });
    let status: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers']) {
      call.on(event, (found) => {
        status = found;
      });
    }
    call.end(Buffer.concat(requests.flatMap((body) => [Buffer.from(body.length.toString(16).padStart(10, '0'), 'hex'), body])));
    yield* messagesOf(call);
    if (status['grpc-status'] === '0') return;
    // Unavailable: another member may have a leader.
    if (status['grpc-status'] === '14') session.destroy();
    throw new Error(String(status['grpc-message'] ?? 'etcd has closed the connection'));
  }
  const call: EtcdClient['call'] = async (method, request, seconds = 3) => {
    const timer = setTimeout(() => session?.destroy(new Error(`etcd does not answer within ${seconds} s`)), seconds * 1000);
    return Buffer.concat(await Array.fromAsync(stream(method, [request])).finally(() => clearTimeout(timer)));
  };
  return {
    call,
    stream,
    revision: async () => Number(integerField(bytesField(await call('KV/Range', encode({ 1: Buffer.of(0) })), 1), 3)),
    close: () => session?.destroy(),
  };
}

/** Each begins with a flag, and its length in four bytes. */
async function* messagesOf(source: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let [parts, have, need]: [Buffer[], number, number] = [[], 0, 5];
  for await (const chunk of source) {
    parts.push(chunk);
    have += chunk.length;
    if (have < need) continue;
    let rest = Buffer.concat(parts);
    for (;;) {
      need = 5 + (rest.length < 5 ? 0 : rest.readUInt32BE(1));
      if (rest.length < need) break;
      yield rest.subarray(5, need);
      rest = rest.subarray(need);
    }
    [parts, have] = [[rest], rest.length];
  }
}
