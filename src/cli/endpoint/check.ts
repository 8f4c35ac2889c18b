/** Implements trivet endpoint check: which apiservers each node reaches, and how long an idle connection stays open. */

import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { type IdleConnection, idleConnection } from '../../health/idle-connection.ts';
import { endpointSeen } from '../../health/preflight/endpoint-seen.ts';
import { enoughTries } from '../../health/preflight/judge-endpoint.ts';
import { type Cluster, masters, nodes, workers } from '../../model/cluster.ts';
import type { Connect } from '../../model/connection.ts';
import type { Emit } from '../../model/event.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { type EndpointReport, endpointReport, endpointText } from './endpoint-report.ts';

export interface EndpointCheckOptions extends ClusterOptions {
  /** Seconds; undefined: skip this check. */
  readonly idle?: number;
  readonly output?: OutputFormat;
}

/** Sets exit status 1 if there are problems. */
export async function endpointCheck(options: EndpointCheckOptions): Promise<void> {
  const progress: Emit = (event) => {
    if (event.kind === 'progress') process.stderr.write(`${event.message}\n`);
  };
  await withCluster(options, { bundle: false }, async ({ cluster, connect, signal }) => {
    const report = endpointReport(cluster, await gather({ cluster, connect, signal, emit: progress, idle: options.idle }));
    await printResult(options.output, { data: report, text: () => endpointText(report) });
    if (!report.good) process.exitCode = 1;
  });
}

interface GatherInput {
  readonly cluster: Cluster;
  readonly connect: Connect;
  readonly signal: AbortSignal;
  readonly emit: Emit;
  readonly idle: number | undefined;
}

async function gather({ cluster, connect, signal, emit, idle }: GatherInput): Promise<Parameters<typeof endpointReport>[1]> {
  const readFrom = async <T>(host: Host, fact: Fact<T>): Promise<T | Failure> => {
    try {
      const connection = await connect(host, signal);
      return fact.parse(await connection.run(fact.argv, { timeoutSeconds: fact.timeoutSeconds ?? 30, signal }));
    } catch (error) {
      if (error instanceof Failure && error.code !== 'INTERRUPTED') return error;
      throw error;
    }
  };
  const [seen, built] = await Promise.all([
    Promise.all(
      nodes(cluster).map(async (host) => ({
        host,
        seen: await readFrom(host, endpointSeen({ ...cluster.endpoint, tries: enoughTries(cluster) })),
      })),
    ),
    Promise.all(masters(cluster).map(async (host) => ({ host, built: await readFrom(host, endpointAsBuilt(host.internalAddress)) }))),
  ]);
  return { seen, built, idle: idle === undefined ? undefined : await tryIdle(cluster, readFrom, emit, idle) };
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
