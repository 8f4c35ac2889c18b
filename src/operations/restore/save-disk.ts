/** Makes a backup from the disk of an etcd member. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { backupDirectory, recoveredSnapshot } from '../../components/backup/backup-paths.ts';
import { backupArgv, backupSeconds } from '../../components/backup/backup-program.ts';
import { diskFact, type MemberDisk } from '../../components/backup/disk-state.ts';
import { storedBackups } from '../../components/backup/stored-backups.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { localBackupDirectory } from './known-backups.ts';

/** `keeper`: the control-plane node that adds its keys and stores the backup `name`. The disk is only read. Throws BACKUP. */
export async function saveDisk(site: Site, disk: MemberDisk, keeper: Host, name: string): Promise<void> {
  const { cluster, connect, emit, signal } = site;
  const failed = (host: Host, reason: string | undefined) =>
    new Failure('BACKUP', `no backup can be made from the disk of ${disk.host.name}: ${reason}`, {
      host: host.name,
      remedy: 'fix that, and run the same command again: the data on the disk are unchanged',
    });
  emit({ kind: 'progress', task: 'disks', message: `making the backup ${name} from the disk of ${disk.host.name}`, usualSeconds: 8 });
  const [from, to] = await Promise.all([connect(disk.host, signal), connect(keeper, signal)]);
  const options = { signal, timeoutSeconds: backupSeconds(disk.bytes) };
  const recover = diskFact(cluster, disk, 'recover');
  const { state, problem } = recover.parse(await from.run(recover.argv, options));
  if (state === undefined) throw failed(disk.host, problem);
  // The host of an external member has no keys, and no login on a control-plane node.
  if (keeper.name !== disk.host.name) {
    const local = join(localBackupDirectory(cluster.name), '.recovered.db');
    try {
      const sha256 = await from.download(recoveredSnapshot, local, { signal });
      await to.upload(local, recoveredSnapshot, { sha256, mode: 0o600, owner: 'root:root', signal, temporary: true });
    } finally {
      await rm(local, { force: true });
      await from.run(['sh', '-c', `rm -f ${recoveredSnapshot}; rmdir ${backupDirectory}`]);
    }
  }
  const reason = `from the disk of ${disk.host.name}`;
  const { code, stderr } = await to.run(backupArgv(cluster, keeper, 'pack', name, reason, JSON.stringify(state.disk)), options);
  if (code === 0) return;
  const error = stderr.trim().split('\n').at(-1) ?? '';
  // A directory for copies that is not mounted must not stop a restore.
  const stored = storedBackups.parse(await to.run(storedBackups.argv, { signal }));
  if (!stored.some((backup) => backup.name === name)) throw failed(keeper, error);
  emit({ kind: 'warning', message: error });
}
