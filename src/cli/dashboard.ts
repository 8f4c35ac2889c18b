/** Serves the dashboard on this computer's loopback; SSH connects to the hosts, in a lab too. */

import { once } from 'node:events';
import { join } from 'node:path';
import { readVitals } from '../health/vitals.ts';
import { stateDirectory } from '../local/directories.ts';
import type { Event } from '../model/event.ts';
import { readStatus, tryPodsSeldom } from '../operations/inspect/read-status.ts';
import { openDashboard } from '../web/open-dashboard.ts';
import { printWarning } from './print-result.ts';
import { withCluster } from './with-cluster.ts';

export interface DashboardOptions {
  readonly file?: string;
  readonly allowEven?: boolean;
  /** Default: a free one. */
  readonly port?: number;
  readonly recordings?: string;
}

/** Resolves after Ctrl-C. */
export async function dashboard({ recordings, port, ...options }: DashboardOptions): Promise<void> {
  const warned = new Set<string>();
  const warnOnce = (event: Event) => {
    // Every poll repeats them.
    if (event.kind !== 'warning' || warned.has(event.message)) return;
    warned.add(event.message);
    printWarning(event.message);
  };
  const pods = tryPodsSeldom();
  let closed: Promise<void> | undefined;
  // Only ssh enters the lab: a browser could not reach a page inside.
  await withCluster(options, { bundle: false, listeners: [warnOnce] }, async ({ cluster, connect, reader, signal }) => {
    const page = await openDashboard({
      cluster: cluster.name,
      scheme: cluster.scheme.variant,
      status: () => readStatus(cluster, connect, undefined, pods),
      vitals(before, { machines }) {
        const reachable = cluster.hosts.filter((_, index) => machines[index]?.unreachable === undefined);
        return readVitals({ cluster, hosts: reachable, read: reader() }, before);
      },
      recordings: recordings ?? join(stateDirectory(), 'recordings'),
      port: port ?? 0,
    });
    process.stdout.write(`${page.url}\n`);
    process.stderr.write(`${cluster.name}: open the address above in a browser on this computer; press Ctrl-C to stop\n`);
    await Promise.race([signal.aborted || once(signal, 'abort'), page.broken]).finally(() => {
      // Awaited later: closing the connections ends a running poll.
      closed = page.close();
    });
  }).finally(() => closed);
}
