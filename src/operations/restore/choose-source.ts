/** Chooses what a restore begins with: a backup, or the disk of a member that holds a newer state than all backups. */

import { join } from 'node:path';
import { backupSuffix, snapshotDirectory, timeStamp } from '../../components/backup/backup-paths.ts';
import { type LocalBackup, readBackup } from '../../components/backup/read-backup.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { chooseBackup, knownBackups, localBackupDirectory, newestBackup } from './known-backups.ts';
import { saveDisk } from './save-disk.ts';
import type { RestoreSurvey } from './survey-restore.ts';
import { diskToSave, type Survivors } from './surviving-disks.ts';

export interface Source {
  /** On this computer. */
  readonly backup: LocalBackup;
  /** The hosts that have it too. */
  readonly stored: readonly Host[];
  /** Present for a disk: `backup` only describes it, and has no file until this has made one. */
  readonly save?: () => Promise<Source>;
}

/** `name`: undefined for the newest state. `survivors`: undefined if only backups count. Downloads a backup if necessary. */
export async function chooseSource(
  site: Site,
  { cluster, hosts }: RestoreSurvey,
  name: string | undefined,
  survivors: Survivors | undefined,
): Promise<Source> {
  const onHosts = new Map([...hosts].flatMap(([host, facts]) => (facts === undefined ? [] : [[host, facts.backups] as const])));
  const authorities = new Set([...hosts.values()].flatMap((facts) => facts?.traces.caSha256 ?? []));
  const known = await knownBackups(onHosts, localBackupDirectory(cluster.name));
  const disk = name === undefined && survivors ? diskToSave(survivors, newestBackup(known, authorities)?.manifest) : undefined;
  const installed = masters(cluster).filter((host) => hosts.get(host)?.kubernetes.completed === true);
  const keeper = installed.find((host) => host === disk?.host) ?? installed[0];
  if (disk === undefined || keeper === undefined) {
    const chosen = chooseBackup(known, name, authorities);
    return fetched(site, chosen.name, chosen.hosts, chosen.path);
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
    save: async () => {
      await saveDisk(site, disk, keeper, manifest.name);
      return fetched(site, manifest.name, [keeper], undefined);
    },
  };
}

async function fetched({ cluster, connect, signal, emit }: Site, name: string, stored: readonly Host[], local: string | undefined) {
  const [from] = stored;
  const path = local ?? join(localBackupDirectory(cluster.name), `${name}${backupSuffix}`);
  if (local === undefined && from !== undefined) {
    emit({ kind: 'progress', task: 'download', message: `downloading ${name} from ${from.name}`, usualSeconds: 2 });
    await (await connect(from, signal)).download(`${snapshotDirectory}/${name}${backupSuffix}`, path, { signal });
  }
  return { backup: await readBackup(path), stored };
}
