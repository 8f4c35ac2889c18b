/** Phase: every control-plane node backs up etcd and the keys of the cluster, on a timer. */

import { basename } from 'node:path';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { fileStep, removeStep, serviceStep, unitStep } from '../steps.ts';
import { undoScript } from '../undo.ts';
import { backupPaths } from './backup-paths.ts';
import { backupProgram } from './backup-program.ts';
import { backupRetryName, backupService, backupServiceName, backupTimer, backupTimerName } from './backup-units.ts';

const program = '/usr/local/lib/trivet/backup';

/**
 * The backups themselves have no undo: reset keeps them, because they may be all that is left of a cluster that was reset by mistake.
 * An etcd that the user manages has backups of its own.
 */
export const backups: Phase = {
  name: 'backups',
  summary: 'back up etcd and the keys of the cluster on a timer',
  usualSeconds: 1,
  hosts: backupHosts,
  adopted: true,
  plan: async ({ cluster, host }) => {
    const { everyHours } = cluster.backup;
    const service = (wanted: boolean, title: string): Step => ({
      ...serviceStep(host, 'backups/timer', backupTimerName, title, { enabled: wanted, active: wanted }),
      undo: undoScript(
        `systemctl stop ${backupServiceName} 2> /dev/null; systemctl stop ${backupRetryName} 2> /dev/null; systemctl reset-failed ${backupServiceName} 2> /dev/null`,
        `if systemctl -q is-active ${backupServiceName}; then echo 'unit ${backupServiceName}'; fi`,
      ),
    });
    if (everyHours === undefined) return [service(false, 'make no backups')];
    const hosts = masters(cluster);
    const timer = backupTimer({ everyHours, index: hosts.indexOf(host), hosts: hosts.length });
    return [
      fileStep(host, 'backups/program', program, backupProgram(cluster, host), { mode: 0o755 }),
      fileStep(host, 'backups/service', `/etc/systemd/system/${backupServiceName}`, backupService(program)),
      unitStep(host, 'backups/timer-unit', backupTimerName, timer),
      service(true, `make a backup every ${everyHours === 1 ? 'hour' : `${everyHours} hours`}`),
    ];
  },
};

export function backupHosts(cluster: Cluster): readonly Host[] {
  return cluster.etcd.name === 'foreign' ? [] : masters(cluster).filter((host) => !host.adopted || cluster.backup.storage);
}

/** For `trivet reset --delete-backups`. */
export const deletedBackups: Phase = {
  name: 'deleted-backups',
  summary: 'delete the backups on the control-plane nodes',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ host }) => backupPaths.map((path) => removeStep(host, `deleted-backups/${basename(path)}`, path)),
};
