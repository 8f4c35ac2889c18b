/** Changes the texts in a ConfigMap. */

import type { ConfigMap } from '../../model/api-objects.ts';
import { type Api, objectNamed, write } from '../drain/cluster-objects.ts';

/** For requestAction(): `edit` finds nothing to change in any text, or there is no such ConfigMap. */
export async function rewritten(
  api: Api,
  acts: boolean,
  namespace: string,
  name: string,
  edit: (text: string) => string,
): Promise<string | undefined> {
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  const { metadata, data = {} } = (await objectNamed<ConfigMap>(api, path, name)) ?? {};
  const changed = Object.entries(data).flatMap(([key, text]) => (edit(text) === text ? [] : [[key, edit(text)]]));
  if (changed.length === 0) return undefined;
  // With the version that was read, a change in between makes it fail.
  const patch = { metadata: { resourceVersion: metadata?.resourceVersion }, data: Object.fromEntries(changed) };
  return acts ? write(api, 'PATCH', `${path}/${name}`, patch) : `the ConfigMap ${name} is unchanged`;
}
