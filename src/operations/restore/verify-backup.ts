/** Rehearses the restore of a backup on a control-plane node. */

import { existsSync } from 'node:fs';
import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { backupDirectory, backupSuffix, snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { backupArgv } from '../../components/backup/backup-program.ts';
import { readBackup } from '../../components/backup/read-backup.ts';
import { recordRehearsal } from '../../components/backup/rehearsal-record.ts';
import { storedBackups } from '../../components/backup/stored-backups.ts';
import { clusterTraces, hashesOf } from '../../components/host/cluster-traces.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { refuseUserEtcd } from '../backup.ts';
import type { Site } from '../decision.ts';
import { chooseBackup, knownBackups, localBackupDirectory } from './known-backups.ts';
import { fromControlPlane } from './reachable.ts';

interface Verified {
  readonly manifest: BackupManifest;
  readonly host: Host;
  readonly keys: number;
  readonly seconds: number;
}

/** `name`: of a backup, or the path of its file; undefined: the newest one. `isCopy`: it was decrypted from a copy. Throws BACKUP. */
export async function verifyBackup(site: Site, name: string | undefined, isCopy = false): Promise<Verified> {
  refuseUserEtcd(site.cluster.etcd.name);
  const [onHosts, traces] = await Promise.all([fromControlPlane(site, storedBackups), fromControlPlane(site, clusterTraces)]);
  // The same choice as that of a restore: backups of an earlier cluster with this name may have higher revisions.
  const authorities = new Set([...traces.values()].flatMap(hashesOf));
  const start = performance.now();
  const chosen =
    name !== undefined && existsSync(name)
      ? undefined
      : chooseBackup(await knownBackups(onHosts, localBackupDirectory(site.cluster.name)), name, authorities);
  const host = chosen?.hosts[0] ?? [...onHosts.keys()][0];
  if (host === undefined) throw new Failure('BACKUP', 'there is no control-plane node to rehearse on', { remedy: 'trivet status' });
  const path = chosen?.path ?? name;
  const { manifest, keys } =
    chosen !== undefined && chosen.hosts.length > 0
      ? { manifest: chosen.manifest, keys: await rehearse(site, host, `${snapshotDirectory}/${chosen.name}${backupSuffix}`) }
      : await rehearseLocal(site, host, path ?? '');
  const seconds = Math.round((performance.now() - start) / 100) / 10;
  // The count in the manifest of a release may lack keys whose lease had expired.
  if (keys < manifest.keys) {
    throw new Failure('BACKUP', `${manifest.name} has ${keys} objects, and ${manifest.keys} when it was made`, {
      remedy: 'trivet backup now',
    });
  }
  const isOwn = isCopy && authorities.has(manifest.caSha256);
  const refusal = isOwn ? await recordRehearsal({ master: host, read: factReader({ ...site, mode: 'apply' }) }, new Date()) : undefined;
  if (refusal !== undefined) site.emit({ kind: 'warning', message: `doctor --production will not know of this rehearsal: ${refusal}` });
  return { manifest, host, keys, seconds };
}

async function rehearseLocal(site: Site, host: Host, path: string): Promise<{ manifest: BackupManifest; keys: number }> {
  const { manifest, sha256 } = await readBackup(path);
  const connection = await site.connect(host, site.signal);
  const uploaded = `${backupDirectory}/verify-${sha256.slice(0, 12)}${backupSuffix}`;
  try {
    await connection.upload(path, uploaded, { sha256, mode: 0o600, owner: 'root:root', signal: site.signal });
    return { manifest, keys: await rehearse(site, host, uploaded) };
  } finally {
    await connection.run(['rm', '-f', '--', uploaded]);
  }
}

/** Returns the number of keys. */
async function rehearse({ cluster, connect, signal }: Site, host: Host, path: string): Promise<number> {
  const connection = await connect(host, signal);
  const { code, stdout, stderr } = await connection.run(backupArgv(cluster, host, 'rehearse', path), { signal, timeoutSeconds: 900 });
  const keys = /^keys (\d+)$/m.exec(stdout)?.[1];
  if (code === 0 && keys !== undefined) return Number(keys);
  throw new Failure('BACKUP', `the backup cannot be restored: ${stderr.trim().split('\n').at(-1) ?? ''}`, {
    host: host.name,
    remedy: 'trivet backup list shows others; trivet backup now makes a new one',
  });
}
