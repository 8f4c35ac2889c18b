/** Reads backups on the operator's computer. */

import { createHash } from 'node:crypto';
import { createReadStream, type ReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { Failure, messageOf } from '../../model/failure.ts';
import { Secret } from '../../model/secret.ts';
import { type BackupManifest, parseManifest } from './backup-manifest.ts';

export interface LocalBackup {
  readonly path: string;
  /** Of the file, as for an upload. */
  readonly sha256: string;
  readonly bytes: number;
  readonly manifest: BackupManifest;
  /** The packed keys and files of the control plane: `etc/kubernetes/pki/ca.key`. */
  readonly files: readonly string[];
  /** The text of the apiserver's encryption configuration. Absent: it had none. */
  readonly encryption?: Secret;
  /** The text of ca.crt. */
  readonly authority?: string | undefined;
}

interface Content extends Pick<LocalBackup, 'files' | 'encryption' | 'authority'> {
  readonly manifest: BackupManifest | undefined;
}

/** Reads the file to its end, which verifies its checksum. Throws BACKUP if it is damaged or something else. */
export async function readBackup(path: string): Promise<LocalBackup> {
  const hash = createHash('sha256');
  let bytes = 0;
  const source = createReadStream(path, { highWaterMark: 1024 * 1024 });
  source.on('data', (chunk) => {
    hash.update(chunk);
    bytes += chunk.length;
  });
  const { manifest, ...content } = await contentOf(source, 'all').catch((cause: unknown) => {
    if (cause instanceof Failure) throw cause;
    const message = messageOf(cause);
    throw new Failure('BACKUP', `${path} is damaged, or is not a backup: ${message}`, { remedy: 'trivet backup list shows others', cause });
  });
  if (manifest === undefined) {
    throw new Failure('BACKUP', `${path} is not a backup that trivet made`, { remedy: 'trivet backup list shows the backups' });
  }
  return { path, sha256: hash.digest('hex'), bytes, manifest, ...content };
}

/** Reads only the beginning of the file. Returns undefined if that is damaged, or not a backup. */
export async function describeBackup(path: string): Promise<BackupManifest | undefined> {
  const content = await contentOf(createReadStream(path), 'first').catch((error: unknown) => {
    if (error instanceof Failure) throw error;
  });
  return content?.manifest;
}

async function contentOf(source: ReadStream, entries: 'first' | 'all'): Promise<Content> {
  let manifest: BackupManifest | undefined;
  let files: ReadonlyMap<string, Buffer> = new Map();
  let encryptionPath = '';
  let dataBytes = 0;
  const tar = extract();
  const fail = (error: Error) => tar.destroy(error);
  source.once('error', fail).pipe(createGunzip()).once('error', fail).pipe(tar);
  try {
    for await (const entry of tar) {
      if (entry.header.name === 'manifest.json') {
        manifest = parseManifest((await buffer(entry)).toString(), String(source.path));
      }
      if (entries === 'first') break;
      if (entry.header.name === 'encryption') encryptionPath = (await buffer(entry)).toString().trim();
      if (entry.header.name === 'files.tar') files = await filesIn(await buffer(entry));
      if (entry.header.name === 'etcd.db') dataBytes = entry.header.size ?? 0;
      entry.resume();
    }
  } finally {
    source.destroy();
  }
  // The checksum does not notice it in a backup that was packed again.
  if (entries === 'all' && manifest !== undefined && dataBytes !== manifest.bytes) {
    throw new Error(`its etcd.db has ${dataBytes} bytes instead of ${manifest.bytes}`);
  }
  const encryption = files.get(encryptionPath.slice(1));
  return {
    manifest,
    authority: files.get('etc/kubernetes/pki/ca.crt')?.toString(),
    files: [...files.keys()],
    ...(encryption && { encryption: new Secret(encryption.toString()) }),
  };
}

async function filesIn(archive: Buffer): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  const tar = extract();
  tar.end(archive);
  for await (const entry of tar) {
    const content = await buffer(entry);
    // A file that was listed twice is an empty link the second time.
    if (content.length > 0 || !files.has(entry.header.name)) files.set(entry.header.name, content);
  }
  return files;
}
