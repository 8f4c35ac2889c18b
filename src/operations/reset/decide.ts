/** Decides what `trivet reset` does. */

import { deletedBackups } from '../../components/backup/backups.ts';
import type { Host } from '../../model/host.ts';
import { parallel } from '../../model/operation.ts';
import { everyCheck, type Guarded, guarded } from '../guard.ts';
import { resetWith } from '../reset.ts';
import { refuseAdopted } from './adopted-cluster.ts';
import { reportKept } from './phases.ts';
import { unlistedHosts } from './unlisted-hosts.ts';

export interface ResetOutcome {
  /** Also the load balancers that only a former endpoint uses. */
  readonly hosts: readonly Host[];
}

export const decideReset = guarded(
  async ({ cluster, emit }, { deleteBackups }: { readonly deleteBackups: boolean }, read): Promise<Guarded<ResetOutcome>> => {
    const { moving, balancers, warnings } = await unlistedHosts(cluster, read);
    refuseAdopted(cluster, { moving });
    for (const message of warnings) emit({ kind: 'warning', message });
    await reportKept({ cluster, emit }, cluster.hosts, read);
    const operation = resetWith(balancers);
    return {
      operation: deleteBackups ? { ...operation, stages: [...operation.stages, parallel(deletedBackups)] } : operation,
      cluster,
      outcome: { hosts: [...cluster.hosts, ...balancers] },
      exempt: everyCheck('the receipts say what to undo, and a cluster that no longer works can be reset too'),
    };
  },
  { anyTopology: true },
);
