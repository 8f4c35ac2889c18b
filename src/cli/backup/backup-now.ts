/** Implements trivet backup now: a backup on a control-plane node, and its copy on this computer. */

import { join, resolve } from 'node:path';
import { backupSuffix, snapshotDirectory, timeStamp } from '../../components/backup/backup-paths.ts';
import { storedBackups } from '../../components/backup/stored-backups.ts';
import { runOperation } from '../../engine/run-operation.ts';
import { Failure } from '../../model/failure.ts';
import { backup as operation, refuseUserEtcd } from '../../operations/backup.ts';
import { localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { fromControlPlane, withoutOthers } from '../../operations/restore/reachable.ts';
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
      const { connect, emit, signal } = session;
      const at = new Date();
      refuseUserEtcd(session.cluster.etcd.name);
      const cluster = withoutOthers(session.cluster, await fromControlPlane(session, storedBackups));
      await runOperation({ operation: operation({ at, reason: 'manual' }), cluster, connect, emit, signal, mode: 'apply', operator });
      const after = await fromControlPlane(session, storedBackups);
      const made = [...after].flatMap(([host, backups]) =>
        backups.filter(({ name }) => name === `${timeStamp(at)}-${host.name}`).map((backup) => ({ host, ...backup })),
      )[0];
      if (made?.manifest === undefined) throw new Failure('BACKUP', 'the new backup cannot be read', { remedy: 'trivet backup list' });
      const { name, host, fileBytes, manifest } = made;
      const path = join(resolve(options.to ?? localBackupDirectory(cluster.name)), `${name}${backupSuffix}`);
      await (await connect(host, signal)).download(`${snapshotDirectory}/${name}${backupSuffix}`, path, { signal });
      screen.close();
      const { revision, keys } = manifest;
      await printResult(options.output, {
        data: { name, host: host.name, path, revision, keys, bytes: fileBytes },
        text: () =>
          `${name}: ${keys} objects, rehearsed in a scratch etcd; ${size(fileBytes)}\n  on ${host.name}, and ${path}\n  it contains the keys of the cluster: keep it as safe as them\n`,
      });
    });
  } finally {
    screen.close();
  }
}
