/** Implements trivet backup list. */

import { utc } from '../../archive/moment.ts';
import { filesOfCluster } from '../../archive/open-archive.ts';
import type { SealedFile } from '../../archive/storage/sealed-files.ts';
import { openGap, periodsOf, periodText, wholeBackups } from '../../archive/timeline.ts';
import { isHostFailure } from '../../model/failure.ts';
import { backupTable } from '../../operations/restore/backup-table.ts';
import { knownBackups, localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { backupsOnHosts } from '../../operations/restore/reachable.ts';
import { type OutputFormat, printResult, printWarning } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { type StorageFlags, specWithStorage, withStorageOr } from './with-storage.ts';

export async function backupList(options: StorageFlags & { readonly output?: OutputFormat }): Promise<void> {
  const spec = await specWithStorage(options);
  const files =
    spec &&
    (await withStorageOr<readonly SealedFile[] | undefined>(
      { ...options, backupsSuffice: true },
      spec,
      async (archive) => archive.files,
      async ({ message }) => void printWarning(message),
    ));
  const [copies, own] = [wholeBackups(files ?? []), filesOfCluster(files ?? [], [])];
  const periods = periodsOf(own).filter(({ segments }) => segments.length > 0);
  const gap = openGap(own);
  if (files?.length === 0) printWarning('the storage holds nothing of this cluster yet, or its bucket or path is wrong');
  if (gap !== undefined) printWarning(gap);
  await withCluster(options, { bundle: false }, async (session) => {
    const { name } = session.cluster;
    const onHosts = await backupsOnHosts(session).catch((error: unknown) => {
      if (copies.length === 0 || !isHostFailure(error)) throw error;
      printWarning(error.message);
      return new Map();
    });
    const found = await knownBackups(onHosts, localBackupDirectory(name));
    const names = new Set([...found.map((backup) => backup.name), ...copies.map(({ label }) => label)]);
    const isCopied = spec !== undefined || session.cluster.backup.copies !== undefined || found.some(({ path }) => path !== undefined);
    const advice = isCopied ? '' : '\nThese are lost with the control-plane nodes. To have a copy on this computer: trivet backup now\n';
    const held =
      periods.length === 0 ? '' : `\nThe archive holds every moment from\n${periods.map((period) => `  ${periodText(period)}\n`).join('')}`;
    await printResult(options.output, {
      data: {
        backups: found.map(({ hosts, path, ...backup }) => ({ ...backup, hosts: hosts.map((host) => host.name), path })),
        ...(files && {
          copies: copies.map(({ label, last, at, bytes }) => ({ name: label, revision: last, at: utc(at), fileBytes: bytes })),
          archive: periods.map(({ base, end }) => ({
            from: utc(base.at),
            to: utc(end.at),
            firstRevision: base.last,
            lastRevision: end.last,
          })),
        }),
      },
      text: () =>
        names.size === 0 ? `${name} has no backups yet: trivet backup now\n` : `${backupTable(found, Date.now(), copies)}${held}${advice}`,
      names: () => [...names],
    });
  });
}
