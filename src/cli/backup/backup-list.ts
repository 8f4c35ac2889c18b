/** Implements trivet backup list. */

import { storedBackups } from '../../components/backup/stored-backups.ts';
import { knownBackups, localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { fromControlPlane } from '../../operations/restore/reachable.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { backupTable } from './backup-lines.ts';

export async function backupList(options: ClusterOptions & { readonly output?: OutputFormat }): Promise<void> {
  await withCluster(options, { bundle: false }, async (session) => {
    const { name } = session.cluster;
    const found = await knownBackups(await fromControlPlane(session, storedBackups), localBackupDirectory(name));
    const isCopied = session.cluster.backup.copies !== undefined || found.some(({ path }) => path !== undefined);
    const advice = isCopied ? '' : '\nThese are lost with the control-plane nodes. To have a copy on this computer: trivet backup now\n';
    await printResult(options.output, {
      data: { backups: found.map(({ hosts, path, ...backup }) => ({ ...backup, hosts: hosts.map((host) => host.name), path })) },
      text: () => (found.length === 0 ? `${name} has no backups yet: trivet backup now\n` : `${backupTable(found, Date.now())}${advice}`),
      names: () => found.map((backup) => backup.name),
    });
  });
}
