/** Implements trivet backup now: a backup on a control-plane node, and its copy on this computer. */

import { resolve } from 'node:path';
import { packedClusterFile } from '../../archive/packed-cluster-file.ts';
import { pruneStorage, putBackup } from '../../archive/storage/copies.ts';
import { readSeal } from '../../archive/storage/keys.ts';
import { encrypterFor } from '../../archive/storage/sealed-files.ts';
import { messageOf } from '../../model/failure.ts';
import { size } from '../../model/text.ts';
import { backUpNow, downloadBackup, type NewBackup } from '../../operations/backup.ts';
import { localBackupDirectory } from '../../operations/restore/known-backups.ts';
import { operator } from '../../operations/runner/run.ts';
import { isForPrograms, type OutputFormat, printResult, printWarning } from '../print-result.ts';
import { showEvents } from '../show-events.ts';
import { withCluster } from '../with-cluster.ts';
import { type StorageFlags, specWithStorage, withStorage } from './with-storage.ts';

export interface BackupNowOptions extends StorageFlags {
  readonly seal?: string;
  readonly to?: string;
  readonly output?: OutputFormat;
}

/** Needs neither a lock nor a question, as it changes nothing in the cluster: it can run from cron, and while etcd has no quorum. */
export async function backupNow(options: BackupNowOptions): Promise<void> {
  const { to = '' } = options;
  const flags = { ...options, storage: to, backupsSuffice: true };
  // host:/backups is refused as an address, instead of becoming a folder with a colon in its name.
  const spec = /^([\w.+-]{2,}:\/|[\w.-]+@[\w.-]+:)/.test(to) ? await specWithStorage(flags) : undefined;
  if (spec === undefined) return backUpTo(options, async (path) => path);
  await withStorage(flags, spec, async ({ store, directory }) => {
    const seal = await readSeal(options.seal ?? spec.backup.storage?.sealFile ?? 'backup.seal');
    const files = await encrypterFor(seal).encrypt(packedClusterFile(spec));
    await backUpTo({ ...options, to: directory }, async (path, { name: label, cluster, caSha256, revision }) => {
      const of = { cluster, ca: caSha256.slice(0, 12) };
      await putBackup(store, seal, { ...of, label, at: Date.now(), first: revision, last: revision }, path, files);
      await pruneStorage(store, of, spec.backup, Date.now()).catch((error: unknown) =>
        printWarning(`old copies stay: ${messageOf(error)}`),
      );
      return to;
    });
  });
}

/** `send`: gets the downloaded file, and returns where the copy is. */
async function backUpTo(
  options: BackupNowOptions,
  send: (path: string, manifest: NewBackup['manifest']) => Promise<string>,
): Promise<void> {
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: false });
  const needs = {
    bundle: false,
    listeners: isForPrograms(options.output) ? [] : [screen.listen],
    beforeAsking: screen.pause,
    command: 'backup',
  };
  try {
    await withCluster(options, needs, async (session) => {
      const { cluster } = session;
      const made = await backUpNow(session, operator);
      const { name, host, fileBytes, manifest } = made;
      const local = await downloadBackup(session, made, resolve(options.to ?? localBackupDirectory(cluster.name)));
      const path = await send(local, manifest);
      screen.close();
      const { revision, keys, disk } = manifest;
      const from = disk === undefined ? '' : ` from the disk of ${disk.host}`;
      const addons = cluster.addons
        ? '  it has the objects of the add-ons, but not the contents of volumes or the measurements of Prometheus\n'
        : '';
      await printResult(options.output, {
        data: { name, host: host.name, path, revision, keys, bytes: fileBytes, ...(disk && { disk: disk.host }) },
        text: () =>
          `${name}: ${keys} objects${from}, rehearsed in a scratch etcd; ${size(fileBytes)}\n  on ${host.name}, and ${path}\n  ${path === local ? 'it contains the keys of the cluster: keep it as safe as them' : 'only the private key reads that copy'}\n${addons}`,
      });
    });
  } finally {
    screen.close();
  }
}
