/** Requests between the agents, as signed UDP datagrams. */

import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { parseJson } from '../model/json.ts';

/** `boot`: empty while the node may not be fenced. `isLinked`: it hears a witness too. */
export type Request =
  | { readonly kind: 'ping'; readonly node: string; readonly boot: string; readonly isLinked: boolean }
  | { readonly kind: 'ask'; readonly node: string; readonly address: string }
  | FencedNotice;

export interface FencedNotice {
  readonly kind: 'fenced';
  readonly node: string;
  readonly address: string;
  readonly podRange: string | undefined;
}

/** What a witness knows of a node. `boot`: absent if it has not heard the node since its own start. `answers`: the node's kernel. */
export interface Report {
  readonly silentMs: number;
  readonly boot?: string | undefined;
  readonly answers: boolean;
}

/** undefined: no answer in time. */
export type Call = (address: string, request: Request) => Promise<Report | undefined>;

const answerMs = 3000;
const signatureBytes = 32;

/** An answer has the random id of its request, so that an old one cannot be played again. */
export async function openPeers(address: string, port: number, key: string, serve: (request: Request) => Promise<Report>): Promise<Call> {
  const socket = createSocket('udp4').unref();
  const waiting = new Map<string, (report?: Report) => void>();
  const sign = (body: Buffer) => createHmac('sha256', key).update(body).digest();
  const send = (to: string, message: object) => {
    const body = Buffer.from(JSON.stringify(message));
    // A firewall of this host may refuse it.
    socket.send([sign(body), body], port, to, () => undefined);
  };
  socket.on('message', (datagram, from) => {
    const body = datagram.subarray(signatureBytes);
    if (body.length === 0 || !timingSafeEqual(datagram.subarray(0, signatureBytes), sign(body))) return;
    const { id, to, request, report }: { id: string; to?: string; request?: Request; report?: Report } = Object(parseJson(body.toString()));
    if (request === undefined) waiting.get(id)?.(report);
    else if (to === address) void serve(request).then((answer) => send(from.address, { id, report: answer }));
  });
  await once(socket.bind(port, address), 'listening');
  return (to, request) => {
    const id = randomUUID();
    const { promise, resolve } = Promise.withResolvers<Report | undefined>();
    const timer = setTimeout(resolve, answerMs, undefined);
    waiting.set(id, resolve);
    send(to, { id, to, request });
    return promise.finally(() => {
      clearTimeout(timer);
      waiting.delete(id);
    });
  };
}
