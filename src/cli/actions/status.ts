/** Implements trivet status: hosts, nodes, etcd members and quorum, endpoint, leaders. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { Check } from '../../model/check.ts';
import { isUnreachable } from '../../model/failure.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { errorJson, printError } from '../print-error.ts';
import { isForPrograms, type OutputFormat, printResult, type Result } from '../print-result.ts';
import { type Session, withCluster } from '../with-cluster.ts';

type StatusOptions = ClusterOptions & { readonly output?: OutputFormat; readonly watch?: boolean };

export async function status(options: StatusOptions): Promise<void> {
  try {
    await withCluster(options, { bundle: false, finds: true, everyHost: true }, (session) =>
      (options.watch ? watch : show)(session, options.output),
    );
  } catch (error) {
    if (!isUnreachable(error) || options.master === undefined || !isForPrograms(options.output)) throw error;
    // No host can tell what the cluster consists of. Programs get the error, and the status of the hosts that the flags name.
    printError(error);
    const named = { ...options, allowEven: true };
    await withCluster(named, { bundle: false, asGiven: true }, (session) => show(session, options.output, errorJson(error)));
  }
}

async function show(session: Session, format: OutputFormat | undefined, error: object = {}): Promise<void> {
  const result = await resultOf(session);
  await printResult(format, { ...result, data: { ...error, ...result.data } });
  if (!result.data.healthy) process.exitCode = 1;
}

/** A terminal shows the last state; other readers get every change, in JSON as one line each. */
async function watch(session: Session, format: OutputFormat | undefined): Promise<void> {
  const { signal, clock } = session;
  const pods = (await import('../../operations/inspect/read-status.ts')).tryPodsSeldom();
  try {
    for (let last = ''; ; await clock.sleep(2000, signal)) {
      const result = await resultOf(session, pods);
      const now = format === 'wide' ? result.wide?.() : result.text();
      const redraws = process.stdout.isTTY && !isForPrograms(format);
      if (now === last && !redraws) continue;
      last = now ?? '';
      const at = new Date().toISOString();
      if (format !== 'json')
        process.stdout.write(`${redraws ? '\u001B[H\u001B[J' : format === 'yaml' ? '# ' : '--- '}${at.slice(11, 19)} UTC\n`);
      await printResult(format, { ...result, data: { at, ...result.data }, oneLine: true });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function resultOf({ cluster, connect, signal }: Session, pods?: Check['run']): Promise<Result & { readonly data: ClusterStatus }> {
  // Loaded while ssh connects.
  const [{ readStatus }, { statusText }] = await Promise.all([
    import('../../operations/inspect/read-status.ts'),
    import('../status-text.ts'),
  ]);
  const found = await readStatus(cluster, connect, signal, pods);
  return {
    data: found,
    text: () => fitTerminal(statusText(found, { width: process.stdout.columns || undefined }), process.stdout),
    wide: () => statusText(found, { wide: true }),
    names: () => found.machines.map(({ name }) => name),
  };
}
