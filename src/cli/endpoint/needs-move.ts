/** Decides whether `trivet up` has to move the endpoint. */

import { recordedMove } from '../../components/endpoint-move/move-record.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { sameLayout } from '../../operations/endpoint-move/plan-move.ts';
import { endpointDifferences } from '../../operations/endpoint-move/refuse-former-endpoint.ts';
import { formerCluster } from './former-cluster.ts';

/**
 * True if the cluster file has another endpoint than the running cluster, or a move was interrupted. Only `trivet endpoint retire` removes an
 * old endpoint that the operator has chosen to keep.
 */
export async function needsMove(cluster: Cluster, read: ReadFact): Promise<boolean> {
  if ((await endpointDifferences(cluster, read)).length === 0) return false;
  const record = await recordedMove(cluster, read);
  if (record !== undefined) return record.keepsFormer !== true;
  const former = await formerCluster(cluster, read);
  return former !== undefined && !sameLayout(former, cluster);
}
