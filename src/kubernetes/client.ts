/** A thin client for the Kubernetes API. */

import { Agent } from 'node:https';
import * as z from 'zod';
import { Failure } from '../model/failure.ts';
import type { JsonObject } from '../model/json.ts';
import type { Secret } from '../model/secret.ts';
import type { KubernetesAccess } from './kubeconfig.ts';
import { type ApiRequest, type OpenResponse, openRequest, readBody, startDeadline, Unanswered } from './request.ts';
import { type WatchEvent, type WatchOptions, watchEvents } from './watch.ts';

export interface ApiAnswer {
  readonly status: number;
  /** Plain text, such as that of /livez, is returned as { text }. */
  readonly body: JsonObject;
}

type TokenAccess = Omit<KubernetesAccess, 'cert' | 'key'> & { readonly token: Secret };

interface CallOptions {
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/** Paths are those of the API, such as /api/v1/nodes. Methods throw KUBERNETES with the API's message, or KUBERNETES_UNREACHABLE. */
export interface KubernetesClient {
  /** Returns responses with any status. */
  readonly request: (request: ApiRequest) => Promise<ApiAnswer>;
  /** Returns undefined if there is no such object. */
  readonly get: (path: string, options?: CallOptions) => Promise<JsonObject | undefined>;
  /** Returns all items, reading page by page. */
  readonly list: (path: string, options?: CallOptions) => Promise<readonly JsonObject[]>;
  readonly create: (path: string, object: JsonObject, options?: CallOptions) => Promise<JsonObject>;
  readonly update: (path: string, object: JsonObject, options?: CallOptions) => Promise<JsonObject>;
  /** Server-side apply with the field manager `trivet`; overrides conflicts. */
  readonly apply: (path: string, object: JsonObject, options?: CallOptions) => Promise<JsonObject>;
  /** JSON merge patch. */
  readonly patch: (path: string, change: JsonObject, options?: CallOptions) => Promise<JsonObject>;
  /** Returns false if there is no such object. */
  readonly delete: (path: string, options?: CallOptions) => Promise<boolean>;
  readonly watch: (path: string, options?: WatchOptions) => AsyncGenerator<WatchEvent>;
  readonly close: () => void;
}

const applyPatch = 'application/apply-patch+yaml';

const objectSchema: z.ZodType<JsonObject> = z.record(z.string(), z.json());

/**
 * Connects on the first request. Tries the servers in order, and once more after a broken connection. Does not repeat a write that a server
 * may have processed, unless that changes nothing.
 */
export function kubernetesClient(access: KubernetesAccess | TokenAccess): KubernetesClient {
  const agent = new Agent({
    keepAlive: true,
    maxSockets: 16,
    ca: access.ca,
    ...('key' in access && { cert: access.cert, key: access.key.reveal() }),
    ...(access.serverName === undefined ? {} : { servername: access.serverName }),
  });

  const token = 'token' in access ? access.token : undefined;

  async function onServers<T>(request: ApiRequest, use: (server: string, timeout: AbortSignal) => Promise<T>): Promise<T> {
    const errors: string[] = [];
    const servers = [...access.servers];
    for (const server of servers) {
      const deadline = startDeadline(request.timeoutSeconds ?? 30);
      try {
        return await use(server, deadline.signal);
      } catch (error) {
        if (!(error instanceof Unanswered)) throw error;
        errors.push(error.message);
        if (error.sent && !isRepeatable(request)) break;
        // The address may be an endpoint, which leads to another apiserver now.
        if (error.sent && !deadline.signal.aborted && servers.length === access.servers.length) servers.push(server);
      } finally {
        deadline.cancel();
      }
    }
    throw new Failure('KUBERNETES_UNREACHABLE', `no apiserver responds to ${request.method} ${request.path}`, {
      findings: errors,
      remedy: 'check the control-plane nodes: trivet status',
    });
  }

  const open = (request: ApiRequest): Promise<OpenResponse> =>
    onServers(request, (server, timeout) => openRequest(server, agent, { ...request, token }, timeout));
  const send = (request: ApiRequest): Promise<ApiAnswer> =>
    onServers(request, async (server, timeout) => {
      const response = await openRequest(server, agent, { ...request, token }, timeout);
      return { status: response.status, body: parseBody(await readBody(server, response, request, timeout)) };
    });
  const expect = async (request: ApiRequest): Promise<JsonObject> => {
    const answer = await send(request);
    if (answer.status >= 300) throw refusal(request, answer);
    return answer.body;
  };

  return {
    request: send,
    async get(path, options) {
      const request: ApiRequest = { ...options, method: 'GET', path };
      const answer = await send(request);
      if (answer.status === 404) return undefined;
      if (answer.status >= 300) throw refusal(request, answer);
      return answer.body;
    },
    async list(path, options) {
      const items: JsonObject[] = [];
      let next: string | undefined;
      do {
        const query = `${path.includes('?') ? '&' : '?'}limit=500${next === undefined ? '' : `&continue=${encodeURIComponent(next)}`}`;
        const page = pageSchema.parse(await expect({ ...options, method: 'GET', path: path + query }));
        items.push(...page.items);
        next = page.metadata.continue || undefined;
      } while (next !== undefined);
      return items;
    },
    create: (path, object, options) => expect({ ...options, method: 'POST', path, body: object }),
    update: (path, object, options) => expect({ ...options, method: 'PUT', path, body: object }),
    apply: (path, object, options) =>
      expect({
        ...options,
        method: 'PATCH',
        path: `${path}?fieldManager=trivet&force=true`,
        body: object,
        contentType: applyPatch,
      }),
    patch: (path, change, options) =>
      expect({ ...options, method: 'PATCH', path, body: change, contentType: 'application/merge-patch+json' }),
    async delete(path, options) {
      const request: ApiRequest = { ...options, method: 'DELETE', path };
      const answer = await send(request);
      if (answer.status >= 300 && answer.status !== 404) throw refusal(request, answer);
      return answer.status !== 404;
    },
    watch: (path, options) => watchEvents(open, path, options),
    close: () => agent.destroy(),
  };
}

function isRepeatable({ method, contentType }: ApiRequest): boolean {
  return method === 'GET' || contentType === applyPatch;
}

const pageSchema = z.object({ metadata: z.object({ continue: z.string().optional() }), items: z.array(objectSchema) });
const statusSchema = z.object({ message: z.string().optional(), reason: z.string().optional() });

function refusal(request: ApiRequest, answer: ApiAnswer): Failure {
  const status = statusSchema.safeParse(answer.body).data;
  const why = status?.message ?? status?.reason ?? JSON.stringify(answer.body).slice(0, 200);
  return new Failure('KUBERNETES', `${request.method} ${request.path} failed with status ${answer.status}: ${why}`);
}

function parseBody(text: string): JsonObject {
  try {
    return objectSchema.parse(JSON.parse(text));
  } catch {
    return { text };
  }
}
