/** The backups on a control-plane node. */

import type { Fact } from '../../model/fact.ts';
import { type BackupManifest, parseManifest } from './backup-manifest.ts';
import { backupSuffix, snapshotDirectory } from './backup-paths.ts';

export interface StoredBackup {
  readonly name: string;
  /** Size of the compressed file. */
  readonly fileBytes: number;
  /** undefined: the file is damaged. */
  readonly manifest: BackupManifest | undefined;
}

/** Oldest first. Reads only the beginning of each file. */
export const storedBackups: Fact<readonly StoredBackup[]> = {
  name: 'stored-backups',
  argv: [
    'sh',
    '-c',
    `for f in ${snapshotDirectory}/*${backupSuffix}; do
  [ -f "$f" ] || continue
  printf '%s %s ' "$(basename "$f" ${backupSuffix})" "$(stat -c %s "$f")"
  tar -xzOf "$f" --occurrence=1 manifest.json 2> /dev/null | tr -d '\\n'
  echo
done`,
  ],
  parse: ({ stdout }) =>
    stdout.split('\n').flatMap((line) => {
      const [, name, bytes, manifest = ''] = /^(\S+) (\d+) (.*)$/.exec(line) ?? [];
      return name === undefined ? [] : [{ name, fileBytes: Number(bytes), manifest: parseManifest(manifest, name) }];
    }),
};
