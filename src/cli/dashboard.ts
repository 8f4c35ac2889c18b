/** Serves the dashboard on this computer's loopback; SSH connects to the hosts, in a lab too. */

import { join } from 'node:path';
import { readVitals } from '../health/vitals.ts';
import { stateDirectory } from '../local/directories.ts';
import { Failure } from '../model/failure.ts';
import { readStatus } from '../operations/inspect/read-status.ts';
import { bindCluster } from '../operations/local-files/bind-cluster.ts';
import { openHosts } from '../operations/open-hosts.ts';
import { openDashboard } from '../web/open-dashboard.ts';
import { readClusterSpec } from './cluster-options.ts';
import { sshAccess } from './enter-lab.ts';
import { askSecret } from './prompt.ts';

export interface DashboardOptions {
  readonly file?: string;
  readonly allowEven?: boolean;
  /** Default: a free one. */
  readonly port?: number;
  readonly recordings?: string;
}

/** Resolves after Ctrl-C. */
export async function dashboard({ recordings, port, ...options }: DashboardOptions): Promise<void> {
  const spec = await readClusterSpec(options, (message) => process.stderr.write(`warning: ${message}\n`));
  const cluster = await bindCluster({ ...spec, bundle: undefined }, () => undefined);
  const warned = new Set<string>();
  const hosts = openHosts({
    logFile: '/dev/null',
    // Only ssh enters the lab: a browser could not reach a page inside.
    ...sshAccess(spec.lab),
    ask: askSecret,
    listeners: [
      (event) => {
        // Every poll repeats them.
        if (event.kind !== 'warning' || warned.has(event.message)) return;
        warned.add(event.message);
        process.stderr.write(`warning: ${event.message}\n`);
      },
    ],
  });
  const interrupt = () => hosts.abort(new Failure('INTERRUPTED', 'stopped'));
  process.once('SIGINT', interrupt);
  process.once('SIGTERM', interrupt);
  try {
    const page = await openDashboard({
      cluster: cluster.name,
      scheme: cluster.scheme.variant,
      status: () => readStatus(cluster, hosts.connect),
      vitals(before, { machines }) {
        const reachable = cluster.hosts.filter((_, index) => machines[index]?.unreachable === undefined);
        return readVitals({ cluster, hosts: reachable, read: hosts.reader() }, before);
      },
      recordings: recordings ?? join(stateDirectory(), 'recordings'),
      port: port ?? 0,
    });
    process.stdout.write(`${page.url}\n`);
    process.stderr.write(`${cluster.name}: open the address above in a browser on this computer; press Ctrl-C to stop\n`);
    const stopped = new Promise<void>((resolve) => hosts.signal.addEventListener('abort', () => resolve(), { once: true }));
    try {
      await Promise.race([stopped, page.broken]);
    } finally {
      // Closing the connections ends a running poll.
      await Promise.all([hosts.close(), page.close()]);
    }
  } finally {
    process.removeListener('SIGINT', interrupt);
    process.removeListener('SIGTERM', interrupt);
    await hosts.close();
  }
}
