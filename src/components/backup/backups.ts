/** Phase: every control-plane node backs up etcd and the keys of the cluster, on a timer. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { removeStep, stepsOf } from '../steps.ts';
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
      id: 'backups/timer',
      host: host.name,
      title,
      action: { kind: 'service', unit: backupTimerName, enabled: wanted, active: wanted },
      undo: undoScript(
        `systemctl stop ${backupServiceName} 2> /dev/null; systemctl stop ${backupRetryName} 2> /dev/null; systemctl reset-failed ${backupServiceName} 2> /dev/null`,
        `if systemctl -q is-active ${backupServiceName}; then echo 'unit ${backupServiceName}'; fi`,
      ),
    });
    if (everyHours === undefined) return [service(false, 'make no backups')];
    const file = (id: string, path: string, content: string, mode: number, restarts: Partial<{ restarts: string }> = {}): Step => ({
      id: `backups/${id}`,
      host: host.name,
      title: `write ${path}`,
      action: { kind: 'file', path, content, mode, owner: 'root:root', ...restarts },
    });
    const hosts = masters(cluster);
    const timer = backupTimer({ everyHours, index: hosts.indexOf(host), hosts: hosts.length });
    return [
      file('program', program, backupProgram(cluster, host), 0o755),
      file('service', `/etc/systemd/system/${backupServiceName}`, backupService(program), 0o644),
      file('timer-unit', `/etc/systemd/system/${backupTimerName}`, timer, 0o644, { restarts: backupTimerName }),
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
  plan: async ({ host }) =>
    stepsOf(
      'deleted-backups',
      backupPaths.map((path) => removeStep(host, path.replace(/.*\//, ''), path)),
    ),
};
