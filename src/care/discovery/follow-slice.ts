/** Lists and then watches EndpointSlice default/kubernetes on one apiserver, until the watch ends or stays silent. */

import type { IncomingMessage } from 'node:http';
import { Failure } from '../../model/failure.ts';
import { isRecord } from '../../model/json.ts';
import { addressText } from '../address.ts';
import { type ApiserverAccess, type ApiserverConnection, connectApiserver, unanswered } from './connect-apiserver.ts';
import { readSlice, readSliceList, type SliceContent } from './endpoint-slice.ts';

export interface FollowInput extends ApiserverAccess {
  readonly signal: AbortSignal;
  /** Timeout in milliseconds for the list, and for the start of the watch. */
  readonly answerMs: number;
  /** A watch that is silent for this long is dead; an apiserver sends a bookmark about every minute. */
  readonly idleMs: number;
}

/** gone: the slice was deleted. alive: a bookmark without news. */
export type SliceNews = Exclude<SliceContent, { kind: 'invalidAnswer' }> | { readonly kind: 'gone' } | { readonly kind: 'alive' };

/**
 * With a name in the field selector a Role with resourceNames is enough. Version 0 reads from the apiserver's cache, which works without
 * an etcd leader.
 */
const slicePath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?fieldSelector=metadata.name%3Dkubernetes';
const maxBytes = 1 << 20;

/** Ends when the apiserver ends the watch or no longer has the version (410): list again. Throws KUBERNETES or KUBERNETES_UNREACHABLE. */
export async function* followSlice(input: FollowInput): AsyncGenerator<SliceNews> {
  const connection = connectApiserver(input);
  try {
    const list = await connection.get(`${slicePath}&resourceVersion=0`, input.answerMs, input.signal);
    const content = readSliceList(parseJson(await readAll(list, input), input));
    if (content.kind === 'invalidAnswer') throw invalidAnswer(input, content.why);
    yield content;
    yield* watch(connection, input, content.resourceVersion);
  } finally {
    connection.close();
  }
}

async function* watch(connection: ApiserverConnection, input: FollowInput, version: string): AsyncGenerator<SliceNews> {
  const path = `${slicePath}&watch=true&allowWatchBookmarks=true&timeoutSeconds=${watchSeconds}&resourceVersion=${version}`;
  let stream: IncomingMessage;
  try {
    stream = await connection.get(path, input.answerMs, input.signal);
  } catch (error) {
    if (error instanceof Failure && error.message.endsWith('(410)')) return;
    throw error;
  }
  for await (const line of linesOf(stream, input)) {
    const event = parseJson(line, input);
    if (!isRecord(event)) throw invalidAnswer(input, 'an event is not an object');
    if (event.type === 'ERROR') {
      if (isRecord(event.object) && event.object.code === 410) return;
      throw invalidAnswer(input, 'it ended the watch with an error');
    }
    yield newsOf(event, input);
  }
}

/** Limits a watch, so that renewed credentials are used and the load of many nodes is spread again. */
const watchSeconds = 1200;

function newsOf(event: Readonly<Record<string, unknown>>, input: FollowInput): SliceNews {
  switch (event.type) {
    case 'BOOKMARK':
      return { kind: 'alive' };
    case 'DELETED':
      return { kind: 'gone' };
    case 'ADDED':
    case 'MODIFIED': {
      const content = readSlice(event.object);
      if (content.kind === 'invalidAnswer') throw invalidAnswer(input, content.why);
      return content;
    }
    default:
      throw invalidAnswer(input, 'an event has an unknown type');
  }
}

async function* linesOf(stream: IncomingMessage, input: FollowInput): AsyncGenerator<string> {
  const idle = setTimeout(() => stream.destroy(new Error(`no data for ${input.idleMs} ms`)), input.idleMs);
  let partial = '';
  try {
    for await (const chunk of stream.setEncoding('utf8')) {
      idle.refresh();
      const lines = `${partial}${chunk}`.split('\n');
      partial = lines.pop() ?? '';
      if (partial.length > maxBytes) throw new Error('an event is longer than 1 MiB');
      yield* lines.filter((line) => line.trim() !== '');
    }
  } catch (cause) {
    throw cause instanceof Failure ? cause : unanswered(input.apiserver, cause);
  } finally {
    clearTimeout(idle);
    stream.destroy();
  }
}

async function readAll(stream: IncomingMessage, input: FollowInput): Promise<string> {
  const late = setTimeout(() => stream.destroy(new Error(`no complete answer within ${input.answerMs} ms`)), input.answerMs);
  let text = '';
  try {
    for await (const chunk of stream.setEncoding('utf8')) {
      text += chunk;
      if (text.length > maxBytes) throw new Error('its answer is longer than 1 MiB');
    }
    return text;
  } catch (cause) {
    throw unanswered(input.apiserver, cause);
  } finally {
    clearTimeout(late);
  }
}

function parseJson(text: string, input: FollowInput): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw invalidAnswer(input, 'it is not JSON');
  }
}

function invalidAnswer({ apiserver }: FollowInput, why: string): Failure {
  const where = addressText(apiserver);
  return new Failure('KUBERNETES', `${where} sent an invalid response for EndpointSlice default/kubernetes: ${why}`, {
    remedy: `kubectl --server https://${where} --namespace default get endpointslices kubernetes --output yaml`,
  });
}
