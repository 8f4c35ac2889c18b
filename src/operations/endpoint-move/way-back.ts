/** Finds the endpoint that a rollback returns to, and the cluster file that describes it. */

import type { EndpointLayout } from '../../components/endpoint-move/endpoint-move.ts';
import { endsOf, type MoveRecord, recordedMove } from '../../components/endpoint-move/move-record.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { schemes } from '../../schemes/schemes.ts';
import { serviceSubnetOf } from '../../spec/scheme-options.ts';
import type { Site } from '../decision.ts';
import type { FileChange } from '../local-files/edit-cluster-file.ts';
import { balancerNames, firstValid, roleOf } from './endpoint-settings.ts';
import { formerCluster } from './former-cluster.ts';
import { layoutOf, sameLayout } from './plan-move.ts';

interface WayBack {
  readonly target: EndpointLayout;
  readonly balancers: MoveRecord['balancers'];
}

export async function wayBack(site: Site): Promise<WayBack> {
  const read = batchingFactReader(site);
  const record = await recordedMove(site.cluster, read);
  if (record !== undefined) return { target: layoutOf(endsOf(record).origin), balancers: record.balancers };
  // A move that ended at the question or during its backup has changed only the cluster file.
  const running = await formerCluster(site.cluster, read);
  if (running === undefined || sameLayout(running, site.cluster)) throw noMove();
  return { target: running, balancers: running.hosts.filter(({ roles }) => roles.includes('lb')) };
}

export function noMove(): Failure {
  return new Failure('USAGE', 'no move of the endpoint is under way, and no former endpoint is kept', {
    remedy: 'to another endpoint, or back to an earlier one: trivet endpoint move --to SCHEME',
  });
}

export function formerFile(file: string, spec: ClusterSpec, { target, balancers }: WayBack): Promise<FileChange> {
  const definition = schemes.find(({ name }) => name === target.scheme.name);
  const usual = spec.hosts[0]?.ssh;
  const unlisted = balancers
    .filter(({ name }) => !spec.hosts.some((host) => host.name === name))
    .map(({ ssh, ...host }) => ({ ...host, ...(ssh?.user === usual?.user && ssh?.port === usual?.port ? {} : ssh) }));
  return firstValid(file, 'with the former endpoint', [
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
}
