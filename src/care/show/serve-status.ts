/** Serves /status, /metrics and /healthz over HTTP, on a Unix socket and optionally on a loopback address. */

import { chmod, lstat, mkdir, unlink } from 'node:fs/promises';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { Failure, messageOf } from '../../model/failure.ts';
import { type Address, addressText } from '../address.ts';
import type { CareStatus } from '../status.ts';
import { metricsText } from './metrics-text.ts';

export interface ServeStatusInput {
  readonly socket: string;
  /** A loopback address; undefined: only the socket. */
  readonly metrics: Address | undefined;
  readonly status: () => CareStatus;
  /** By the address of each backend, for /states. */
  readonly states?: () => Readonly<Record<string, string>>;
  /** Monotonic milliseconds of the last turn of the daemon's loop. */
  readonly lastTurnMs: () => number;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  /** /healthz answers 503 if the last turn is older than this. Default 10 000. */
  readonly staleMs?: number;
  readonly signal: AbortSignal;
}

export interface StatusServer {
  /** Sends a line to those who follow /states, as drills do. /status would start conntrack every two seconds. */
  readonly sendStates: () => void;
  /** Removes the socket file too. Also called when the signal is aborted. */
  readonly close: () => Promise<void>;
}

/** Throws Failure CARE_STATUS if another daemon uses the socket, or the address is in use or not loopback. */
export async function serveStatus(input: ServeStatusInput): Promise<StatusServer> {
  const { socket, metrics } = input;
  if (metrics !== undefined && !isLoopback(metrics)) {
    throw new Failure('CARE_STATUS', `${addressText(metrics)} is not a loopback address, and the metrics are not protected by a password`, {
      remedy: 'use --metrics 127.0.0.1:PORT and scrape it from this host',
    });
  }
  await prepareSocket(socket);
  const servers: Server[] = [];
  const followers = new Set<ServerResponse>();
  const sendStates = (): void => {
    for (const follower of followers) if (!follower.write(`${JSON.stringify(input.states?.() ?? {})}\n`)) follower.end();
  };
  const answerAll: RequestListener = (request, response) => answer(input, request, response);
  const answerRoot: RequestListener = (request, response) => {
    if (request.url !== '/states') return answerAll(request, response);
    followers.add(response.setTimeout(0).once('close', () => followers.delete(response)));
    sendStates();
  };
  const close = async () => {
    await Promise.all(servers.splice(0).map(closeServer));
  };
  try {
    servers.push(await listen(answerRoot, { path: socket }, socket));
    await chmod(socket, 0o600);
    if (metrics !== undefined) servers.push(await listen(answerAll, { host: metrics.ip, port: metrics.port }, addressText(metrics)));
  } catch (error) {
    await close();
    throw error;
  }
  if (input.signal.aborted) await close();
  else input.signal.addEventListener('abort', () => void close(), { once: true });
  return { close, sendStates };
}

/** Rejects other Host headers: a browser may have been tricked into a request by DNS rebinding. */
const hosts = /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])?(?::\d+)?$/;

function answer(input: ServeStatusInput, request: IncomingMessage, response: ServerResponse): void {
  const send = (status: number, type: string, text: string) =>
    response
      .writeHead(status, { 'content-type': type, 'cache-control': 'no-store', connection: 'close' })
      .end(request.method === 'HEAD' ? '' : text);
  const plain = 'text/plain; charset=utf-8';
  if (request.method !== 'GET' && request.method !== 'HEAD') return void send(405, plain, 'only GET\n');
  if (!hosts.test(request.headers.host ?? '')) return void send(403, plain, 'use the loopback address\n');
  switch (request.url?.split('?')[0]) {
    case '/status':
      return void send(200, 'application/json', `${JSON.stringify(input.status(), undefined, 2)}\n`);
    case '/metrics':
      return void send(200, 'text/plain; version=0.0.4; charset=utf-8', metricsText(input.status()));
    case '/healthz': {
      const ageMs = Math.max(0, input.nowMs() - input.lastTurnMs());
      const stale = ageMs > (input.staleMs ?? 10_000);
      return void send(stale ? 503 : 200, plain, stale ? `the main loop has been stuck for ${(ageMs / 1000).toFixed(1)} s\n` : 'ok\n');
    }
    default:
      return void send(404, plain, 'try /status, /metrics or /healthz\n');
  }
}

const limits = { maxHeaderSize: 8192, requestTimeout: 5000, headersTimeout: 5000, connectionsCheckingInterval: 5000 };

async function listen(handle: RequestListener, where: { path: string } | { host: string; port: number }, name: string): Promise<Server> {
  const server = createServer(limits, (request, response) => {
    response.on('error', () => undefined);
    try {
      handle(request, response);
    } catch (error) {
      // The server listens before the daemon is ready, so that a second daemon cannot start.
      const why = messageOf(error);
      response.writeHead(503, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' }).end(`${why}\n`);
    }
  });
  server.maxConnections = 16;
  server.setTimeout(5000);
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) => {
      const remedy = 'path' in where ? `ls -l ${where.path}` : `find what listens there: ss -ltnp 'sport = :${where.port}'`;
      reject(new Failure('CARE_STATUS', `cannot serve the status on ${name}: ${cause.message}`, { cause, remedy }));
    });
    server.listen(where, resolve);
  });
  // Later errors (too many open files) affect one connection, not the daemon.
  server.on('error', () => undefined);
  return server;
}

/** Creates the directory and removes the socket of a dead daemon. Never touches a live one's, or a file that is not a socket. */
async function prepareSocket(socket: string): Promise<void> {
  try {
    await mkdir(dirname(socket), { recursive: true, mode: 0o700 });
    const found = await lstat(socket).catch(() => undefined);
    if (found === undefined) return;
    if (!found.isSocket()) throw new Error('a file that is not a socket exists there');
    if (await answers(socket)) throw new Error('another trivet care uses it');
    await unlink(socket);
  } catch (cause) {
    const why = messageOf(cause);
    throw new Failure('CARE_STATUS', `cannot serve the status on ${socket}: ${why}`, {
      cause,
      remedy: `check: trivet care status --socket ${socket}; or use another one: --socket PATH`,
    });
  }
}

function answers(socket: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(socket);
    const end = (alive: boolean) => {
      probe.destroy();
      resolve(alive);
    };
    probe.setTimeout(2000, () => end(true));
    probe.once('connect', () => end(true));
    // ECONNREFUSED: the file exists, and no process listens.
    probe.on('error', (error) => end(!('code' in error && (error.code === 'ECONNREFUSED' || error.code === 'ENOENT'))));
  });
}

const isLoopback = ({ ip, family }: Address): boolean => (family === 4 ? ip.startsWith('127.') : ip === '::1');

function closeServer(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(() => resolve()));
}
