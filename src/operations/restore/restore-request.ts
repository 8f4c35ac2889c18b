/** What a restore is judged by, and how it is refused. */

import type { BackupManifest } from '../../components/backup/backup-manifest.ts';
import type { MemberDisk } from '../../components/backup/disk-state.ts';
import type { LocalBackup } from '../../components/backup/read-backup.ts';
import type { RestoreRecord } from '../../components/backup/restore-record.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { RestoreSurvey } from './survey-restore.ts';

export interface RestoreRequest {
  readonly survey: RestoreSurvey;
  readonly backup: BackupManifest;
  /** The size of its file, and the names of the packed keys. */
  readonly content: Pick<LocalBackup, 'bytes' | 'files' | 'authority'>;
  /** The CA that a rotation from this computer has given the backup's cluster. */
  readonly keptAuthority?: string | undefined;
  /** The disks of members that are not part of a quorum. */
  readonly disks: readonly MemberDisk[];
  /** Names of hosts that will never start again with their present disks. */
  readonly lost: readonly string[];
  /** The user accepts the loss of newer changes, in a working cluster or on a disk. */
  readonly discardChanges: boolean;
  /** The unfinished restore that continues. */
  readonly unfinished: RestoreRecord | undefined;
}

export function refused(message: string, remedy: string): Failure {
  return new Failure('RESTORE_REFUSED', message, { remedy });
}

export function list(hosts: readonly Host[]): string {
  return hosts.map((host) => host.name).join(', ');
}

export interface Source {
  /** On this computer. */
  readonly backup: LocalBackup;
  /** The hosts that have it too. */
  readonly stored: readonly Host[];
  /** For a disk, `backup` only describes it, and has no file until this has made one. For a storage, its file is temporary. */
  readonly save?: () => Promise<Source>;
  /** The newest state of each kind. */
  readonly offers?: readonly Offer[];
}

export interface Offer {
  /** `the disk of m1` */
  readonly source: string;
  readonly revision: number;
  /** ISO 8601. A disk does not tell. */
  readonly at?: string;
}
