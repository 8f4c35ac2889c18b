/** Chooses what a restore begins with: a backup, the archive, or the disk of a member. */

import { join } from 'node:path';
import { utc } from '../../archive/moment.ts';
import { filesOfCluster } from '../../archive/open-archive.ts';
import type { SealedFile } from '../../archive/storage/sealed-files.ts';
import { isSegment, wholeBackups } from '../../archive/timeline.ts';
import { backupSuffix, snapshotDirectory, timeStamp } from '../../components/backup/backup-paths.ts';
import { readBackup } from '../../components/backup/read-backup.ts';
import { hashesOf } from '../../components/host/cluster-traces.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { chooseBackup, fetchedDirectory, knownBackups, localBackupDirectory, newestBackup } from './known-backups.ts';
import type { Offer, Source } from './restore-request.ts';
import { saveDisk } from './save-disk.ts';
import { type StorageWish, storedSource } from './stored-source.ts';
import type { RestoreSurvey } from './survey-restore.ts';
import { diskToSave, type Survivors } from './surviving-disks.ts';

/** `name`: undefined for the newest state. `survivors`: undefined if only backups count. Downloads a backup if necessary. */
export async function chooseSource(
  site: Site,
  { cluster, hosts, hasQuorum }: RestoreSurvey,
  name: string | undefined,
  survivors: Survivors | undefined,
  wish: StorageWish | undefined,
): Promise<Source> {
  const onHosts = new Map([...hosts].flatMap(([host, facts]) => (facts === undefined ? [] : [[host, facts.backups] as const])));
  const authorities = new Set([...hosts.values()].flatMap((facts) => hashesOf(facts?.traces)));
  const known = await knownBackups(onHosts, localBackupDirectory(cluster.name), fetchedDirectory(cluster.name));
  const named = wholeBackups(wish?.archive.files ?? []).findLast(({ label }) => label === name);
  const files = wish && (name === undefined || wish.at !== undefined) ? filesOfCluster(wish.archive.files, [...authorities], wish.at) : [];
  const [copy, end] = [wholeBackups(files).at(-1), files.findLast((file) => isSegment(file) && file.isWhole)];
  // New hosts have no CA, and this computer may have backups of an earlier cluster of that name.
  for (const { manifest } of known) if (copy && manifest?.caSha256.startsWith(copy.ca)) authorities.add(manifest.caSha256);
  const newest = newestBackup(known, authorities)?.manifest;
  const disk = name === undefined && survivors ? diskToSave(survivors, newest) : undefined;
  const offers: readonly Offer[] = [
    ...(survivors?.disks ?? []).flatMap(({ host, state }) =>
      state ? { source: `the disk of ${host.name}`, revision: state.revision } : [],
    ),
    ...(end ? [{ source: 'the archive', revision: end.last, at: utc(end.at) }] : []),
    ...(copy ? [{ source: `the copy ${copy.label}`, revision: copy.last, at: utc(copy.at) }] : []),
    ...(newest ? [{ source: `the backup ${newest.name}`, revision: newest.revision, at: newest.at }] : []),
  ];
  if (wish !== undefined) {
    const fromStorage = async (file?: SealedFile) => ({
      ...(await storedSource(site, { ...wish, archive: { ...wish.archive, files } }, file)),
      offers,
    });
    const best = Math.max(newest?.revision ?? 0, disk?.state.revision ?? 0);
    if (wish.at !== undefined) return fromStorage();
    if (named && !known.some((one) => one.name === name && one.manifest)) return fromStorage(named);
    if ((survivors || !hasQuorum) && end && end.last > Math.max(best, copy?.last ?? 0, (survivors?.answering ?? 0) - 1))
      return fromStorage();
    if (copy && copy.last > best) return fromStorage(copy);
  }
  const installed = masters(cluster).filter((host) => hosts.get(host)?.kubernetes.completed === true);
  const keeper = installed.find((host) => host === disk?.host) ?? installed[0];
  if (disk === undefined || keeper === undefined) {
    const chosen = chooseBackup(known, name, authorities);
    return { ...(await fetched(site, chosen.name, chosen.hosts, chosen.path)), offers };
  }
  const at = new Date();
  const manifest = {
    ...disk.state,
    formatVersion: 1 as const,
    name: `${timeStamp(at)}-${keeper.name}`,
    cluster: cluster.name,
    host: keeper.name,
    at: at.toISOString().replace(/\.\d+/, ''),
    reason: `from the disk of ${disk.host.name}`,
    caSha256: hosts.get(keeper)?.traces.caSha256 ?? '',
    kubernetesVersion: hosts.get(keeper)?.kubernetesVersion ?? cluster.kubernetes.version,
  };
  return {
    backup: { path: '', sha256: '', bytes: manifest.bytes, manifest, files: [] },
    stored: [keeper],
    offers,
    save: async () => {
      await saveDisk(site, disk, keeper, manifest.name);
      return fetched(site, manifest.name, [keeper], undefined);
    },
  };
}

async function fetched({ cluster, connect, signal, emit }: Site, name: string, stored: readonly Host[], local: string | undefined) {
  const [from] = stored;
  const path = local ?? join(fetchedDirectory(cluster.name), `${name}${backupSuffix}`);
  if (local === undefined && from !== undefined) {
    emit({ kind: 'progress', task: 'download', message: `downloading ${name} from ${from.name}`, usualSeconds: 2 });
    await (await connect(from, signal)).download(`${snapshotDirectory}/${name}${backupSuffix}`, path, { signal });
  }
  return { backup: await readBackup(path), stored };
}
