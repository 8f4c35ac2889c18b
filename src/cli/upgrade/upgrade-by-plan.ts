/** An upgrade as a part of `trivet plan` and `trivet up --plan`, which leave the cluster file as it is. */

import type { UpgradeOutcome } from '../../operations/upgrade/decide.ts';
import type { Change } from '../change-cluster.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import type { Measurement } from './upgrade-report.ts';
import { upgradeText } from './upgrade-text.ts';

export function upgradeByPlan({ clients = true }: { readonly clients?: boolean }): Pick<Change<UpgradeOutcome>, 'present' | 'report'> {
  let seen: Measurement | undefined;
  const measured = (measurement: Measurement) => {
    seen = measurement;
  };
  return {
    present: ({ cluster, outcome }) => ({
      explanation: upgradeText(cluster, outcome),
      question: `Upgrade ${cluster.name} to ${outcome.path.at(-1)}?`,
      watch: async (session) => (await import('./upgrade-clients.ts')).withClients(cluster, { clients }, { measured }).watch?.(session),
    }),
    report: async ({ cluster, outcome: { path } }, { changed, seconds }, { logFile: log }) => {
      const { clientsJson, clientsText, failureAfter } = await import('./upgrade-report.ts');
      const run = { cluster: cluster.name, version: cluster.kubernetes.version, next: path.slice(1) };
      await keepOnThisComputer(cluster);
      const failure = seen && failureAfter(run, seen);
      if (failure !== undefined) throw failure;
      return {
        text: `${seen ? clientsText(seen) : ''}${run.cluster}: upgraded to Kubernetes ${run.version} in ${Math.round(seconds)} s\n`,
        json: { ...run, changed, seconds, log, clients: seen && [clientsJson(seen)] },
      };
    },
  };
}
