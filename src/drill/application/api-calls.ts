/** Sends API requests while control-plane nodes fail. Distinguishes temporary from permanent errors. */

import { type ApiAnswer, type ApiMethods, apiMethods, type KubernetesClient, reasonOf, refusalText } from '../../kubernetes/client.ts';
import type { ApiRequest } from '../../kubernetes/request.ts';
import { Failure } from '../../model/failure.ts';

/** A temporary failure: no API server answered, or it was too busy. All calls may be retried. */
export class TemporaryError extends Error {
  override readonly name = 'TemporaryError';
}

/** All calls throw TemporaryError after a temporary failure, DRILL_EXERCISE after a permanent one, and INTERRUPTED. */
export interface ApiCalls extends ApiMethods {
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
  const send = (request: ApiRequest): Promise<ApiAnswer> =>
    client.request({ timeoutSeconds, signal, ...request }).catch((error: unknown) => {
      if (!(error instanceof Failure && error.code === 'KUBERNETES_UNREACHABLE')) throw error;
      throw new TemporaryError([error.message, ...error.findings].join('; '), { cause: error });
    });
  return {
    ...apiMethods(send, refusal),
    async evict({ namespace, name, uid }) {
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      };
      const request = { method: 'POST', path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, body } as const;
      const answer = await send(request);
      if (answer.status < 300) return 'taken';
      if (answer.status === 429) return { blocked: reasonOf(answer) };
      // 409: another pod has this name now, as in a StatefulSet.
      if (answer.status === 404 || answer.status === 409) return 'gone';
      throw refusal(refusalText(request, answer), answer.status);
    },
  };
}

function refusal(words: string, status: number): Error {
  if (status >= 500 || status === 429 || status === 409) return new TemporaryError(words);
  const remedy = status === 403 ? 'application drills require cluster-admin rights: check the certificate in admin.conf' : 'trivet status';
  return new Failure('DRILL_EXERCISE', words, { remedy });
}
