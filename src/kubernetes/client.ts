/** A thin client for the Kubernetes API. */

import { Agent } from 'node:https';
import * as z from 'zod';
import { Failure } from '../model/failure.ts';
import { isObject, type JsonObject, parseJson, textOf } from '../model/json.ts';
import type { Secret } from '../model/secret.ts';
import type { KubernetesAccess } from './kubeconfig.ts';
import { type ApiRequest, sendRequest, Unanswered } from './request.ts';

export interface ApiAnswer {
  readonly status: number;
  /** Plain text, such as that of /livez, is returned as { text }. */
  readonly body: JsonObject;
}

type TokenAccess = Omit<KubernetesAccess, 'cert' | 'key'> & { readonly token: Secret };

type CallOptions = Pick<ApiRequest, 'timeoutSeconds' | 'signal' | 'body'>;

/** Paths are those of the API, such as /api/v1/nodes. */
export interface ApiMethods {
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
}

/** Methods throw KUBERNETES with the API's message, or KUBERNETES_UNREACHABLE. */
export interface KubernetesClient extends ApiMethods {
  /** Returns responses with any status. */
  readonly request: (request: ApiRequest) => Promise<ApiAnswer>;
  readonly close: () => void;
}

const applyPatch = 'application/apply-patch+yaml';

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

  async function send(request: ApiRequest): Promise<ApiAnswer> {
    const errors: string[] = [];
    const servers = [...access.servers];
    for (const server of servers) {
      try {
        const [status, text] = await sendRequest(server, agent, { ...request, token });
        const body = parseJson(text);
        return { status, body: isObject(body) ? body : { text } };
      } catch (error) {
        if (!(error instanceof Unanswered)) throw error;
        errors.push(error.message);
        if (error.sent && !isRepeatable(request)) break;
        // The address may be an endpoint, which leads to another apiserver now.
        if (error.sent && !error.timedOut && servers.length === access.servers.length) servers.push(server);
      }
    }
    throw new Failure('KUBERNETES_UNREACHABLE', `no apiserver responds to ${request.method} ${request.path}`, {
      findings: errors,
      remedy: 'check the control-plane nodes: trivet status',
    });
  }

  return { ...apiMethods(send, (words) => new Failure('KUBERNETES', words)), request: send, close: () => agent.destroy() };
}

/** `refusal` makes the error for a request that the API has refused. */
export function apiMethods(send: KubernetesClient['request'], refusal: (words: string, status: number) => Error): ApiMethods {
  const bodyOf = (request: ApiRequest, answer: ApiAnswer): JsonObject => {
    if (answer.status >= 300) throw refusal(refusalText(request, answer), answer.status);
    return answer.body;
  };
  const expect = async (request: ApiRequest): Promise<JsonObject> => bodyOf(request, await send(request));
  const unlessMissing = async (request: ApiRequest): Promise<JsonObject | undefined> => {
    const answer = await send(request);
    return answer.status === 404 ? undefined : bodyOf(request, answer);
  };
  return {
    get: (path, options) => unlessMissing({ ...options, method: 'GET', path }),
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
    create: (path, body, options) => expect({ ...options, method: 'POST', path, body }),
    update: (path, body, options) => expect({ ...options, method: 'PUT', path, body }),
    apply: (path, body, options) =>
      expect({ ...options, method: 'PATCH', path: `${path}?fieldManager=trivet&force=true`, body, contentType: applyPatch }),
    patch: (path, body, options) => expect({ ...options, method: 'PATCH', path, body, contentType: 'application/merge-patch+json' }),
    delete: async (path, options) => (await unlessMissing({ ...options, method: 'DELETE', path })) !== undefined,
  };
}

function isRepeatable({ method, contentType }: ApiRequest): boolean {
  return method === 'GET' || contentType === applyPatch;
}

const pageSchema = z.object({ metadata: z.object({ continue: z.string().optional() }), items: z.array(z.custom<JsonObject>(isObject)) });

export function refusalText({ method, path }: ApiRequest, answer: ApiAnswer): string {
  return `${method} ${path} failed with status ${answer.status}: ${reasonOf(answer)}`;
}

export function reasonOf({ body }: ApiAnswer): string {
  return textOf(body.message) || textOf(body.reason) || (textOf(body.text)?.trim() || JSON.stringify(body)).slice(0, 200);
}
