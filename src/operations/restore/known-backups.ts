/** All backups of a cluster: those on its control-plane nodes and those on this computer. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { backupSuffix } from '../../components/backup/backup-paths.ts';
import { describeBackup } from '../../components/backup/read-backup.ts';
import type { StoredBackup } from '../../components/backup/stored-backups.ts';
import { stateDirectory } from '../../local/directories.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface KnownBackup {
  readonly name: string;
  readonly fileBytes: number;
  /** undefined: damaged wherever it is. */
  readonly manifest: BackupManifest | undefined;
  /** Control-plane nodes that have an undamaged copy. */
  readonly hosts: readonly Host[];
  /** Path on this computer. */
  readonly path: string | undefined;
}

/** Where `trivet backup now` puts its copies. */
export function localBackupDirectory(cluster: string): string {
  return join(stateDirectory(), 'backups', cluster);
}

/** Where a restore keeps the backup that it has fetched, until it is complete: the host or the storage that has it may be lost meanwhile. */
export function fetchedDirectory(cluster: string): string {
  return join(localBackupDirectory(cluster), '.restore');
}

/** Oldest state first: by revision, which never decreases, even if a clock was wrong or a restore went back in time. */
export async function knownBackups(
  onHosts: ReadonlyMap<Host, readonly StoredBackup[]>,
  ...directories: readonly string[]
): Promise<readonly KnownBackup[]> {
  const found = new Map<string, KnownBackup>();
  const add = ({ name, fileBytes, manifest }: StoredBackup, host: Host | undefined, path: string | undefined) => {
    const known = found.get(name);
    found.set(name, {
      name,
      fileBytes: manifest === undefined && known !== undefined ? known.fileBytes : fileBytes,
      manifest: known?.manifest ?? manifest,
      hosts: [...(known?.hosts ?? []), ...(host === undefined || manifest === undefined ? [] : [host])],
      path: known?.path ?? path,
    });
  };
  for (const [host, backups] of onHosts) for (const backup of backups) add(backup, host, undefined);
  const listed = await Promise.all(directories.map((directory) => readdir(directory, { withFileTypes: true }).catch(() => [])));
  for (const { name: file, parentPath } of listed.flat()) {
    if (!file.endsWith(backupSuffix) || file.startsWith('.')) continue;
    const path = join(parentPath, file);
    const manifest = await describeBackup(path);
    add({ name: file.slice(0, -backupSuffix.length), fileBytes: (await stat(path)).size, manifest }, undefined, manifest && path);
  }
  const revision = ({ manifest }: KnownBackup) => manifest?.revision ?? -1;
  return [...found.values()].toSorted((one, other) => revision(one) - revision(other) || (one.name < other.name ? -1 : 1));
}

/** Of the cluster with one of these CAs. */
export function newestBackup(backups: readonly KnownBackup[], authorities: ReadonlySet<string>): KnownBackup | undefined {
  return backups.findLast(({ manifest }) => manifest !== undefined && authorities.has(manifest.caSha256));
}

/**
 * `name`: undefined for the newest one. `authorities`: the SHA-256 of the CAs on the hosts; an earlier cluster of the same name had another.
 * Throws BACKUP if there is none.
 */
export function chooseBackup(
  backups: readonly KnownBackup[],
  name: string | undefined,
  authorities: ReadonlySet<string> = new Set(),
): KnownBackup & { readonly manifest: BackupManifest } {
  const intact = backups.flatMap((backup) => (backup.manifest === undefined ? [] : [{ ...backup, manifest: backup.manifest }]));
  const wanted = name ?? (newestBackup(backups, authorities) ?? intact.at(-1))?.name;
  const chosen = intact.find((backup) => backup.name === wanted);
  if (chosen !== undefined) return chosen;
  if (name !== undefined && /\/|\.(tar|gz|cms)$/.test(name))
    throw new Failure('BACKUP', `there is no file ${name}`, { remedy: 'correct the path, or name a backup of trivet backup list' });
  const damaged = backups.some((backup) => backup.name === name);
  const message =
    name === undefined ? 'there is no backup of this cluster' : damaged ? `the backup ${name} is damaged` : `there is no backup ${name}`;
  throw new Failure('BACKUP', message, {
    remedy:
      intact.length === 0
        ? 'if you have a backup file, pass its path. If the cluster still runs: trivet backup now'
        : 'trivet backup list shows the backups',
  });
}
