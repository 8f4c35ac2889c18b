/** Files in a storage: plain files of age, whose names describe and authenticate them. */

import { createHmac, type Hmac } from 'node:crypto';
import { Decrypter, Encrypter } from 'age-encryption';
import { timeOf, timeStamp } from '../../components/backup/backup-paths.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { refuseNewerFormat } from '../../model/stored-format.ts';
import type { BackupKey, Seal } from './keys.ts';
import type { Chunks, Store } from './rclone.ts';

/** files: the cluster file of a backup. recent: short segments, until they are joined into one in archive. */
export type Folder = 'backups' | 'files' | 'archive' | 'recent';

export interface Description {
  readonly folder: Folder;
  readonly cluster: string;
  /** The first twelve digits of the SHA-256 of the cluster's CA. */
  readonly ca: string;
  /** Milliseconds since 1970, rounded up to a second. It contains nothing later. */
  readonly at: number;
  /** The name of a backup, or the host that has recorded a segment. */
  readonly label: string;
  /** Revisions; equal for a backup. */
  readonly first: number;
  readonly last: number;
}

export interface SealedFile extends Description {
  readonly path: string;
  readonly keyId: string;
  readonly mac: string;
  readonly bytes: number;
  /** False: it is being written, or was cut. */
  readonly isWhole: boolean;
}

/** By their last revision. Other files are ignored. Throws NEWER_FORMAT. */
export async function listSealed(
  store: Store,
  folders: readonly Folder[],
  of: { readonly cluster?: string | undefined; readonly ca?: string },
): Promise<readonly SealedFile[]> {
  const found: SealedFile[] = [];
  // In turn: segments move from recent to archive.
  for (const folder of folders) {
    for (const { name, size } of await store.list(folder)) {
      const [, cluster = '', format] = /^([a-z0-9.-]+)_trivet(\d+)_/.exec(name) ?? [];
      if (format === undefined || cluster !== (of.cluster ?? cluster)) continue;
      const path = `${folder}/${name}`;
      refuseNewerFormat(`${path} in ${store.url}`, Number(format));
      const [, ca, stamp = '', label = '', first, last, keyId = '', mac = '', bytes] =
        /^[^_]+_trivet1_(\w{12})_(\w{16})_([\w.-]+)_(\d+)-(\d+)_(\w{8})_(\w{32})_(\d+)\.age$/.exec(name) ?? [];
      const at = timeOf(stamp);
      if (ca === undefined || !at || ca !== (of.ca ?? ca)) continue;
      found.push({
        folder,
        cluster,
        ca,
        at,
        label,
        first: Number(first),
        last: Number(last),
        path,
        keyId,
        mac,
        bytes: size,
        isWhole: size === Number(bytes),
      });
    }
  }
  return found.sort((one, other) => one.last - other.last || one.at - other.at);
}

export const allFolders: readonly Folder[] = ['recent', 'archive', 'backups', 'files'];

/** Reads the content twice, and needs no space for it. Returns its path, which is the same when it is repeated. */
export async function putSealed(store: Store, seal: Seal, what: Description, content: () => Chunks): Promise<string> {
  const mac = macOf(seal, what);
  let length = 0;
  for await (const chunk of content()) {
    mac.update(chunk);
    length += chunk.length;
  }
  const encrypted = await encrypterFor(seal).encrypt(ReadableStream.from(content()));
  const bytes = encrypted.size(length);
  const path = `${stem(what)}_${seal.id}_${mac.digest('hex').slice(0, 32)}_${bytes}.age`;
  await store.put(path, bytes, encrypted);
  return path;
}

/** Throws BACKUP_KEY, STORAGE or ARCHIVE; for a forged file only at its end, so use nothing before that. */
export async function* getSealed(store: Store, keys: BackupKey, file: SealedFile): AsyncGenerator<Uint8Array> {
  const key = keys.former.find(({ id }) => id === file.keyId) ?? keys;
  if (file.keyId !== key.id) {
    throw new Failure('BACKUP_KEY', `${key.path} is the wrong key: it has the id ${key.id}, and ${file.path} needs ${file.keyId}`, {
      remedy: 'name the key whose seal the cluster had at that time: --backup-key FILE. That file may have several',
    });
  }
  const refused = (what: string) =>
    new Failure('ARCHIVE', `${file.path} in ${store.url} ${what}`, {
      remedy: /^(backups|files)$/.test(file.folder)
        ? 'move that file out of the storage: the copy before it and the archive take its place'
        : 'choose an earlier time with --at, or a backup: trivet backup list',
    });
  const mac = macOf(key, file);
  const source = await store.get(file.path);
  try {
    for await (const chunk of await decrypterFor(key).decrypt(ReadableStream.from(source))) {
      mac.update(chunk);
      yield chunk;
    }
  } catch (error) {
    if (source.errored === null || source.errored.name === 'AbortError') throw refused(`is cut or damaged: ${messageOf(error)}`);
    throw new Failure('STORAGE', `the download of ${file.path} broke off: ${messageOf(error)}`, { remedy: 'run the same command again' });
  } finally {
    source.destroy();
  }
  if (mac.digest('hex').slice(0, 32) !== file.mac) throw refused('is forged or renamed: it was not written with the seal of this key');
}

export function encrypterFor({ recipient }: Seal): Encrypter {
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  return encrypter;
}

export function decrypterFor(key: BackupKey): Decrypter {
  const decrypter = new Decrypter();
  for (const { identity } of [key, ...key.former]) decrypter.addIdentity(identity.reveal());
  return decrypter;
}

function macOf({ secret }: Seal, what: Description): Hmac {
  return createHmac('sha256', secret.reveal()).update(`${stem(what)}\n`);
}

function stem({ folder, cluster, ca, at, label, first, last }: Description): string {
  return `${folder}/${cluster}_trivet1_${ca}_${timeStamp(new Date(Math.ceil(at / 1000) * 1000))}_${label}_${first}-${last}`;
}
