/** Copies this host's backups to the storage, prunes it, and asks for a backup when the archive needs one. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { backupSuffix, snapshotDirectory, timeOf } from '../../components/backup/backup-paths.ts';
import { backupServiceName } from '../../components/backup/backup-units.ts';
import { flagsIn } from '../../components/kubeadm/manifest-flags.ts';
import { runLocal } from '../../local/run-local.ts';
import { messageOf } from '../../model/failure.ts';
import { isRecord, parseJson } from '../../model/json.ts';
import { pruneStorage, putBackup } from '../storage/copies.ts';
import type { Store } from '../storage/rclone.ts';
import { allFolders, listSealed } from '../storage/sealed-files.ts';
import { tryRights } from '../storage/try-rights.ts';
import { openGap, wholeBackups } from '../timeline.ts';
import { recorderDirectory } from './paths.ts';
import type { RecorderContext } from './settings.ts';

const auditMs = 600_000;
const manifestPath = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const filesPath = `${recorderDirectory}/files.age`;

/** Returns one round. It reaches the storage only after a new backup, and every ten minutes. */
export function copyJob(context: RecorderContext): () => Promise<void> {
  let copied: string | undefined;
  let [nextBackup, inRow] = [0, 0];
  const backUp = async (): Promise<void> => {
    if (performance.now() < nextBackup || !(await context.etcd.revision().catch(() => 0))) return;
    if (performance.now() > nextBackup + 30_000) inRow = 0;
    const { code } = await runLocal(['systemctl', 'start', backupServiceName]);
    // Backups that do not help must not displace the others. status reports one that has failed.
    nextBackup = performance.now() + Math.min(Math.max(5000 * 4 ** inRow++, code === 0 ? 0 : 600_000), 3_600_000);
  };
  let nextTrial = 0;
  const tryStorage = async (): Promise<void> => {
    const name = `${context.of.cluster}-${context.settings.host}-running`;
    const problem = await context.withStore((store) => tryRights(store, name)).then(() => undefined, messageOf);
    context.report('rights', problem);
    // A copy may have been deleted there.
    if (problem === undefined) copied = undefined;
    nextTrial = performance.now() + (problem === undefined ? auditMs : 10_000);
  };
  return async () => {
    if (performance.now() >= nextTrial) await tryStorage();
    if (isOutdated(ownBackups(context).at(-1))) await backUp();
    const names = ownBackups(context);
    if (names.join() !== copied) {
      await context.withStore((store) => copyBackups(context, store, names));
      copied = names.join();
    }
    if (context.auditAt === undefined) return context.report('gap', undefined);
    if (context.auditAt > performance.now()) return;
    context.auditAt = performance.now() + 10_000;
    const due = context.auditAt;
    const gap = openGap(await context.withStore((store) => listSealed(store, allFolders, context.of)));
    context.report('gap', gap && `${gap}; the next backup closes it`);
    if (gap !== undefined) await backUp();
    else if (context.auditAt === due) context.auditAt += auditMs;
  };
}

function writtenAt(name: string): number {
  return statSync(`${snapshotDirectory}/${name}`, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** Oldest first. A name may be from the wrong clock of an operator. */
function ownBackups({ settings }: RecorderContext): readonly string[] {
  return (existsSync(snapshotDirectory) ? readdirSync(snapshotDirectory) : [])
    .filter((name) => name.endsWith(`Z-${settings.host}${backupSuffix}`))
    .sort((one, other) => writtenAt(one) - writtenAt(other));
}

/** Later changes are of no use without the cluster file, the version and the keys for Secrets of their time. Waits until those have settled. */
function isOutdated(newest = ''): boolean {
  if (!existsSync(manifestPath)) return false;
  const encryption = flagsIn(readFileSync(manifestPath, 'utf8')).get('encryption-provider-config') ?? [];
  const changed = Math.max(
    ...[manifestPath, filesPath, encryption].flat().map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0),
  );
  return changed > Math.min(timeOf(newest) ?? 0, writtenAt(newest)) && Date.now() - changed > 10_000;
}

async function copyBackups({ settings, seal, of }: RecorderContext, store: Store, names: readonly string[]): Promise<void> {
  const stored = wholeBackups(await listSealed(store, ['backups'], of)).filter(({ label }) => label.endsWith(`Z-${settings.host}`));
  const missing =
    stored.length === 0 ? names.slice(-1) : names.filter((name) => !stored.some(({ label }) => name === label + backupSuffix));
  let isAdded = false;
  // A full storage gets space from a lower `keep`. Ages count only once for each new backup.
  await pruneStorage(store, of, settings, 0).catch(() => undefined);
  for (const name of missing) {
    const path = `${snapshotDirectory}/${name}`;
    const manifest = parseJson((await runLocal(['tar', '-xzOf', path, '--occurrence=1', 'manifest.json'])).stdout);
    if (!isRecord(manifest) || !String(manifest.caSha256).startsWith(of.ca)) continue;
    const [label, revision] = [name.slice(0, -backupSuffix.length), Number(manifest.revision)];
    // An older one has been pruned, or is from before the storage.
    if (revision <= (stored.at(-1)?.last ?? 0)) continue;
    isAdded = true;
    await putBackup(store, seal, { ...of, label, at: writtenAt(name), first: revision, last: revision }, path, readFileSync(filesPath));
  }
  if (isAdded) await pruneStorage(store, of, settings, Date.now());
}
