/** The storage as a source of a restore. */

import { copyFile, mkdir, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fetchBackup, type OpenArchive, refuseEmpty } from '../../archive/open-archive.ts';
import { rebuildBackup } from '../../archive/rebuild.ts';
import { routineMs } from '../../archive/segment.ts';
import type { SealedFile } from '../../archive/storage/sealed-files.ts';
import { listSealed } from '../../archive/storage/sealed-files.ts';
import { chainTo } from '../../archive/timeline.ts';
import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import { timeStamp } from '../../components/backup/backup-paths.ts';
import { type LocalBackup, readBackup } from '../../components/backup/read-backup.ts';
import { Failure } from '../../model/failure.ts';
import type { Site } from '../decision.ts';
import { fetchedDirectory } from './known-backups.ts';
import type { Source } from './restore-request.ts';
import { refused } from './restore-request.ts';

export interface StorageWish {
  readonly archive: OpenArchive;
  /** undefined: the newest state. */
  readonly at: number | undefined;
  /** When the archive was listed, by performance.now(). */
  readonly listedAt: number;
  /** By name. A restore decides twice, and must find the same. */
  readonly fetched: Map<string, LocalBackup>;
}

/** For an archive that has just been opened. `name`: of the backup that the user wants. */
export function storageWish(archive: OpenArchive, name: string | undefined, at: number | undefined): StorageWish {
  if (name === undefined) refuseEmpty(archive, '; to restore from disks and backups: --without-storage');
  return { archive, at, listedAt: performance.now(), fetched: new Map() };
}

/** A storage that cannot be opened may have the newest state, so only a backup that is named can do without it. */
export function refuseWithoutStorage(why: Failure, name: string | undefined, at: number | undefined): void {
  if (at !== undefined) throw why;
  const remedy = `${why.remedy}. To restore from disks and backups, which may be older: --without-storage`;
  if (name === undefined) throw new Failure(why.code, why.message, { remedy });
}

/** Of the backup that is made for a moment. */
export function momentName(at: number): string {
  return `${timeStamp(new Date(at))}-archive`;
}

/** `file`: a backup; undefined: the moment of the wish. It is kept on this computer once the operator has agreed, so that a restore can continue. */
export async function storedSource(
  { cluster, emit }: Site,
  { archive, at, fetched }: StorageWish,
  file: SealedFile | undefined,
): Promise<Source> {
  const name = file?.label ?? momentName(at ?? chainTo(archive.files, at).end.at);
  if (!fetched.has(name))
    emit({ kind: 'progress', task: 'download', message: `reading ${name} from ${archive.store.url}`, usualSeconds: 8 });
  const backup = fetched.get(name) ?? (await readBackup(await (file ? fetchBackup(archive, file) : rebuildBackup(archive, at, name))));
  fetched.set(name, backup);
  const save = async (): Promise<Source> => {
    const path = join(fetchedDirectory(cluster.name), basename(backup.path));
    await mkdir(fetchedDirectory(cluster.name), { recursive: true, mode: 0o700 });
    await copyFile(backup.path, `${path}.new`);
    await rename(`${path}.new`, path);
    return { backup: { ...backup, path }, stored: [] };
  };
  return { backup, stored: [], save };
}

/** A second cluster with the same keys would take over the archive, and prune the copies of the first. */
export async function refuseLivingCluster(
  { clock, signal, emit }: Site,
  { archive: { store, files }, listedAt }: StorageWish,
  { cluster, caSha256 }: BackupManifest,
): Promise<void> {
  // An idle cluster stores a file only now and then.
  const left = files.some(({ folder }) => folder === 'recent') ? listedAt + routineMs + 5000 - performance.now() : 0;
  if (left > 0) {
    emit({ kind: 'progress', task: 'survey', message: 'watching whether the former cluster still records', usualSeconds: 25 });
    await clock.sleep(left, signal);
  }
  const newest = (await listSealed(store, ['recent'], { cluster, ca: caSha256.slice(0, 12) })).at(-1);
  if (newest === undefined || files.some(({ path }) => path === newest.path)) return;
  throw refused(
    `${newest.label} still records the changes of ${cluster}: the former control plane runs`,
    'turn it off. For a rehearsal in another network, set another spec.backup.copies.url, and name this one with --storage',
  );
}
