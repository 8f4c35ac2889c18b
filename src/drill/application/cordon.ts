/** Cordons a node, and uncordons nodes that a drill has cordoned. */

import type { JsonObject } from '../../model/json.ts';
import { fieldsOf, textOf } from '../../model/json.ts';
import type { ApiCalls } from './api-calls.ts';
import { applicationLabel } from './objects.ts';

/** Adds an annotation that distinguishes a drill's cordon from a user's, even after the operator was killed. */
export async function cordon(api: ApiCalls, node: string, id: string): Promise<void> {
  await api.patch(pathOf(node), { metadata: { annotations: { [applicationLabel]: id } }, spec: { unschedulable: true } });
}

/** Uncordons the node only if this drill has cordoned it. */
export async function uncordon(api: ApiCalls, node: string, id: string): Promise<void> {
  const object = await api.get(pathOf(node));
  if (object === undefined || drillOf(object) !== id) return;
  await api.patch(pathOf(node), { metadata: { annotations: { [applicationLabel]: null } }, spec: { unschedulable: null } });
}

/** Returns the id of the drill that has cordoned this node, if any. */
export function drillOf({ metadata }: JsonObject): string | undefined {
  return textOf(fieldsOf(fieldsOf(metadata).annotations)[applicationLabel]);
}

function pathOf(node: string): string {
  return `/api/v1/nodes/${node}`;
}
