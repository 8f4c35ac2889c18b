/** The ConfigMap in kube-system that holds a node between its deletion and its return, also if the run is interrupted. */

import type { ConfigMap } from '../../model/api-objects.ts';
import type { JsonObject } from '../../model/json.ts';
import { type Lacks, nodeNamed, objectNamed, write } from '../drain/cluster-objects.ts';

const label = 'trivet.dev/kept-node';
const path = '/api/v1/namespaces/kube-system/configmaps';

export const allRecords = `${path}?labelSelector=${label}`;

export function recordName(node: string): string {
  return `trivet-node-${node}`;
}

export function recorded(node: string, object: JsonObject): Lacks {
  const name = recordName(node);
  const record = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, labels: { [label]: '' } },
    data: { node: JSON.stringify(object) },
  };
  return async (api, acts) => {
    const found = await objectNamed<ConfigMap>(api, path, name);
    if (found?.data?.node === record.data.node) return undefined;
    if (!acts) return `${node} is not recorded`;
    return found === undefined ? write(api, 'POST', path, record) : write(api, 'PATCH', `${path}/${name}`, record);
  };
}

/** Creates the node, and gives it `status` unless it has one. The record goes last. */
export function registered(node: string, status: JsonObject): Lacks {
  const name = recordName(node);
  return async (api, acts) => {
    const [record, found] = await Promise.all([objectNamed<ConfigMap>(api, path, name), nodeNamed(api, node)]);
    if (record === undefined) return undefined;
    if (!acts) return `${node} is not registered`;
    return (
      (found ? undefined : await write(api, 'POST', '/api/v1/nodes', JSON.parse(record.data?.node ?? '{}'))) ??
      (found?.status?.allocatable ? undefined : await write(api, 'PATCH', `/api/v1/nodes/${node}/status`, status)) ??
      write(api, 'DELETE', `${path}/${name}`, {})
    );
  };
}
