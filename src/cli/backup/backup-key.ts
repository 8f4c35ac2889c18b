/** Implements trivet backup key. */

import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { newKeyText, readBackupKey, sealText } from '../../archive/storage/keys.ts';
import { keepOutOfGit } from '../../local/keep-out-of-git.ts';
import { Failure, messageOf } from '../../model/failure.ts';

/** Replaces no file: for an existing key it only writes the seal. */
export async function backupKey(path = 'backup.key'): Promise<void> {
  const seal = `${path.replace(/\.key$/, '')}.seal`;
  const write = (target: string, text: string) =>
    writeFile(target, text, { mode: 0o600, flag: 'wx', flush: true }).catch((cause: unknown) => {
      throw new Failure('BACKUP_KEY', `${target} cannot be written: ${messageOf(cause)}`, {
        remedy: 'name another file: trivet backup key FILE',
        cause,
      });
    });
  if (existsSync(seal)) {
    throw new Failure('BACKUP_KEY', `${seal} exists already, and copies may depend on its key`, {
      remedy: 'for another key: trivet backup key other.key',
    });
  }
  for (const target of [path, seal]) if (!existsSync(target)) keepOutOfGit(target);
  if (!existsSync(path)) await write(path, await newKeyText());
  await write(seal, sealText(await readBackupKey(path)));
  process.stdout.write(`${path} reads the copies. Keep it in two places outside the cluster: without it they are lost.
${seal} lets the nodes write them. Keep it secret too. Add this to the cluster file, and run trivet up:

  backup:
    archive: true
    copies:
      url: s3://BUCKET/PATH?endpoint=https://SERVER
      credentialsFile: storage.env
      sealFile: ${JSON.stringify(seal)}
`);
}
