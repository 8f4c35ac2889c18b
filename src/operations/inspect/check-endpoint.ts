/** Finds which apiservers each node reaches, and how long an idle connection stays open. */

import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { type IdleConnection, idleConnection } from '../../health/idle-connection.ts';
import { endpointSeen } from '../../health/preflight/endpoint-seen.ts';
import { enoughTries } from '../../health/preflight/judge-endpoint.ts';
import { type Cluster, masters, nodes, workers } from '../../model/cluster.ts';
import type { Emit } from '../../model/event.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure, isHostFailure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { type EndpointReport, endpointReport } from './endpoint-report.ts';

export async function checkEndpoint({ cluster, connect, signal, emit }: Site, idle: number | undefined): Promise<EndpointReport> {
  const read = factReader({ connect, signal, mode: 'apply' });
  const readFrom: ReadFrom = (host, fact) =>
    read(host, fact).catch((error: unknown) => (isHostFailure(error) ? error : Promise.reject(error)));
  const [seen, built] = await Promise.all([
    Promise.all(
      nodes(cluster).map(async (host) => ({
        host,
        seen: await readFrom(host, endpointSeen({ ...cluster.endpoint, tries: enoughTries(cluster) })),
      })),
    ),
    Promise.all(masters(cluster).map(async (host) => ({ host, built: await readFrom(host, endpointAsBuilt(host.internalAddress)) }))),
  ]);
  return endpointReport(cluster, { seen, built, idle: idle === undefined ? undefined : await tryIdle(cluster, readFrom, emit, idle) });
}

type ReadFrom = <T>(host: Host, fact: Fact<T>) => Promise<T | Failure>;

/** Tries workers first, then control-plane nodes. */
async function tryIdle(cluster: Cluster, readFrom: ReadFrom, emit: Emit, seconds: number): Promise<EndpointReport['idle']> {
  const url = `https://${cluster.endpoint.domain}:${cluster.endpoint.port}`;
  emit({
    kind: 'progress',
    task: 'idle',
    message: `holding an idle watch open for ${seconds} s`,
    usualSeconds: seconds,
  });
  const reasons: string[] = [];
  for (const host of [...workers(cluster), ...masters(cluster)]) {
    const result: IdleConnection | Failure = await readFrom(host, idleConnection({ url, seconds }));
    if (!(result instanceof Failure)) return { from: host.name, asked: seconds, ...result };
    reasons.push(`${host.name}: ${result.message}`);
  }
  return { from: undefined, asked: seconds, seconds: 0, outcome: 'not tried', reasons };
}
