/** Reads etcd's revision from an answer of the API: for an object that of its last write, for a list that of the read. */

import * as z from 'zod';
import { parseJson } from '../../model/json.ts';

const shownSchema = z.object({ metadata: z.object({ resourceVersion: z.string().regex(/^\d{1,15}$/) }) });

/** Returns undefined if there is none. Revisions can be compared: Kubernetes guarantees it since 1.35, and etcd's are integers. */
export function revisionOf(body: string): number | undefined {
  const shown = shownSchema.safeParse(parseJson(body));
  return shown.success ? Number(shown.data.metadata.resourceVersion) : undefined;
}
