/** Runs the clients of drills during an upgrade, and stops it when they exceed a budget. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { careExecutable } from '../../bundle/care-executable.ts';
import { readBudget } from '../../drill/judge/budgets.ts';
import { seconds } from '../../drill/judge/reason.ts';
import type { Exceeded } from '../../drill/monitor/live-budgets.ts';
import { startMonitor } from '../../drill/monitor/monitor.ts';
import { clientNode, type MonitorContext } from '../../drill/monitor/monitor-places.ts';
import { removeLeftovers } from '../../drill/run/namespace.ts';
import { outside } from '../../drill/run/places.ts';
import { drillTools } from '../../drill/run/real-tools.ts';
import { stateDirectory } from '../../local/directories.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { countsFailures } from '../../model/drill-budgets.ts';
import { Failure } from '../../model/failure.ts';
import type { FailureCode } from '../../model/failure-codes.ts';
import type { Presentation, Watch } from '../change-cluster.ts';
import { adminAccess } from '../drill/drill-session.ts';
import { version as trivet } from '../version.ts';
import type { Session } from '../with-cluster.ts';
import type { UpgradeReport } from './upgrade-report.ts';

export interface ClientOptions {
  readonly clients: boolean;
  readonly budget?: readonly string[];
  readonly rollback?: boolean;
}

/** Returns the watch of one run. `cluster` has the version after it. Throws USAGE for a budget that cannot be measured. */
export function withClients(
  cluster: Cluster,
  options: ClientOptions,
  report: UpgradeReport,
  contextOf = monitorContext,
): Pick<Presentation, 'watch'> {
  if (!options.clients) return {};
  const budgets = budgetsOf(cluster, options);
  const { version } = cluster.kubernetes;
  const title = `${options.rollback ? 'rollback' : 'upgrade'} to ${version}`;
  return {
    async watch(session) {
      const monitor = await startMonitor(contextOf({ ...session, cluster }), { id: randomBytes(4).toString('hex'), title, budgets });
      let exceeded: Failure | undefined;
      return {
        lost: (options.rollback ? never : monitor.exceeded).then((found) => {
          exceeded = budgetFailure(found, 'UPGRADE_BUDGET', `the upgrade to ${version}`, 'trivet upgrade --rollback');
          return exceeded;
        }),
        async release() {
          const monitored = await monitor.stop();
          if (monitored !== undefined) report.measured({ ...monitored, version, exceeded });
        },
      };
    },
  };
}

/** The watch of a run with nothing to upgrade: the one before may have been killed after its last step. */
export async function removeLeftClients(session: Session): Promise<Watch> {
  const signal = AbortSignal.any([session.signal, AbortSignal.timeout(10_000)]);
  try {
    const client = drillTools.client(await adminAccess({ ...session, signal }));
    await removeLeftovers(client, signal).finally(client.close);
  } catch {
    // This computer may not reach the API. The next upgrade or drill tries again.
  }
  return { lost: never, release: async () => undefined };
}

const never = new Promise<never>(() => undefined);
const budgetNames = ['new-connections', 'writes', 'new-connections-failures', 'writes-failures'];

/** Parses --budget. Throws USAGE. */
export function readBudgets({ clients, budget = [] }: ClientOptions): ReadonlyMap<string, number> {
  if (!clients && budget.length > 0) throw new Failure('USAGE', '--budget needs clients', { remedy: 'omit --budget or --no-clients' });
  const unknown = budget.find((argument) => !budgetNames.includes(argument.split(/[@=]/)[0] ?? ''));
  if (unknown !== undefined) {
    throw new Failure('USAGE', `--budget ${unknown}: this command has no such budget`, {
      remedy: `use one of ${budgetNames.join(', ')}, such as --budget writes=30s`,
    });
  }
  return new Map(budget.map(readBudget));
}

function budgetsOf(cluster: Cluster, options: ClientOptions): ReadonlyMap<string, number> {
  const given = readBudgets(options);
  for (const budget of given.keys()) {
    const [name = '', place = outside] = budget.split('@');
    const places = name.startsWith('writes') ? [outside] : [outside, clientNode(cluster)?.name];
    if (places.includes(place)) continue;
    throw new Failure('USAGE', `--budget ${budget}: no such client runs on ${place}`, {
      remedy: `use ${places.map((one) => `${name}@${one}`).join(' or ')}`,
    });
  }
  const limitMs = restartsInterruptApi(cluster) ? 90_000 : 10_000;
  return new Map([['new-connections', limitMs], ['writes', limitMs], ...given]);
}

/** Reports whether clients depend on a single apiserver or a single etcd member. */
function restartsInterruptApi(cluster: Cluster): boolean {
  return (
    masters(cluster).length === 1 ||
    masters(cluster).some(({ address, internalAddress }) => [address, internalAddress].includes(cluster.endpoint.address)) ||
    cluster.hosts.filter(({ roles }) => roles.includes('etcd')).length === 1
  );
}

/** `back`: the command that undoes the work. */
export function budgetFailure(
  { budget, limit, measured, probe, from, lastError }: Exceeded,
  code: FailureCode,
  work: string,
  back: string,
): Failure {
  const client = `${probe} from ${from === outside ? 'this computer' : from}`;
  const [what, larger] = countsFailures(budget)
    ? [`${measured} of the ${client} failed; the budget is ${limit}`, measured * 10]
    : [`${client} did not succeed for ${seconds(measured)}; the budget is ${seconds(limit)}`, `${Math.ceil(measured / 1000) * 3}s`];
  return new Failure(code, `${work} was stopped: ${what}`, {
    findings: [
      ...(lastError === undefined ? [] : [`last error: ${lastError}`]),
      'no further step was started; a step that was running completes on its host',
    ],
    remedy: `check with trivet status that clients are served. Then run the same command to continue, add --budget ${budget}=${larger} to allow more, or go back: ${back}`,
  });
}

export function monitorContext(session: Session): MonitorContext {
  return {
    ...session,
    access: (signal) => adminAccess({ ...session, signal }),
    program: (signal) => careExecutable({ signal }),
    tools: drillTools,
    recordings: join(stateDirectory(), 'recordings'),
    trivet,
  };
}
