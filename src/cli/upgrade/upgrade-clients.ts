/** Runs the clients of drills during an upgrade, and stops it when they exceed a budget. */

import { join } from 'node:path';
import { hostExecutables } from '../../bundle/care-executable.ts';
import { budgetsOf, type ClientOptions, watchClients } from '../../drill/monitor/client-watch.ts';
import type { MonitorContext } from '../../drill/monitor/monitor-places.ts';
import { removeLeftovers } from '../../drill/run/namespace.ts';
import { drillTools } from '../../drill/run/real-tools.ts';
import { stateDirectory } from '../../local/directories.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { RunWatch } from '../../model/operation.ts';
import type { Presentation } from '../change-cluster.ts';
import { adminAccess } from '../drill/drill-session.ts';
import { version as trivet } from '../version.ts';
import type { Session } from '../with-cluster.ts';
import type { UpgradeReport } from './upgrade-report.ts';

/** Returns the watch of one run. `cluster` has the version after it. Throws USAGE for a budget that cannot be measured. */
export function withClients(
  cluster: Cluster,
  options: ClientOptions,
  report: Pick<UpgradeReport, 'measured'>,
  contextOf = monitorContext,
): Pick<Presentation, 'watch'> {
  if (!options.clients) return {};
  const budgets = budgetsOf(cluster, options);
  const { version } = cluster.kubernetes;
  const title = `${options.rollback ? 'rollback' : 'upgrade'} to ${version}`;
  const stops = options.rollback ? undefined : ({ code: 'UPGRADE_BUDGET', back: 'trivet upgrade --rollback' } as const);
  return {
    watch: (session) =>
      watchClients(contextOf({ ...session, cluster }), {
        title,
        budgets,
        stops,
        measured: (monitored, exceeded) => report.measured({ ...monitored, version, exceeded }),
      }),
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
    program: async (signal) => hostExecutables({ signal }),
    tools: drillTools,
    recordings: join(stateDirectory(), 'recordings'),
    trivet,
  };
}
