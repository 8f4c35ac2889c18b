/** Sends one HTTPS request to an apiserver. */

import type { IncomingMessage } from 'node:http';
import { type Agent, request as httpsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { Failure, messageOf } from '../model/failure.ts';
import type { Secret } from '../model/secret.ts';

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** With its query: /api/v1/nodes?limit=5. */
  readonly path: string;
  readonly body?: unknown;
  readonly token?: Secret | undefined;
  /** Default application/json. */
  readonly contentType?: string;
  /** Limits the time to the complete response. Default 30. */
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/** A request without a response. `sent`: the server may have processed it. */
export class Unanswered extends Error {
  override readonly name = 'Unanswered';
  readonly sent: boolean;
  readonly timedOut: boolean;

  constructor(server: string, cause: unknown, sent: boolean, timedOut: boolean) {
    super(`${server}: ${messageOf(cause)}`, { cause });
    this.sent = sent;
    this.timedOut = timedOut;
  }
}

/** Returns the status and the whole body. Throws Unanswered, or INTERRUPTED after an abort. */
export async function sendRequest(server: string, agent: Agent, request: ApiRequest): Promise<readonly [number, string]> {
  const { method, path, token, contentType = 'application/json', timeoutSeconds = 30, signal: stop } = request;
  stop?.throwIfAborted();
  const body = request.body === undefined ? undefined : JSON.stringify(request.body);
  const timeout = AbortSignal.timeout(Math.ceil(timeoutSeconds * 1000));
  const headers = {
    accept: 'application/json',
    'user-agent': 'trivet',
    ...(token && { authorization: `Bearer ${token.reveal()}` }),
    ...(body !== undefined && { 'content-type': contentType, 'content-length': Buffer.byteLength(body) }),
  };
  const call = httpsRequest(new URL(path, server), { agent, method, headers, signal: stop ? AbortSignal.any([timeout, stop]) : timeout });
  let connected = false;
  call.on('socket', (socket) => call.reusedSocket || socket.once('secureConnect', () => (connected = true)));
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => call.on('response', resolve).on('error', reject).end(body));
    return [response.statusCode ?? 0, await text(response)];
  } catch (error) {
    if (stop?.aborted) throw new Failure('INTERRUPTED', `${method} ${path} was stopped`);
    const cause = timeout.aborted ? new Error(`no response within ${timeoutSeconds} s`) : error;
    throw new Unanswered(server, cause, connected || call.reusedSocket, timeout.aborted);
  }
}
