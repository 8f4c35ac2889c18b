/** The dashboard's HTTP server: read-only, on loopback. */

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { unescape as decoded } from 'node:querystring';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { Judged } from '../drill/report/judged.ts';
import { Failure, messageOf } from '../model/failure.ts';
import { clusterHtml, clusterPolicy } from './cluster-html.ts';
import { type Hub, streamTo } from './event-stream.ts';
import { admit } from './gate.ts';
import { reportHtml } from './report-html.ts';

export interface ServeInput {
  readonly hub: Hub;
  readonly recording: (name: string) => Promise<Judged | undefined>;
  readonly token: string;
  /** 0: a free one. */
  readonly port: number;
}

export interface Served {
  readonly port: number;
  /** Closes all connections. */
  readonly close: () => Promise<void>;
}

/** Pages connected at the same time. */
const maxStreams = 32;

const always = {
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

/** For everything but pages. */
const emptyPolicy = `default-src 'none'; frame-ancestors 'none'`;
/** A report contains its own, stricter policy. The sandbox takes its origin, so that not even its own script could query this server. */
const reportPolicy = `sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`;

/** Throws Failure USAGE if the port is not available. */
export async function serveDashboard(input: ServeInput): Promise<Served> {
  const streams = new Set<ServerResponse>();
  const server = createServer((request, response) => {
    void answer(request, response, { ...input, streams, port: portOf(server) }).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else sendText(response, 500, messageOf(error));
    });
  });
  server.listen(input.port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    throw new Failure('USAGE', `127.0.0.1:${input.port} cannot be used: ${messageOf(error)}`, {
      remedy: 'choose another --port, or omit it to use a free one',
      cause: error,
    });
  }
  return {
    port: portOf(server),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function portOf(server: Server): number {
  const address = server.address();
  return address === null || typeof address === 'string' ? 0 : address.port;
}

interface Answering extends ServeInput {
  readonly streams: Set<ServerResponse>;
}

async function answer(request: IncomingMessage, response: ServerResponse, input: Answering): Promise<void> {
  const cookieName = `trivet-dashboard-${input.port}`;
  const { method, url, headers } = request;
  const admission = admit({ method, url, host: headers.host, cookie: headers.cookie }, { token: input.token, cookieName });
  if (admission.kind === 'refused') return sendText(response, admission.status, admission.message);
  const { path, byToken } = admission;
  if (path === '/') {
    const cookie = byToken ? { 'set-cookie': `${cookieName}=${input.token}; HttpOnly; SameSite=Strict; Path=/` } : {};
    return sendHtml(request, response, clusterHtml(input.hub.view()), { 'content-security-policy': clusterPolicy, ...cookie });
  }
  if (path === '/events') {
    if (input.streams.size >= maxStreams)
      return sendText(response, 503, `${maxStreams} pages are connected already. Close one and reload.`);
    input.streams.add(response);
    response.once('close', () => input.streams.delete(response));
    return streamTo(response, input.hub, { ...always, 'content-security-policy': emptyPolicy });
  }
  const name = /^\/recordings\/([^/]+)$/.exec(path)?.[1];
  const one = name === undefined ? undefined : await recordingOf(decoded(name), input);
  if (one === undefined) return sendText(response, 404, 'Not found.');
  if (typeof one === 'string') return sendText(response, 422, one);
  return sendHtml(request, response, reportHtml([one]), { 'content-security-policy': reportPolicy });
}

/** A text: why it cannot be shown. */
async function recordingOf(name: string, { recording }: ServeInput): Promise<Judged | string | undefined> {
  try {
    return await recording(name);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error.remedy === undefined ? error.message : `${error.message}\nnext: ${error.remedy}`;
  }
}

function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, {
    ...always,
    'content-security-policy': emptyPolicy,
    'content-type': 'text/plain; charset=utf-8',
    ...(status === 405 && { allow: 'GET' }),
  });
  response.end(`${text}\n`);
}

async function sendHtml(
  request: IncomingMessage,
  response: ServerResponse,
  html: string,
  headers: Readonly<Record<string, string>>,
): Promise<void> {
  const compress = /\bgzip\b/.test(String(request.headers['accept-encoding'] ?? ''));
  const body = compress ? await promisify(gzip)(html) : Buffer.from(html);
  response.writeHead(200, {
    ...always,
    ...headers,
    'content-type': 'text/html; charset=utf-8',
    'content-length': body.length,
    vary: 'accept-encoding',
    ...(compress && { 'content-encoding': 'gzip' }),
  });
  response.end(body);
}
