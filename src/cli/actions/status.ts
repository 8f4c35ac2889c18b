/** Implements trivet status: hosts, nodes, etcd members and quorum, endpoint, leaders. */

import { isUnreachable } from '../../model/failure.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { errorJson, printError } from '../print-error.ts';
import { isForPrograms, type OutputFormat, printResult } from '../print-result.ts';
import { type Session, withCluster } from '../with-cluster.ts';

type StatusOptions = ClusterOptions & { readonly output?: OutputFormat };

export async function status(options: StatusOptions): Promise<void> {
  try {
    await withCluster(options, { bundle: false, finds: true, everyHost: true }, (session) => show(session, options.output));
  } catch (error) {
    if (!isUnreachable(error) || options.master === undefined || !isForPrograms(options.output)) throw error;
    // No host can tell what the cluster consists of. Programs get the error, and the status of the hosts that the flags name.
    printError(error);
    const named = { ...options, allowEven: true };
    await withCluster(named, { bundle: false, asGiven: true }, (session) => show(session, options.output, errorJson(error)));
  }
}

async function show({ cluster, connect }: Session, format: OutputFormat | undefined, error: object = {}): Promise<void> {
  // Loaded while ssh connects.
  const [{ readStatus }, { statusText }] = await Promise.all([import('../read-status.ts'), import('../status-text.ts')]);
  const found = await readStatus(cluster, connect);
  await printResult(format, {
    data: { ...error, ...found },
    text: () => fitTerminal(statusText(found, { width: process.stdout.columns || undefined }), process.stdout),
    wide: () => statusText(found, { wide: true }),
    names: () => found.machines.map(({ name }) => name),
  });
  if (!found.healthy) process.exitCode = 1;
}
