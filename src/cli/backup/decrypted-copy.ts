/** Opens a copy of spec.backup.copies.directory. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { withPrivateDirectory } from '../../archive/guarded-process.ts';
import { stateDirectory } from '../../local/directories.ts';
import { runLocal } from '../../local/run-local.ts';
import { Failure } from '../../model/failure.ts';
import type { StorageFlags } from './with-storage.ts';

/** Any other name is passed on. Throws BACKUP. */
export function withDecrypted<T>(
  name: string | undefined,
  { backupKey = 'backup.key' }: StorageFlags,
  work: (name: string | undefined) => Promise<T>,
): Promise<T> {
  if (!name?.endsWith('.cms') || !existsSync(name)) return work(name);
  return withPrivateDirectory(join(stateDirectory(), 'scratch'), async (directory) => {
    const path = join(directory, 'backup.tar.gz');
    const { code, stderr } = await runLocal([
      'openssl',
      'cms',
      '-decrypt',
      '-binary',
      '-inform',
      'DER',
      '-inkey',
      backupKey,
      '-in',
      name,
      '-out',
      path,
    ]);
    if (code === 0) return work(path);
    throw new Failure('BACKUP', `${name} is an encrypted copy, and ${backupKey} does not open it: ${stderr.split('\n')[0]}`, {
      remedy: 'name the private key of spec.backup.copies.certificate: --backup-key FILE',
    });
  });
}
