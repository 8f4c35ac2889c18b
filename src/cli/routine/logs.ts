/** Implements trivet logs, over SSH alone. */

import { chosenHost } from '../../model/chosen-hosts.ts';
import { Failure } from '../../model/failure.ts';
import { lastLine } from '../../model/text.ts';
import { logsCommand } from '../../operations/inspect/host-commands.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { withCluster } from '../with-cluster.ts';

export async function logs(
  word: string,
  component: string | undefined,
  options: ClusterOptions & { readonly follow?: boolean; readonly tail: number },
): Promise<void> {
  await withCluster(options, { bundle: false }, async ({ cluster, connect, signal }) => {
    const host = chosenHost(cluster, word);
    const argv = logsCommand(component, options.tail, options.follow === true);
    const result = await (await connect(host, signal))
      .run(argv, { sink: process.stdout, signal, timeoutSeconds: 86_400 })
      .catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
    if (!result || result.code === 0) return;
    if (result.code !== 3) {
      throw new Failure('STEP_FAILED', `cannot read the log on ${host.name}: ${lastLine(result.stderr)}`, {
        remedy: `trivet ssh ${host.name}`,
      });
    }
    if (component === undefined) return void process.stdout.write(result.stderr);
    throw new Failure('USAGE', `${host.name} has no component ${component}`, {
      remedy: `name any systemd unit, or one of: ${result.stderr.trim().split('\n').join(', ')}`,
    });
  });
}
