/** Watches a list of objects, and detects dead connections. */

import * as z from 'zod';
import { Failure } from '../model/failure.ts';
import type { JsonObject } from '../model/json.ts';
import type { ApiRequest, OpenResponse } from './request.ts';

export interface WatchOptions {
  /** Start after this version. Absent: existing objects are sent first, as ADDED. */
  readonly resourceVersion?: string;
  /** Fail after this time without an event or bookmark. The apiserver sends a bookmark about every minute. Default 90. */
  readonly idleSeconds?: number;
  readonly signal?: AbortSignal;
}

export type WatchEvent =
  | { readonly kind: 'added' | 'changed' | 'deleted'; readonly object: JsonObject }
  | { readonly kind: 'bookmark'; readonly resourceVersion: string };

const objectSchema: z.ZodType<JsonObject> = z.record(z.string(), z.json());
const bookmarkSchema = z.object({ metadata: z.object({ resourceVersion: z.string() }) });
const errorSchema = z.object({ code: z.number().optional(), message: z.string().optional() });
const lineSchema = z.object({ type: z.enum(['ADDED', 'MODIFIED', 'DELETED', 'BOOKMARK', 'ERROR']), object: objectSchema });

/**
 * Ends when the apiserver closes the stream. Throws KUBERNETES for errors of the API (410: the version is too old, list again), and
 * KUBERNETES_UNREACHABLE if the connection is idle for too long or breaks.
 */
export async function* watchEvents(
  open: (request: ApiRequest) => Promise<OpenResponse>,
  path: string,
  options: WatchOptions = {},
): AsyncGenerator<WatchEvent> {
  const version = options.resourceVersion === undefined ? '' : `&resourceVersion=${encodeURIComponent(options.resourceVersion)}`;
  const request: ApiRequest = {
    method: 'GET',
    path: `${path}${path.includes('?') ? '&' : '?'}watch=true&allowWatchBookmarks=true${version}`,
    ...(options.signal === undefined ? {} : { signal: options.signal }),
  };
  const { status, stream } = await open(request);
  const idleSeconds = options.idleSeconds ?? 90;
  const idle = setTimeout(() => stream.destroy(new Error(`no event for ${idleSeconds} s`)), idleSeconds * 1000);
  try {
    if (status >= 300) throw new Failure('KUBERNETES', `the watch on ${path} failed with status ${status}`);
    let partial = '';
    for await (const chunk of stream.setEncoding('utf8')) {
      idle.refresh();
      const lines = (partial + chunk).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) yield readLine(path, line);
    }
  } catch (error) {
    if (error instanceof Failure) throw error;
    if (options.signal?.aborted) throw new Failure('INTERRUPTED', `the watch on ${path} was stopped`);
    throw new Failure('KUBERNETES_UNREACHABLE', `the watch on ${path} was interrupted`, { cause: error });
  } finally {
    clearTimeout(idle);
    stream.destroy();
  }
}

function readLine(path: string, line: string): WatchEvent {
  const { type, object } = lineSchema.parse(JSON.parse(line));
  switch (type) {
    case 'ADDED':
      return { kind: 'added', object };
    case 'MODIFIED':
      return { kind: 'changed', object };
    case 'DELETED':
      return { kind: 'deleted', object };
    case 'BOOKMARK':
      return { kind: 'bookmark', resourceVersion: bookmarkSchema.parse(object).metadata.resourceVersion };
    case 'ERROR': {
      const error = errorSchema.parse(object);
      throw new Failure('KUBERNETES', `the watch on ${path} failed with status ${error.code}: ${error.message}`);
    }
  }
}
