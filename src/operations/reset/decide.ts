/** Decides what `trivet reset` does. */

import { backupDirectory } from '../../components/backup/backup-paths.ts';
import { deletedBackups } from '../../components/backup/backups.ts';
import { apiserverManifests } from '../../components/kubeadm/security/level.ts';
import { isAdopted } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { parallel } from '../../model/operation.ts';
import type { Site } from '../decision.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { backupsOnHosts } from '../restore/reachable.ts';
import { refuseAdopted } from './adopted-cluster.ts';
import { lastBackup } from './last-backup.ts';
import { reportKept } from './phases.ts';
import { resetWith } from './stages.ts';
import { hasMoreHosts, unlistedHosts } from './unlisted-hosts.ts';

export interface ResetOutcome {
  /** Also the load balancers that only a former endpoint uses. */
  readonly hosts: readonly Host[];
}

export interface ResetRequest {
  readonly deleteBackups: boolean;
  /** Refuses if the cluster has more hosts: the operator may mean to remove these from it. Default: warns of the others. */
  readonly onlyWhole?: boolean | undefined;
}

export const decideReset = guarded(
  async (site, { deleteBackups, onlyWhole }: ResetRequest, read): Promise<Guarded<ResetOutcome>> => {
    const { cluster, emit } = site;
    if (onlyWhole && (await hasMoreHosts(cluster, read))) throw onlySomeHosts(cluster.hosts.map(({ name }) => name));
    const { moving, balancers, warnings } = await unlistedHosts(cluster, read);
    const manifests = isAdopted(cluster) ? [...(await apiserverManifests(cluster, read)).values()].join() : '';
    refuseAdopted(cluster, { moving, manifests });
    for (const message of warnings) emit({ kind: 'warning', message });
    await reportKept({ cluster, emit }, cluster.hosts, read);
    const operation = resetWith(balancers);
    const { stages: first = [], destroys = [] } = deleteBackups ? {} : await lastBackup(site, read);
    return {
      operation: { ...operation, stages: [...first, ...operation.stages, ...(deleteBackups ? [parallel(deletedBackups)] : [])] },
      destroys,
      cluster,
      outcome: { hosts: [...cluster.hosts, ...balancers] },
      exempt: everyCheck('the receipts say what to undo, and a cluster that no longer works can be reset too'),
    };
  },
  { anyTopology: true, duringMaintenance: true },
);

export function onlySomeHosts(names: readonly string[]): Failure {
  return new Failure('USAGE', 'clean deletes a whole cluster, and this names only some of its hosts; nothing was changed', {
    remedy: `trivet remove ${names.join(' ') || 'HOST'} takes hosts out of the cluster; trivet reset deletes the whole cluster and its data`,
  });
}

/** After a reset: the names of the hosts that still have backups, and where. */
export async function keptBackups(site: Site): Promise<{ readonly hosts: readonly string[]; readonly directory: string }> {
  const hosts = [...(await backupsOnHosts(site))].flatMap(([host, backups]) => (backups.length === 0 ? [] : [host.name]));
  return { hosts, directory: backupDirectory };
}
