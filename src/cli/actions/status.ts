/** Implements trivet status: hosts, nodes, etcd members and quorum, endpoint, leaders. */

import type { ClusterOptions } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';

export async function status(options: ClusterOptions & { readonly output?: OutputFormat }): Promise<void> {
  await withCluster(options, { bundle: false, finds: true, everyHost: true }, async ({ cluster, connect }) => {
    // Loaded while ssh connects.
    const [{ readStatus }, { statusText }] = await Promise.all([import('../read-status.ts'), import('../status-text.ts')]);
    const found = await readStatus(cluster, connect);
    await printResult(options.output, {
      data: found,
      text: () => fitTerminal(statusText(found, { width: process.stdout.columns || undefined }), process.stdout),
      wide: () => statusText(found, { wide: true }),
      names: () => found.machines.map(({ name }) => name),
    });
    if (!found.healthy) process.exitCode = 1;
  });
}
