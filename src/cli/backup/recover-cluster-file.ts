/** For a restore from a new computer: takes the cluster file out of the storage. */

import { existsSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { filesOfCluster } from '../../archive/open-archive.ts';
import { unpackClusterFile } from '../../archive/packed-cluster-file.ts';
import { decrypterFor, getSealed } from '../../archive/storage/sealed-files.ts';
import { createdBundle } from '../../bundle/find-bundle.ts';
import { Failure } from '../../model/failure.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { type StorageFlags, withStorage } from './with-storage.ts';

/** Returns the path of NAME/cluster.yaml. One that exists is kept: the user may have entered the new hosts. */
export function recoverClusterFile(options: StorageFlags): Promise<string> {
  return withStorage({ ...options, backupsSuffice: true }, undefined, async ({ store, files, key: readKey }) => {
    const names = [...new Set(files.map(({ cluster }) => cluster))];
    const newest = filesOfCluster(files, []).findLast(({ folder, isWhole }) => folder === 'files' && isWhole);
    if (newest === undefined || names.length > 1) {
      throw new Failure(
        'ARCHIVE',
        `${store.url} holds ${newest ? `the clusters ${names.join(', ')}` : `no backup${options.name ? ` of ${options.name}` : ''}`}`,
        {
          remedy: newest ? 'choose one with --name' : 'name the address that spec.backup.copies.url had, with its path',
        },
      );
    }
    const key = await readKey();
    const text = await decrypterFor(key).decrypt(await buffer(getSealed(store, key, newest)), 'text');
    const path = join(newest.cluster, 'cluster.yaml');
    if (!existsSync(path)) {
      unpackClusterFile(text, newest.cluster);
      const {
        kubernetes: { version },
        backup: { storage },
      } = await readClusterSpec({ file: path, allowEven: true }, () => undefined);
      // Those in the copy may have been revoked.
      if (options.credentials && storage?.credentialsFile && storage.url === store.url)
        await writeFile(storage.credentialsFile, await readFile(options.credentials));
      const bundle = options.pkg ?? (await createdBundle(version));
      if (bundle !== undefined) await appendFile(path, `  bundle: ${JSON.stringify(resolve(bundle))}\n`);
    }
    process.stderr.write(`using ${path}, from the storage; if hosts have new names or addresses, edit it and run this again\n`);
    return path;
  });
}
