/** Implements trivet endpoint move, rollback and retire. */

import type { EndpointLayout } from '../../components/endpoint-move/endpoint-move.ts';
import { endsOf, type MoveRecord, recordedMove } from '../../components/endpoint-move/move-record.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { type ClusterSpec, isAdopted } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { MoveRequest } from '../../operations/endpoint-move/decide.ts';
import { formerCluster } from '../../operations/endpoint-move/former-cluster.ts';
import { layoutOf, sameLayout } from '../../operations/endpoint-move/plan-move.ts';
import { schemeOf, schemes } from '../../schemes/schemes.ts';
import { serviceSubnetOf } from '../../spec/scheme-options.ts';
import type { RunOptions } from '../change-cluster.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { clusterFileOf, withFileChange } from '../edit-cluster-file.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { balancerNames, firstValid, planEndpointChange, roleOf } from './endpoint-settings.ts';
import { freeEndpointName } from './free-endpoint-name.ts';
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
  const record = await withCluster(options, { bundle: false }, (session) => recordedMove(session.cluster, batchingFactReader(session)));
  if (record === undefined) throw noMove();
  await runMove(options, { retire: now ? 'now' : 'when-unused' });
}

export async function endpointRollback(options: MoveFlags): Promise<void> {
  const { file, spec } = await readFile(options);
  const { target, balancers } = await withCluster(options, { bundle: false }, wayBack);
  const former = { ...spec, scheme: schemeOf(spec.schemeOptions) };
  const go = (changed: Partial<RunOptions> = {}) => runMove({ ...options, ...changed }, { retire: 'when-unused', back: true, former });
  if (sameLayout(target, former)) return go();
  const definition = schemes.find(({ name }) => name === target.scheme.name);
  const usual = spec.hosts[0]?.ssh;
  const unlisted = balancers
    .filter(({ name }) => !spec.hosts.some((host) => host.name === name))
    .map(({ ssh, ...host }) => ({ ...host, ...(ssh?.user === usual?.user && ssh?.port === usual?.port ? {} : ssh) }));
  const change = await firstValid(file, 'with the former endpoint', [
    {
      scheme: definition?.variants === undefined ? target.scheme.name : target.schemeOptions,
      // An address, if the cluster was adopted with one.
      ...(target.endpoint.domain === spec.endpoint.domain ? {} : { domain: target.endpoint.domain }),
      address: target.endpoint.address,
      port: target.endpoint.port,
      serviceSubnet: serviceSubnetOf(target.scheme) === spec.network.serviceSubnet ? undefined : spec.network.serviceSubnet,
      without: roleOf(target.scheme) === 'lb' ? [] : balancerNames(spec),
      balancers: roleOf(target.scheme) === 'lb' ? unlisted : [],
    },
  ]).catch((error: unknown) => {
    if (!(error instanceof Failure) || error.code !== 'CLUSTER_FILE') throw error;
    const remedy = `delete the lines of hosts that have not joined from ${file}, and run the command again. If they have joined, complete the move: trivet up`;
    throw new Failure(error.code, error.message, { findings: error.findings, remedy });
  });
  await withFileChange(change, options.dryRun, go);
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

async function wayBack(session: Session): Promise<{ readonly target: EndpointLayout; readonly balancers: MoveRecord['balancers'] }> {
  const read = batchingFactReader(session);
  const record = await recordedMove(session.cluster, read);
  if (record !== undefined) return { target: layoutOf(endsOf(record).origin), balancers: record.balancers };
  // A move that ended at the question or during its backup has changed only the cluster file.
  const running = await formerCluster(session.cluster, read);
  if (running === undefined || sameLayout(running, session.cluster)) throw noMove();
  return { target: running, balancers: running.hosts.filter(({ roles }) => roles.includes('lb')) };
}

function noMove(): Failure {
  return new Failure('USAGE', 'no move of the endpoint is under way, and no former endpoint is kept', {
    remedy: 'to another endpoint, or back to an earlier one: trivet endpoint move --to SCHEME',
  });
}
