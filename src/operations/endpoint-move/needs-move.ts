/** Decides whether `trivet up` has to move the endpoint. */

import { leftEndpoint, recordedMove } from '../../components/endpoint-move/move-record.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { endpointDifferences } from '../guard/file-fits.ts';
import { formerCluster } from './former-cluster.ts';
import { layoutOf, sameLayout } from './plan-move.ts';

/**
 * True if the cluster file has another endpoint than the running cluster, or a move was interrupted. Only `trivet endpoint retire` removes an
 * old endpoint that the operator has chosen to keep. Only `trivet endpoint move` returns to the endpoint that the last move has left: such a
 * file is probably an outdated copy.
 */
export async function needsMove(cluster: Cluster, read: ReadFact): Promise<boolean> {
  if ((await endpointDifferences(cluster, read)).length === 0) return false;
  const record = await recordedMove(cluster, read);
  if (record !== undefined) return record.keepsFormer !== true;
  const left = await Promise.all(masters(cluster).map((host) => read(host, leftEndpoint)));
  if (left.some((layout) => layout !== undefined && sameLayout(layoutOf(layout), cluster))) return false;
  const former = await formerCluster(cluster, read);
  return former !== undefined && !sameLayout(former, cluster);
}
