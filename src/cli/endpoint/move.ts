/** Implements trivet endpoint move, rollback and retire. */

import { isAdopted } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import type { MoveRequest } from '../../operations/endpoint-move/decide.ts';
import { planEndpointChange } from '../../operations/endpoint-move/endpoint-settings.ts';
import { freeEndpointName } from '../../operations/endpoint-move/free-endpoint-name.ts';
import { sameLayout } from '../../operations/endpoint-move/plan-move.ts';
import { formerFile, wayBack } from '../../operations/endpoint-move/way-back.ts';
import { withFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import type { RunOptions } from '../change-cluster.ts';
import { clusterFileOf, readClusterSpec } from '../cluster-options.ts';
import { withCluster } from '../with-cluster.ts';
import { type MoveFlags, runMove } from './run-move.ts';

export interface EndpointMoveOptions extends MoveFlags {
  /** The new scheme; undefined: as in the cluster file. */
  readonly to?: string;
  readonly keepOld?: boolean;
}

export async function endpointMove({ to, vip, lb, keepOld = false, ...options }: EndpointMoveOptions): Promise<void> {
  const { file, spec } = await readFile(options);
  const how: MoveRequest = { back: false, ...(keepOld && { retire: 'later' }) };
  if (to === undefined) {
    if (vip !== undefined) throw new Failure('USAGE', '--vip needs --to', { remedy: 'name the scheme too: --to vip-on-masters' });
    if (lb !== undefined) throw new Failure('USAGE', '--lb needs --to', { remedy: 'name the scheme too: --to external-pair' });
    return runMove(options, how);
  }
  const isOwn = isAdopted(spec) && schemeOf(spec.schemeOptions).balancer === 'user';
  const domain = isOwn ? await withCluster(options, { bundle: false }, freeEndpointName) : undefined;
  const change = await planEndpointChange(file, spec, { to, vip, lb, domain });
  const former = { ...spec, scheme: schemeOf(spec.schemeOptions) };
  await withFileChange(change, options.dryRun, (changed) => runMove({ ...options, ...changed }, { ...how, former }));
}

export async function endpointRetire({ now = false, ...options }: MoveFlags & { readonly now?: boolean }): Promise<void> {
  await runMove(options, { retire: now ? 'now' : 'when-unused', onlyContinues: true });
}

export async function endpointRollback(options: MoveFlags): Promise<void> {
  const { file, spec } = await readFile(options);
  const way = await withCluster(options, { bundle: false }, wayBack);
  const former = { ...spec, scheme: schemeOf(spec.schemeOptions) };
  const go = (changed: Partial<RunOptions> = {}) => runMove({ ...options, ...changed }, { retire: 'when-unused', back: true, former });
  if (sameLayout(way.target, former)) return go();
  await withFileChange(await formerFile(file, spec, way), options.dryRun, go);
}

async function readFile(options: RunOptions): Promise<{ readonly file: string; readonly spec: ClusterSpec }> {
  const file = clusterFileOf(options);
  if (file === undefined) {
    throw new Failure('USAGE', 'the endpoint moves by a change of the cluster file', {
      remedy: 'trivet init creates one from these flags',
    });
  }
  return { file, spec: await readClusterSpec(options, () => undefined) };
}
