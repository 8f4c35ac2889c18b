/** Runs the clients of drills during an upgrade, and stops it when they exceed a budget. */

import { type RunWatch } from '../../model/operation.ts';
import { budgetsOf, type ClientOptions, watchClients } from '../../drill/monitor/client-watch.ts';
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
  const stops = options.rollback ? undefined : ({ code: 'UPGRADE_BUDGET', back: 'trivet upgrade --rollback' } as const);
  return {
    watch: (session) =>
      watchClients(contextOf({ ...session, cluster }), { title, budgets, stops, measured: (monitored, exceeded) => report.measured({ ...monitored, version, exceeded }) }),
  };
}

/** The watch of a run with nothing to upgrade: the one before may have been killed after its last step. */
export async function removeLeftClients(session: Session): Promise<RunWatch> {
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
