/** Implements trivet backup now: a backup on a control-plane node, and its copy on this computer. */

import { join, resolve } from 'node:path';
import { backupSuffix, snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { backUpNow } from '../../operations/backup.ts';
import { localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { operator } from '../change-cluster.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { isForPrograms, type OutputFormat, printResult } from '../print-result.ts';
import { showEvents } from '../show-events.ts';
import { withCluster } from '../with-cluster.ts';
import { size } from './backup-lines.ts';

export interface BackupNowOptions extends ClusterOptions {
  readonly to?: string;
  readonly output?: OutputFormat;
}

/** Needs neither a lock nor a question, as it changes nothing in the cluster: it can run from cron, and while etcd has no quorum. */
export async function backupNow(options: BackupNowOptions): Promise<void> {
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: false });
  const needs = {
    bundle: false,
    listeners: isForPrograms(options.output) ? [] : [screen.listen],
    beforeAsking: screen.pause,
    command: 'backup',
  };
  try {
    await withCluster(options, needs, async (session) => {
      const { connect, cluster, signal } = session;
      const { name, host, fileBytes, manifest } = await backUpNow(session, operator);
      const path = join(resolve(options.to ?? localBackupDirectory(cluster.name)), `${name}${backupSuffix}`);
      await (await connect(host, signal)).download(`${snapshotDirectory}/${name}${backupSuffix}`, path, { signal });
      screen.close();
      const { revision, keys, disk } = manifest;
      const from = disk === undefined ? '' : ` from the disk of ${disk.host}`;
      const addons = cluster.addons
        ? '  it has the objects of the add-ons, but not the contents of volumes or the measurements of Prometheus\n'
        : '';
      await printResult(options.output, {
        data: { name, host: host.name, path, revision, keys, bytes: fileBytes, ...(disk && { disk: disk.host }) },
        text: () =>
          `${name}: ${keys} objects${from}, rehearsed in a scratch etcd; ${size(fileBytes)}\n  on ${host.name}, and ${path}\n  it contains the keys of the cluster: keep it as safe as them\n${addons}`,
      });
    });
  } finally {
    screen.close();
  }
}
