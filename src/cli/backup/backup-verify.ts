/** Implements trivet backup verify: rehearses the restore of a backup on a control-plane node. */

import { existsSync } from 'node:fs';
import { fetchBackup } from '../../archive/open-archive.ts';
import { rebuildBackup } from '../../archive/rebuild.ts';
import { chainTo, wholeBackups } from '../../archive/timeline.ts';
import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { backupDirectory, backupSuffix, snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { backupArgv } from '../../components/backup/backup-program.ts';
import { readBackup } from '../../components/backup/read-backup.ts';
import { storedBackups } from '../../components/backup/stored-backups.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import type { Connection } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { refuseUserEtcd } from '../../operations/backup.ts';
import { chooseBackup, knownBackups, localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { fromControlPlane } from '../../operations/restore/reachable.ts';
import { momentName } from '../../operations/restore/stored-source.ts';
import { pastSpec, withPast } from '../past/past.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { withDecrypted } from './decrypted-copy.ts';
import type { StorageFlags } from './with-storage.ts';

type Options = StorageFlags & { readonly output?: OutputFormat };

/** With --storage or --backup-key, what is in the storage: the copy of that name, or the newest state. */
export async function backupVerify(name: string | undefined, options: Options): Promise<void> {
  if (existsSync(name ?? '') || (options.storage ?? options.backupKey) === undefined)
    return withDecrypted(name, options, (file) => verify(file, options));
  await withPast(options, await pastSpec(options), [], async (archive) => {
    process.stderr.write(`reading ${name ?? 'the newest state'} from ${archive.store.url} with ${(await archive.key()).path}\n`);
    if (name === undefined)
      return verify(await rebuildBackup(archive, undefined, momentName(chainTo(archive.files, undefined).end.at)), options);
    const copy = wholeBackups(archive.files).find(({ label }) => label === name);
    if (copy === undefined)
      throw new Failure('ARCHIVE', `${archive.store.url} has no complete copy ${name}`, { remedy: 'trivet backup list' });
    await verify(await fetchBackup(archive, copy), options);
  });
}

async function verify(name: string | undefined, options: Options): Promise<void> {
  await withCluster(options, { bundle: false }, async (session) => {
    refuseUserEtcd(session.cluster.etcd.name);
    const [onHosts, traces] = await Promise.all([fromControlPlane(session, storedBackups), fromControlPlane(session, clusterTraces)]);
    // The same choice as that of a restore: backups of an earlier cluster with this name may have higher revisions.
    const authorities = new Set([...traces.values()].flatMap(({ caSha256 }) => caSha256 ?? []));
    const start = performance.now();
    const chosen =
      name !== undefined && existsSync(name)
        ? undefined
        : chooseBackup(await knownBackups(onHosts, localBackupDirectory(session.cluster.name)), name, authorities);
    const host = chosen?.hosts[0] ?? [...onHosts.keys()][0];
    if (host === undefined) throw new Failure('BACKUP', 'there is no control-plane node to rehearse on', { remedy: 'trivet status' });
    const path = chosen?.path ?? name;
    const { manifest, keys } =
      chosen !== undefined && chosen.hosts.length > 0
        ? { manifest: chosen.manifest, keys: await rehearse(session, host, `${snapshotDirectory}/${chosen.name}${backupSuffix}`) }
        : await rehearseLocal(session, host, path ?? '');
    const seconds = Math.round((performance.now() - start) / 100) / 10;
    if (keys !== manifest.keys) {
      throw new Failure('BACKUP', `${manifest.name} has ${keys} objects, and ${manifest.keys} when it was made`, {
        remedy: 'trivet backup now',
      });
    }
    await printResult(options.output, {
      data: { name: manifest.name, host: host.name, keys, revision: manifest.revision, seconds },
      text: () => `${manifest.name}: a scratch etcd on ${host.name} started with it and has all ${keys} objects (${seconds} s)\n`,
    });
  });
}

async function rehearseLocal(session: Session, host: Host, path: string): Promise<{ manifest: BackupManifest; keys: number }> {
  const { manifest, sha256 } = await readBackup(path);
  const connection = await session.connect(host, session.signal);
  const uploaded = `${backupDirectory}/verify-${sha256.slice(0, 12)}${backupSuffix}`;
  try {
    await connection.upload(path, uploaded, { sha256, mode: 0o600, owner: 'root:root', signal: session.signal });
    return { manifest, keys: await rehearse(session, host, uploaded) };
  } finally {
    await remove(connection, uploaded);
  }
}

async function remove(connection: Connection, path: string): Promise<void> {
  await connection.run(['rm', '-f', '--', path]);
}

/** Returns the number of keys. */
async function rehearse({ cluster, connect, signal }: Session, host: Host, path: string): Promise<number> {
  const connection = await connect(host, signal);
  const { code, stdout, stderr } = await connection.run(backupArgv(cluster, host, 'rehearse', path), { signal, timeoutSeconds: 900 });
  const keys = /^keys (\d+)$/m.exec(stdout)?.[1];
  if (code === 0 && keys !== undefined) return Number(keys);
  throw new Failure('BACKUP', `the backup cannot be restored: ${stderr.trim().split('\n').at(-1) ?? ''}`, {
    host: host.name,
    remedy: 'trivet backup list shows others; trivet backup now makes a new one',
  });
}
