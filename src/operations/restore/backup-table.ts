/** Describes backups in lines of text. */

import type { SealedFile } from '../../archive/storage/sealed-files.ts';
import { timeOf } from '../../components/backup/backup-paths.ts';
import { age, alignColumns, size } from '../../model/text.ts';
import type { KnownBackup } from './known-backups.ts';

/** Newest first. */
export function backupTable(backups: readonly KnownBackup[], now: number, copies: readonly SealedFile[] = []): string {
  const copied = new Map(copies.map((copy) => [copy.label, copy]));
  const rows = backups.toReversed().map((backup) => {
    const { name, manifest, fileBytes, hosts, path } = backup;
    const places = [
      ...hosts.map((host) => host.name),
      ...(path === undefined ? [] : ['this computer']),
      ...(copied.delete(name) ? ['the storage'] : []),
    ];
    const details = manifest === undefined ? ['-', '-', 'damaged'] : [String(manifest.keys), size(fileBytes), manifest.reason];
    return [name, age(now - (timeOf(name) ?? now)), ...details, places.join(', ') || '-'];
  });
  for (const { label, at, bytes } of copied.values()) rows.push([label, age(now - at), '-', size(bytes), '-', 'the storage']);
  if (copied.size > 0) rows.sort(([one = ''], [other = '']) => other.localeCompare(one));
  const table = [['BACKUP', 'AGE', 'OBJECTS', 'SIZE', 'REASON', 'STORED ON'], ...rows];
  return `${alignColumns(table).join('\n')}\n`;
}
