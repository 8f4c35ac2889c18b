/** Reads the backups and changes of one cluster from a storage, on the operator's computer. */

import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { backupSuffix } from '../components/backup/backup-paths.ts';
import { chunks } from '../model/chunks.ts';
import { Failure } from '../model/failure.ts';
import { changesOfSegment, type KeyChange } from './segment.ts';
import type { BackupKey } from './storage/keys.ts';
import type { Store } from './storage/rclone.ts';
import { getSealed, listSealed, type SealedFile } from './storage/sealed-files.ts';
import type { Chain } from './timeline.ts';

export interface OpenArchive {
  readonly store: Store;
  readonly files: readonly SealedFile[];
  readonly key: () => Promise<BackupKey>;
  /** Private, and deleted afterwards. */
  readonly directory: string;
  /** The path of etcd, etcdutl, kube-apiserver or kubectl on this computer. */
  readonly program: (name: string) => Promise<string>;
}

/** Of the cluster with one of these CAs; without any, of the one that wrote last before `at`. Throws ARCHIVE if all are of other clusters of that name. */
export function filesOfCluster(
  files: readonly SealedFile[],
  authorities: readonly string[],
  at = Number.POSITIVE_INFINITY,
): readonly SealedFile[] {
  const byTime = files.toSorted((one, other) => one.at - other.at);
  const latest = (byTime.findLast((file) => file.at <= at) ?? byTime[0])?.ca;
  const own = files.filter(({ ca }) => (authorities.length === 0 ? ca === latest : authorities.some((one) => one.startsWith(ca))));
  if (own.length > 0 || latest === undefined) return own;
  throw new Failure(
    'ARCHIVE',
    `the storage holds another cluster of this name: its CA is sha256:${latest}, and that of the hosts sha256:${authorities[0]?.slice(0, 12)}`,
    {
      remedy: 'name the storage of this cluster: --storage URL',
    },
  );
}

export async function fetchBackup({ store, key, directory }: OpenArchive, file: SealedFile): Promise<string> {
  const path = join(directory, `${file.label}${backupSuffix}`);
  await pipeline(getSealed(store, await key(), file), createWriteStream(path, { mode: 0o600 }));
  return path;
}

/** Every change after the backup, once and in order, until the first one that is later than `until`. Throws ARCHIVE if one is missing. */
export async function* changesOf(
  archive: OpenArchive,
  { base, segments }: Chain,
  until = Number.POSITIVE_INFINITY,
): AsyncGenerator<KeyChange> {
  const { store } = archive;
  const key = await archive.key();
  let joined: Promise<readonly SealedFile[]> | undefined;
  const fetch = (file: SealedFile): Promise<Buffer> =>
    buffer(getSealed(store, key, file)).catch(async (error: unknown) => {
      if (file.folder !== 'recent' || !(error instanceof Failure) || error.code !== 'STORAGE') throw error;
      // The recorder has joined it with others meanwhile.
      joined ??= listSealed(store, ['archive'], file);
      const other = (await joined).find(({ first, last, isWhole }) => isWhole && first <= file.first && last >= file.last);
      if (other === undefined) throw error;
      return buffer(getSealed(store, key, other));
    });
  let last = base.last;
  for (const group of chunks(segments, 16)) {
    joined = undefined;
    const wanted = group.filter((file) => file.last > last);
    for (const [index, result] of (await Promise.allSettled(wanted.map(fetch))).entries()) {
      if (result.status === 'rejected') throw result.reason;
      const seen = last;
      for (const change of changesOfSegment(result.value).filter(({ revision }) => revision > seen)) {
        if (change.at > until) return;
        if (change.revision > last + 1) {
          throw new Failure('ARCHIVE', `${wanted[index]?.path} lacks the revision ${last + 1}`, {
            remedy: 'choose an earlier time: trivet backup list',
          });
        }
        last = change.revision;
        yield change;
      }
    }
  }
}

/** rclone lists a bucket that does not exist as an empty one. Throws ARCHIVE. */
export function refuseEmpty({ store, files }: OpenArchive, otherwise = ''): void {
  if (files.length > 0) return;
  throw new Failure('ARCHIVE', `${store.url} holds nothing of this cluster, or does not exist`, {
    remedy: `check its bucket and its path, and trivet status${otherwise}`,
  });
}
