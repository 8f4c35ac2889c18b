/** Implements trivet reset: removes everything that the receipts list, and verifies that it is gone. */

import { isAdopted } from '../../model/cluster.ts';
import { decideReset, keptBackups, onlySomeHosts } from '../../operations/reset/decide.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { forgetOnThisComputer } from '../kept-clusters.ts';
import { ownContexts, removeAccess } from '../kubeconfig/remove-access.ts';

export interface ResetOptions extends RunOptions {
  readonly deleteBackups?: boolean;
  /** Not a flag. As in ResetRequest. */
  readonly onlyWhole?: boolean;
}

export async function clean(hosts: readonly string[], options: ResetOptions): Promise<void> {
  if (hosts.length > 0 || (options.node !== undefined && options.master === undefined)) throw onlySomeHosts(hosts);
  await reset({ ...options, onlyWhole: options.master !== undefined });
}

export async function reset(options: ResetOptions): Promise<void> {
  let contexts: Awaited<ReturnType<typeof ownContexts>> = [];
  await changeCluster(options, {
    command: 'reset',
    bundle: false,
    decide: (site) => decideReset(site, { deleteBackups: options.deleteBackups ?? false, onlyWhole: options.onlyWhole }),
    // Afterwards, the hosts no longer have the CA by which the contexts are recognised.
    check: async (_, site) => {
      contexts = await ownContexts(site, process.env);
    },
    present: ({ cluster, outcome: { hosts } }) => {
      const names = hosts.map((host) => host.name).join(', ');
      const question = isAdopted(cluster)
        ? `Undo what trivet changed on ${names}? The cluster ${cluster.name} keeps running.`
        : `Remove the cluster ${cluster.name} and all its data from ${names}?`;
      return { question, shows: 'explanation' };
    },
    report: async ({ cluster }, { changed, seconds }, session) => {
      await forgetOnThisComputer(cluster);
      const access = (await removeAccess(contexts)).map((line) => `  ${line}\n`).join('');
      const { hosts: backups, directory } = await keptBackups(session);
      const kept =
        backups.length === 0 ? '' : `  kept the backups in ${directory} on ${backups.join(', ')}: trivet reset --delete-backups\n`;
      const left = backups.length === 0 ? 'nothing of it is left' : 'only its backups are left';
      return {
        text: `${cluster.name}: ${changed === 0 ? 'there was nothing to remove' : `removed, and ${left}`} (${seconds.toFixed(1)} s)\n${access}${kept}`,
        json: { cluster: cluster.name, changed, seconds, backups },
      };
    },
  });
}
