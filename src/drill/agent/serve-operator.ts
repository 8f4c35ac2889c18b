/** Serves events to the operator: on loopback, and only to clients with the token. The operator may reconnect at any time. */

import { timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { parseJson } from '../../model/json.ts';
import { monotonicMs } from '../probes/monotonic.ts';
import type { Outbox } from './outbox.ts';
import { type AgentRequest, requestSchema } from './protocol.ts';

export interface OperatorServer {
  readonly port: number;
  /** Sends new events, together with those of the next 100 ms. */
  readonly wake: () => void;
  /** When the operator last sent something, in monotonic milliseconds; initially the start. */
  readonly requestedMs: () => number;
  readonly close: () => void;
}

export interface OperatorServerInput {
  readonly token: string;
  readonly outbox: Outbox;
  /** The clock of the events. Answers to `ping` use it too. */
  readonly nowMs: () => number;
  /** True after the last event. */
  readonly ended: () => boolean;
  readonly onRest: () => void;
  readonly onStop: () => void;
  readonly onBye: () => void;
}

/** Clients that have not sent the token after this time are disconnected. */
const tokenMs = 5000;
/** Events are sent in batches, as each write wakes sshd, ssh and the operator's trivet. */
const togetherMs = 100;
/** Nothing is written while this many bytes are unsent. */
const maxUnsentBytes = 1 << 20;

export async function serveOperator(input: OperatorServerInput): Promise<OperatorServer> {
  const clients = new Set<Client>();
  let requestedMs = monotonicMs();
  const onRequest = () => {
    requestedMs = monotonicMs();
  };
  const server = createServer((socket) => {
    const client = serveClient(socket, input, onRequest);
    clients.add(client);
    socket.once('close', () => clients.delete(client));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  let soon: NodeJS.Timeout | undefined;
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    wake() {
      soon ??= setTimeout(() => {
        soon = undefined;
        for (const client of clients) client.send();
      }, togetherMs);
    },
    requestedMs: () => requestedMs,
    close() {
      clearTimeout(soon);
      server.close();
      for (const client of clients) client.close();
    },
  };
}

interface Client {
  readonly send: () => void;
  readonly close: () => void;
}

function serveClient(socket: Socket, input: OperatorServerInput, onRequest: () => void): Client {
  let authenticated = false;
  /** Number of the next event to send; undefined before the first request. */
  let next: number | undefined;
  let endSent = false;
  socket.setNoDelay(true);
  socket.on('error', () => undefined);
  const tokenTimer = setTimeout(() => socket.destroy(), tokenMs);
  socket.once('close', () => clearTimeout(tokenTimer));
  socket.on('drain', send);

  function send(): void {
    if (next === undefined || socket.writableLength > maxUnsentBytes) return;
    const { outbox } = input;
    let lines = '';
    let all = true;
    for (const { n, text } of outbox.from(next)) {
      lines += `{"n":${n},${text}}\n`;
      next = n + 1;
      all = lines.length <= maxUnsentBytes;
      if (!all) break;
    }
    if (lines !== '') socket.write(lines);
    if (!all) return;
    next = outbox.count;
    if (!input.ended() || endSent) return;
    endSent = true;
    socket.write(`{"end":${outbox.count}}\n`);
  }

  function handle(request: AgentRequest): void {
    switch (request.ask) {
      case 'ping':
        socket.write(`{"pong":${request.id},"ms":${input.nowMs()}}\n`);
        return;
      case 'events':
        input.outbox.forgetBefore(request.from);
        next = request.from;
        endSent = false;
        send();
        return;
      case 'rest':
        input.onRest();
        return;
      case 'stop':
        input.onStop();
        return;
      case 'bye':
        socket.end();
        input.onBye();
    }
  }

  const lines = createInterface({ input: socket });
  lines.on('error', () => undefined);
  lines.on('line', (line) => {
    if (authenticated) {
      onRequest();
      const request = requestSchema.safeParse(parseJson(line));
      if (request.success) handle(request.data);
      else socket.destroy();
    } else if (isToken(line, input.token)) {
      authenticated = true;
      clearTimeout(tokenTimer);
    } else socket.destroy();
  });
  return { send, close: () => socket.destroy() };
}

function isToken(line: string, token: string): boolean {
  const [given, wanted] = [Buffer.from(line), Buffer.from(token)];
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}
