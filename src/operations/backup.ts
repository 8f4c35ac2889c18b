/** trivet backup now: backs up etcd and the keys of the cluster on one control-plane node. */

import { type BackupRequest, takeBackup } from '../components/backup/take-backup.ts';
import { Failure } from '../model/failure.ts';
import { type Operation, parallel, type Stage } from '../model/operation.ts';

export function backup(request: BackupRequest): Operation {
  return {
    name: 'backup',
    summary: 'back up etcd and the keys of the cluster',
    needs: 'quorum',
    stages: [backupFirst(request)],
  };
}

/** The first stage of every operation that could lose data: `stages: [backupFirst({ at, reason: 'before removing m3' }), …]`. */
export function backupFirst(request: BackupRequest): Stage {
  return parallel(takeBackup(request));
}

export function refuseUserEtcd(etcd: string): void {
  if (etcd !== 'foreign') return;
  throw new Failure('USAGE', 'this cluster uses an etcd that you manage, and trivet does not back it up', {
    remedy: 'use the backups of your etcd; docs/backup.md lists the keys that belong to them',
  });
}
