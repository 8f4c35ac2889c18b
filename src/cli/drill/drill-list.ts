/** `trivet drill list`: all drills by group; with a cluster file also whether it can run now, and on which hosts. */

import { existsSync } from 'node:fs';
import type { Drill } from '../../drill/drills/drill.ts';
import { drills } from '../../drill/drills/drills.ts';
import { planDrill, refusalReason } from '../../drill/run/plan-drill.ts';
import { drillTools } from '../../drill/run/real-tools.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import { Failure } from '../../model/failure.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { wrap } from '../wrap.ts';
import { victimsText } from './drill-plan-text.ts';
import { drillEnvironment } from './drill-session.ts';

export interface ListedDrill {
  readonly name: string;
  readonly group: string;
  readonly summary: string;
  readonly expects: Drill['expects'];
  readonly holdSeconds: number;
  /** The claim of a scheme that it tests. */
  readonly refutes?: string;
  /** On the given cluster; absent without one. */
  readonly here?: Availability;
}

export type Availability =
  | { readonly available: true; readonly victims: readonly string[]; readonly because: string; readonly quorum?: string }
  | { readonly available: false; readonly reason: string };

export async function drillList(options: ListOptions): Promise<void> {
  const listed = (await listFound(options)) ?? drills.map((drill) => listedDrill(drill));
  await printResult(options.output, {
    data: { drills: listed },
    text: () => listText(listed, process.stdout.columns || undefined),
    names: () => listed.map(({ name }) => name),
  });
}

type ListOptions = ClusterOptions & { readonly output?: OutputFormat };

/** `found`: a cluster file in this directory, as for other commands. Names need no cluster. */
export function clusterOf({ file, master, node, output }: ListOptions, fileExists: boolean): 'named' | 'found' | 'none' {
  if (file !== undefined || master !== undefined || node !== undefined) return 'named';
  return fileExists && output !== 'name' ? 'found' : 'none';
}

/** Returns undefined without a cluster. One that was only found may be unreachable: then the drills are listed without it. */
async function listFound(options: ListOptions): Promise<readonly ListedDrill[] | undefined> {
  const cluster = clusterOf(options, existsSync('cluster.yaml'));
  if (cluster === 'none') return undefined;
  try {
    return await listHere(options);
  } catch (error) {
    if (cluster === 'named') throw error;
    if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
    process.stderr.write(`warning: listing all drills without the cluster in cluster.yaml: ${error.message}\n`);
    return undefined;
  }
}

async function listHere(options: ClusterOptions): Promise<readonly ListedDrill[]> {
  return withCluster(options, { bundle: false, direct: true }, async (session) => {
    const environment = drillEnvironment(session);
    const status = await environment.readStatus();
    if (!status.healthy) process.stderr.write(`warning: ${status.cluster} is not healthy, so no drill can run now: trivet status\n`);
    return Promise.all(drills.map(async (drill) => listedDrill(drill, await here(drill, status, environment))));
  });
}

/** Plans the drill as if the cluster were healthy: its victims, or why it cannot run. */
export async function here(
  drill: Drill,
  status: ClusterStatus,
  environment: Omit<ReturnType<typeof drillEnvironment>, 'readStatus'>,
  tools: Pick<typeof drillTools, 'unavailableReason'> = drillTools,
): Promise<Availability> {
  const options = { victim: undefined, holdSeconds: undefined, allowDowntime: true };
  try {
    const { victims, because, quorum } = await planDrill(drill, environment, { ...status, healthy: true }, options, tools);
    return { available: true, victims: victims.map(({ name }) => name), because, ...(quorum !== undefined && { quorum }) };
  } catch (error) {
    return { available: false, reason: refusalReason(error, drill) };
  }
}

function listedDrill({ name, group, summary, expects, holdSeconds, refutes }: Drill, found?: Availability): ListedDrill {
  return {
    name,
    group,
    summary,
    expects,
    holdSeconds,
    ...(refutes !== undefined && { refutes }),
    ...(found !== undefined && { here: found }),
  };
}

/** Lists drills by group, in their usual order. Ends with a newline. `columns`: of the terminal; in a pipe, lines are not wrapped. */
export function listText(listed: readonly ListedDrill[], columns = Number.POSITIVE_INFINITY): string {
  const width = Math.max(...listed.map(({ name }) => name.length));
  // Beside the names, a narrow terminal has room for only a few words.
  const beside = columns - width >= 60;
  const indent = ' '.repeat(beside ? width + 4 : 6);
  const entry = (drill: ListedDrill) => {
    const lines = [drill.summary, ...hereLines(drill)].flatMap((text) => wrap(text, columns - indent.length));
    return `  ${beside ? drill.name.padEnd(width + 2) : `${drill.name}\n${indent}`}${lines.join(`\n${indent}`)}`;
  };
  const groups = [...Map.groupBy(listed, ({ group }) => group)].map(([group, own]) => [group, ...own.map(entry)].join('\n'));
  return `${groups.join('\n')}\n`;
}

function hereLines({ here: found, expects }: ListedDrill): readonly string[] {
  const meant = expects === 'no-writes' ? ['stops all writes on purpose: requires --allow-downtime'] : [];
  if (found === undefined) return meant;
  if (!found.available) return [`not available: ${found.reason}`];
  return [found.victims.length === 0 ? found.because : `on ${victimsText(found.victims, found.because)}`, ...meant];
}
