/** Implements trivet backup verify: rehearses the restore of a backup on a control-plane node. */

import { existsSync } from 'node:fs';
import { fetchBackup } from '../../archive/open-archive.ts';
import { rebuildBackup } from '../../archive/rebuild.ts';
import { chainTo, wholeBackups } from '../../archive/timeline.ts';
import { Failure } from '../../model/failure.ts';
import { momentName } from '../../operations/restore/stored-source.ts';
import { verifyBackup } from '../../operations/restore/verify-backup.ts';
import { pastSpec, withPast } from '../past/past.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { withDecrypted } from './decrypted-copy.ts';
import type { StorageFlags } from './with-storage.ts';

type Options = StorageFlags & { readonly output?: OutputFormat };

/** With --storage or --backup-key, what is in the storage: the copy of that name, or the newest state. */
export async function backupVerify(name: string | undefined, options: Options): Promise<void> {
  if (existsSync(name ?? '') || (options.storage ?? options.backupKey) === undefined)
    return withDecrypted(name, options, (file) => verify(file, options, file !== name));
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

async function verify(name: string | undefined, options: Options, isCopy = true): Promise<void> {
  await withCluster(options, { bundle: false }, async (session) => {
    const { manifest, host, keys, seconds } = await verifyBackup(session, name, isCopy);
    await printResult(options.output, {
      data: { name: manifest.name, host: host.name, keys, revision: manifest.revision, seconds },
      text: () => `${manifest.name}: a scratch etcd on ${host.name} started with it and has all ${keys} objects (${seconds} s)\n`,
    });
  });
}
