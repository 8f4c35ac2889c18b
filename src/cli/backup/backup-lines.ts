/** Describes backups in lines of text. */

import type { SealedFile } from '../../archive/storage/sealed-files.ts';
import { timeOf } from '../../components/backup/backup-paths.ts';
import { alignColumns } from '../../model/text.ts';
import type { KnownBackup } from '../../operations/restore/known-backups.ts';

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

/** 45 s, 12 min, 7 h, 3 days. */
export function age(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

export function size(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
}
