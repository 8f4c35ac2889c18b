/** The program that makes and rehearses backups on a control-plane node. */

import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { shellProgram } from '../shell-program.ts';
import { backupDirectory } from './backup-paths.ts';

/** A program for sh. */
export function backupProgram(cluster: Cluster, host: Host): string {
  const { endpoints, caFile, certFile, keyFile } = cluster.etcd.access(cluster, host);
  const { keep, keepDays, copies } = cluster.backup;
  return shellProgram('components/backup/backup.sh', {
    cluster: cluster.name,
    host: host.name,
    directory: backupDirectory,
    keep,
    keep_days: keepDays,
    endpoints: endpoints.join(' '),
    ca: caFile,
    cert: certFile,
    key: keyFile,
    copy_to: copies?.directory ?? '',
    recipient: copies?.certificate.trim() ?? '',
  });
}

/** The time limit for work on `bytes` of etcd's data: `seconds`, and one more for each megabyte. */
export function limitSeconds(seconds: number, bytes: number): number {
  return seconds + Math.floor(bytes / 1e6);
}

/** The time limit of a backup, including the wait for one that is running. The program has shorter ones for its parts. */
export function backupSeconds(bytes: number): number {
  return limitSeconds(1800, bytes * 2);
}

/** Runs the program without installing it: `take NAME REASON`, or another verb of backup.sh. */
export function backupArgv(cluster: Cluster, host: Host, ...args: readonly string[]): readonly string[] {
  return ['sh', '-c', backupProgram(cluster, host), 'backup', ...args];
}
