/** Sends API requests while control-plane nodes fail. Distinguishes temporary from permanent errors. */

import type { ApiAnswer, KubernetesClient } from '../../kubernetes/client.ts';
import type { ApiRequest } from '../../kubernetes/request.ts';
import { Failure } from '../../model/failure.ts';
import type { JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';

/** A temporary failure: no API server answered, or it was too busy. All calls may be retried. */
export class TemporaryError extends Error {
  override readonly name = 'TemporaryError';
}

/** All calls throw TemporaryError after a temporary failure, DRILL_EXERCISE after a permanent one, and INTERRUPTED. */
export interface ApiCalls {
  /** Returns undefined if the object does not exist. */
  readonly get: (path: string) => Promise<JsonObject | undefined>;
  readonly list: (path: string) => Promise<readonly JsonObject[]>;
  /** Server-side apply as the field manager `trivet`. */
  readonly apply: (path: string, object: JsonObject) => Promise<JsonObject>;
  /** JSON merge patch. */
  readonly patch: (path: string, change: JsonObject) => Promise<JsonObject>;
  /** Returns false if the object did not exist. */
  readonly remove: (path: string, options?: JsonObject) => Promise<boolean>;
  /** `blocked`: the API's message if a disruption budget forbids the eviction. */
  readonly evict: (pod: EvictedPod) => Promise<'taken' | 'gone' | { readonly blocked: string }>;
}

export interface EvictedPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** Short, so that a dead API server causes little delay. */
const timeoutSeconds = 3;

export function apiCalls(client: KubernetesClient, signal: AbortSignal): ApiCalls {
  async function send(request: ApiRequest, accepted: readonly number[] = []): Promise<ApiAnswer> {
    const answer = await client.request({ timeoutSeconds, signal, ...request }).catch((error: unknown) => {
      if (error instanceof Failure && error.code === 'KUBERNETES_UNREACHABLE') {
        throw new TemporaryError([error.message, ...error.findings].join('; '), { cause: error });
      }
      throw error;
    });
    if (answer.status < 300 || accepted.includes(answer.status)) return answer;
    const words = `${request.method} ${request.path} failed with status ${answer.status}: ${messageOf(answer)}`;
    if (answer.status >= 500 || answer.status === 429 || answer.status === 409) throw new TemporaryError(words);
    throw new Failure('DRILL_EXERCISE', words, {
      remedy:
        answer.status === 403 ? 'application drills require cluster-admin rights: check the certificate in admin.conf' : 'trivet status',
    });
  }
  return {
    async get(path) {
      const answer = await send({ method: 'GET', path }, [404]);
      return answer.status === 404 ? undefined : answer.body;
    },
    async list(path) {
      const { items } = (await send({ method: 'GET', path })).body;
      return Array.isArray(items) ? items.filter(isObject) : [];
    },
    apply: async (path, object) => {
      const query = '?fieldManager=trivet&force=true';
      return (await send({ method: 'PATCH', path: path + query, body: object, contentType: 'application/apply-patch+yaml' })).body;
    },
    patch: async (path, change) => (await send({ method: 'PATCH', path, body: change, contentType: 'application/merge-patch+json' })).body,
    async remove(path, options) {
      const request: ApiRequest = { method: 'DELETE', path, ...(options === undefined ? {} : { body: options }) };
      return (await send(request, [404])).status !== 404;
    },
    async evict({ namespace, name, uid }) {
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      };
      const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
      // 409: another pod has this name now, as in a StatefulSet.
      const answer = await send({ method: 'POST', path, body }, [404, 409, 429]);
      if (answer.status === 429) return { blocked: messageOf(answer) };
      return answer.status < 300 ? 'taken' : 'gone';
    },
  };
}

function messageOf({ body }: ApiAnswer): string {
  const { message, reason, text } = body;
  for (const word of [message, reason, text]) if (typeof word === 'string' && word !== '') return word.trim().slice(0, 300);
  return JSON.stringify(body).slice(0, 200);
}
