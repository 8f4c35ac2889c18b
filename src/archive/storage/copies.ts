/** Adds backups to a storage, and deletes what has expired. */

import { createReadStream } from 'node:fs';
import type { BackupOptions } from '../../model/cluster-spec.ts';
import { expiredFiles } from '../timeline.ts';
import type { Seal } from './keys.ts';
import type { Store } from './rclone.ts';
import { allFolders, type Description, listSealed, putSealed } from './sealed-files.ts';

/** `files`: from packedClusterFile(). They come first, so that no backup is without them. */
export async function putBackup(
  store: Store,
  seal: Seal,
  what: Omit<Description, 'folder'>,
  path: string,
  files: Uint8Array,
): Promise<void> {
  await putSealed(store, seal, { ...what, folder: 'files' }, () => [files]);
  await putSealed(store, seal, { ...what, folder: 'backups' }, () => createReadStream(path));
}

export async function pruneStorage(
  store: Store,
  of: Pick<Description, 'cluster' | 'ca'>,
  rules: Pick<BackupOptions, 'keep' | 'keepDays'>,
  now: number,
): Promise<void> {
  for (const { path } of expiredFiles(await listSealed(store, allFolders, of), rules, now)) await store.remove(path);
}
