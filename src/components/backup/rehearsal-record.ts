/** When a copy from outside the cluster was last opened with its key, and restored. */

import type { Named } from '../../model/api-objects.ts';
import { type Api, objectNamed, write } from '../drain/cluster-objects.ts';

const key = 'trivet.dev/rehearsed-at';

/** Returns why it was not recorded. */
export function recordRehearsal(api: Api, at: Date): Promise<string | undefined> {
  return write(api, 'PATCH', '/api/v1/namespaces/kube-system', { metadata: { annotations: { [key]: at.toISOString() } } });
}

/** Milliseconds since 1970; NaN: never. */
export async function rehearsedAt(api: Api): Promise<number> {
  return Date.parse((await objectNamed<Named>(api, '/api/v1/namespaces', 'kube-system'))?.metadata.annotations?.[key] ?? '');
}
